<script lang="ts">
  import type { Ring, User } from "@hubbub/client";
  import { ringWords } from "../i18n/ring-words";
  import { usePage, usePeople } from "../state/context";
  import Avatar from "../ui/Avatar.svelte";
  import Modal from "../ui/Modal.svelte";

  interface Props {
    from: Ring["from"];
    adds: User;
    onapprove: () => void;
    ondecline: () => void;
  }
  /** The other party of a call wants to add somebody. As in a ring's dialog, typing answers nothing by accident. */
  let { from, adds, onapprove, ondecline }: Props = $props();
  const { language } = usePage();
  const users = usePeople();
  const t = $derived(ringWords(language.locale).proposal);
</script>

<Modal title={t.title(users.label(from), users.label(adds))} testid="add-proposal">
  {#snippet head()}<Avatar person={adds} size="min(84px, 15dvh)" />{/snippet}
  <p>{t.text}</p>
  <div class="buttons">
    <button type="button" class="button" data-testid="proposal-decline" onclick={ondecline}>
      {language.t.call.decline}
    </button>
    <button type="button" class="button primary" data-testid="proposal-allow" onclick={onapprove}>{t.yes}</button>
  </div>
</Modal>

<style>
  p {
    color: var(--ink-soft);
  }
  .buttons {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: 12px;
    padding-top: 20px;
  }
</style>
