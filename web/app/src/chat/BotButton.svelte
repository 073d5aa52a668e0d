<script lang="ts">
  import { onDestroy } from "svelte";
  import { usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  interface Props {
    label: string;
    command: string;
    /** Resolves to whether the bot received the command. */
    onpress: (command: string) => Promise<boolean>;
  }
  /** A button in a bot's message. It shows the press itself, because the bot may not post a reply. */
  let { label, command, onpress }: Props = $props();
  const { language, toasts } = usePage();

  /** Milliseconds. */
  const sentShownFor = 2_500;
  let phase = $state<"idle" | "sending" | "sent">("idle");
  let timer: ReturnType<typeof setTimeout> | undefined;
  onDestroy(() => clearTimeout(timer));

  async function onclick() {
    if (phase === "sending") return;
    clearTimeout(timer);
    phase = "sending";
    const announcement = language.t.bots.pressed(label);
    phase = (await onpress(command)) ? "sent" : "idle";
    if (phase !== "sent") return;
    toasts.announcer.announce(announcement);
    timer = setTimeout(() => (phase = "idle"), sentShownFor);
  }
</script>

<button
  type="button"
  title={command}
  data-testid="bot-button"
  data-state={phase}
  aria-busy={phase === "sending"}
  {onclick}
>
  {label}{#if phase === "sent"}<span><Icon name="check" size={12} /></span>{/if}
</button>

<style>
  button {
    position: relative;
    min-height: 34px;
    margin: 3px 2px 3px 0;
    padding: 3px 14px;
    border-radius: 999px;
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--line-strong);
    font-weight: 600;
  }
  button:hover {
    color: var(--ember);
  }
  button[data-state="sending"] {
    background: var(--ember-wash);
    cursor: progress;
  }
  button[data-state="sent"] {
    background: var(--moss-wash);
    box-shadow: inset 0 0 0 1px var(--moss);
    color: var(--moss);
  }
  /* Out of the flow, so that the message does not move. */
  span {
    position: absolute;
    top: -3px;
    right: -2px;
    display: grid;
    padding: 2px;
    border-radius: 50%;
    background: var(--moss);
    color: var(--surface);
  }
</style>
