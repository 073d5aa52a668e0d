<script lang="ts">
  import { accessWords } from "../i18n/access-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useNavigation, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import { appRoomSettings } from "./announce";

  /** Makes an ephemeral room persistent, with its links and, if the host chooses, its chat. */
  let { name }: { name: string } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const navigation = useNavigation();
  const t = $derived(language.t.house.room);
  const words = $derived(accessWords(language.locale).promotion);
  const attempt = new FormRequest(() => language.t.account.problem);
  const isInside = $derived(navigation.room === name);
  let keepChat = $state(true);

  const promote = () =>
    attempt.run(async () => {
      const settings = { ...appRoomSettings, protectCreator: true, keepChat: keepChat && isInside };
      const { incomplete } = await connection.client!.lastingRooms.promote(name, settings);
      toasts.show(incomplete ? words.incomplete : t.stayed);
    });
</script>

<p>{words.text}</p>
{#if isInside}
  <label class="check">
    <input type="checkbox" data-testid="keep-chat" bind:checked={keepChat} />
    <span>{words.keepChat}<small>{words.keepChatHint}</small></span>
  </label>
{:else}
  <p><strong>{words.fromOutside}</strong></p>
{/if}
<button type="button" class="button primary" data-testid="keep-room" disabled={attempt.busy} onclick={promote}>
  {t.stay}
</button>
<FormError text={attempt.problem} />

<style>
  .check {
    margin: 6px 0 14px;
  }
  small {
    display: block;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
