<script lang="ts">
  import { prefersReducedMotion } from "svelte/motion";
  import { fly } from "svelte/transition";
  import { useCalls, useConnection, useNavigation, usePage, usePeople, useRooms } from "../state/context";
  import type { Outcome } from "../state/room/call-outcomes.svelte";
  import { isCallRoom } from "../state/room/describe-end";
  import Icon from "../ui/Icon.svelte";
  import { duration } from "../text/duration";

  let { outcome }: { outcome: Outcome } = $props();
  const { language, titles } = usePage();
  const users = usePeople();
  const connection = useConnection();
  const calls = useCalls();
  const navigation = useNavigation();
  const rooms = useRooms();
  const t = $derived(language.t.call);
  const isOfGroup = $derived(outcome.kind.startsWith("group"));
  const again = $derived.by(() => {
    const isFutile = ["elsewhere", "forbidden", "busy", "inCall", "dnd"].includes(outcome.kind);
    if (isFutile || isOfGroup) return "";
    return outcome.kind === "missed" ? t.callBack : t.again;
  });
  const text = $derived.by(() => {
    const { kind, person, to = "" } = outcome;
    return kind === "left"
      ? t.outcome.left(users.label(person), isCallRoom(to) ? "" : titles.of(to))
      : t.outcome[kind](users.label(person));
  });
  async function goBack() {
    const { place } = navigation;
    await rooms.rejoin(outcome.back);
    // The offer stays if the user declined to join a recorded room.
    if (navigation.place !== place) calls.outcomes.dismiss();
  }
  const mayCall = $derived(again !== "" && connection.client !== null && connection.may("call") && !calls.busy);
</script>

<aside
  data-testid="call-outcome"
  data-kind={outcome.kind}
  aria-label={isOfGroup ? t.group : t.with(users.label(outcome.person))}
  data-above-toasts
  transition:fly={{ y: -10, duration: prefersReducedMotion.current ? 0 : 200 }}
  onpointerenter={() => calls.outcomes.read(true)}
  onpointerleave={() => calls.outcomes.read(false)}
  onfocusin={() => calls.outcomes.read(true)}
  onfocusout={() => calls.outcomes.read(false)}
>
  <p role="status">
    {text}
    {#if outcome.duration !== undefined}<span class="lasted">{duration(outcome.duration)}</span>{/if}
  </p>
  {#if outcome.back || mayCall}
    <div class="actions">
      {#if outcome.back}
        <button
          type="button"
          class="button primary"
          data-testid="call-back-to-room"
          disabled={rooms.joining}
          onclick={goBack}
        >
          {t.backTo(titles.of(outcome.back))}
        </button>
      {/if}
      {#if mayCall}
        <button
          type="button"
          class="button"
          data-testid="call-again"
          onclick={() => calls.place(outcome.person, outcome.media)}
        >
          <Icon name={outcome.media === "video" ? "video" : "phone"} size={18} />
          {again}
        </button>
      {/if}
    </div>
  {/if}
  <button type="button" class="icon-button" aria-label={language.t.app.close} onclick={() => calls.outcomes.dismiss()}>
    <Icon name="close" size={20} />
  </button>
</aside>

<style>
  /* Floats below the top bar's buttons, so that the page does not move. */
  aside {
    position: fixed;
    z-index: 9;
    top: calc(72px + env(safe-area-inset-top));
    right: max(12px, env(safe-area-inset-right));
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    column-gap: 8px;
    width: min(360px, 100vw - 24px);
    padding: 6px 6px 6px 16px;
    border-radius: 20px;
    background: var(--surface);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow-high);
  }
  p {
    font-weight: 600;
    line-height: 1.35;
    overflow-wrap: anywhere;
  }
  .lasted {
    margin-left: 6px;
    white-space: nowrap;
    font-weight: 500;
    font-variant-numeric: tabular-nums;
    color: var(--ink-soft);
  }
  .actions {
    grid-area: 2 / 1 / auto / -1;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px;
    padding: 2px 10px 8px 0;
  }
  .button {
    min-height: 40px;
    overflow-wrap: anywhere;
  }
</style>
