<script lang="ts">
  import type { LastingRoom } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, useNavigation, usePage } from "../state/context";
  import { isUnlisted } from "../text/room-order";
  import Choices from "../ui/Choices.svelte";
  import FormError from "../ui/FormError.svelte";
  import { appRoomSettings } from "../grants/announce";

  /** Makes an ephemeral room persistent, with its links and participants and, if the host chooses, its chat. */
  let { name }: { name: string } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const navigation = useNavigation();
  const t = $derived(language.t.house.room);
  const words = $derived(accessWords(language.locale).promotion);
  const attempt = new FormRequest(() => language.t.account.problem);
  const isInside = $derived(navigation.room === name);
  const offered: LastingRoom["enter"][] = connection.home?.guests
    ? ["link", "members", "invited"]
    : ["members", "invited"];
  const choices = $derived(offered.map((value) => ({ value, ...t.enters[value] })));
  let keepChat = $state(true);
  // svelte-ignore state_referenced_locally
  let enter = $state(isInside && isUnlisted(name, [...home.rooms.values()]) ? "invited" : offered[0]!);

  const promote = () =>
    attempt.run(async () => {
      // From outside, those present get no role, so they stay only as long as nobody is removed.
      const present = isInside ? { keepChat, keepParticipants: true } : { removeUnadmitted: false };
      const settings = { ...appRoomSettings, ...present, enter, keepLinks: true, protectCreator: true };
      const { incomplete } = await connection.client!.lastingRooms.promote(name, settings);
      if (incomplete) toasts.show(words.incomplete);
      else if (!isInside) toasts.show(words.done); // participants get a notice from the room
    });
</script>

<p>{words.text}</p>
<div class="audience">
  <Choices legend={t.enter} testid="keep-enter" bind:value={enter} {choices} />
  {#if isInside && enter !== "link"}<small>{words.guestHosts}</small>{/if}
</div>
{#if isInside}
  <label class="check">
    <input type="checkbox" data-testid="keep-chat" bind:checked={keepChat} />
    <span>{words.keepChat}<small>{words.keepChatHint}</small></span>
  </label>
{:else}
  <p><strong>{words.fromOutside}</strong></p>
{/if}
<button type="button" class="button primary" data-testid="keep-room" disabled={attempt.busy} onclick={promote}>
  {words.submit}
</button>
<FormError text={attempt.problem} />

<style>
  .audience {
    margin: 14px 0;
  }
  .check {
    margin: 6px 0 14px;
  }
  small {
    display: block;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
