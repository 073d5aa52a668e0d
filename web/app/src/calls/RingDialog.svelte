<script lang="ts">
  import type { CallMedia, User } from "@hubbub/client";
  import type { Snippet } from "svelte";
  import { useNavigation, usePage, useRooms } from "../state/context";
  import { isCallRoom } from "../state/room/describe-end";
  import Modal from "../ui/Modal.svelte";
  import Avatar from "../ui/Avatar.svelte";

  interface Props {
    person: User;
    media: CallMedia;
    title: string;
    testid: string;
    /** The status text. */
    words: string;
    ringing: boolean;
    /** A call with a bot is not end-to-end encrypted. */
    withBot: boolean;
    /** The warning that the call leaves the current room. */
    leaving: (room: string) => string;
    /** The camera preview and device settings. */
    children?: Snippet;
    buttons: Snippet;
  }
  let { person, media, title, testid, words, ringing, withBot, leaving, children, buttons }: Props = $props();
  const navigation = useNavigation();
  const { language, titles } = usePage();
  const { tabs } = useRooms();
  const room = $derived(navigation.room || (tabs.otherRoom ?? ""));
</script>

<!-- A user who is typing must not answer by accident: focus starts on the title, the buttons are several Tabs away, and
     Escape does nothing. -->
<Modal {title} {testid} data-call-media={media}>
  {#snippet head()}<Avatar {person} size="min(104px, 17dvh)" {ringing} />{/snippet}
  <div class="words" aria-live="polite">
    <p>{words}</p>
    {#if withBot}<p class="hint" data-testid="call-unencrypted">{language.t.encryption.callIsOff}</p>{/if}
    {#if room && !isCallRoom(room)}<p class="hint">{leaving(titles.of(room))}</p>{/if}
  </div>
  {@render children?.()}
  <div class="buttons">{@render buttons()}</div>
</Modal>

<style>
  .words {
    display: grid;
    gap: 8px;
    color: var(--ink-soft);
    text-wrap: balance;
  }
  .hint {
    font-size: 0.875rem;
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 12px;
    /* Stay reachable on small screens. */
    position: sticky;
    bottom: 0;
    padding: 20px 0 16px;
    margin-bottom: -16px;
    background: var(--surface);
  }
  .buttons :global(.button) {
    flex: 1 0 40%;
    padding-inline: 0.6em;
    white-space: nowrap;
    min-height: 54px;
    font-size: 1.0625rem;
    line-height: 1.2;
  }
  @media (max-height: 520px) {
    .buttons :global(.button) {
      flex: 1 0 auto;
      min-height: 46px;
      font-size: 1rem;
    }
  }
  .buttons :global(.ending svg) {
    color: var(--alarm);
  }
</style>
