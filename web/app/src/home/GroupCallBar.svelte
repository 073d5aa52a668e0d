<script lang="ts">
  import type { GroupCall } from "@hubbub/client";
  import { ringWords } from "../i18n/ring-words";
  import { usePage, usePeople } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import AvatarStack from "./AvatarStack.svelte";

  interface Props {
    call: GroupCall;
    /** The user is in it, in another tab or on another device. */
    isElsewhere: boolean;
    onjoin: () => void;
  }
  /** A group chat's running call. */
  let { call, isElsewhere, onjoin }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const t = $derived(ringWords(language.locale));
</script>

<section aria-label={t.running} data-testid="group-call-bar">
  <AvatarStack people={call.people} size={32} />
  <p role="status">
    <strong>{t.running}</strong>
    <span class="cut">{language.list(call.people.map((person) => people.label(person)))}</span>
  </p>
  <button type="button" class="button answer" data-testid="group-call-join" onclick={onjoin}>
    <Icon name="phone" size={18} />
    {isElsewhere ? language.t.lobby.takeOver : t.joinCall}
  </button>
</section>

<style>
  section {
    flex: none;
    display: flex;
    align-items: center;
    gap: 12px;
    padding: 8px 16px;
    background: var(--surface);
    box-shadow: 0 1px 0 var(--line);
  }
  p {
    flex: 1;
    display: grid;
    min-width: 0;
    line-height: 1.3;
  }
  span {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .button {
    flex: none;
  }
</style>
