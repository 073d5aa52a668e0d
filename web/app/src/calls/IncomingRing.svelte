<script lang="ts">
  import type { Ring } from "@hubbub/client";
  import { ringWords } from "../i18n/ring-words";
  import { useConnection, useHome, useNavigation, usePage, usePeople } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { groupChatName } from "./group-chat-name";
  import RingDialog from "./RingDialog.svelte";
  import { describeRing } from "./ring-text";

  interface Props {
    ring: Ring;
    onjoin: () => void;
    ondecline: () => void;
  }
  let { ring, onjoin, ondecline }: Props = $props();
  const { language } = usePage();
  const navigation = useNavigation();
  const connection = useConnection();
  const home = useHome();
  const users = usePeople();
  const t = $derived(ringWords(language.locale));
  const maxNames = 5;
  /** The ring has only those who were there when it began. */
  const inside = $derived.by(() => {
    const call = connection.groupCalls.get(ring.conversation ?? "");
    if (call) return { people: call.people, participants: call.people.length };
    const { people, participants = 0 } = home.rooms.get(ring.room) ?? {};
    return people?.length ? { people, participants } : ring;
  });
  const company = $derived.by(() => {
    const names = inside.people.slice(0, maxNames).map((person) => users.label(person));
    const more = inside.participants - names.length;
    return t.with(language.list(more > 0 ? [...names, t.others(more)] : names));
  });
</script>

<RingDialog
  person={ring.from}
  media="audio"
  title={language.t.call.isCalling(users.label(ring.from))}
  testid="incoming-ring"
  words={describeRing(ring, groupChatName(home, ring.conversation), t, language.t.call)}
  ringing
  withBot={false}
  leaving={t.leavesRoom}
>
  <p data-testid="ring-company">{company}</p>
  {#if navigation.call}<p>{t.leavesCall}</p>{/if}
  {#snippet buttons()}
    <button type="button" class="button ending" data-testid="ring-decline" onclick={ondecline}>
      <Icon name="phone-off" />
      {language.t.call.decline}
    </button>
    <button type="button" class="button answer" data-testid="ring-join" onclick={onjoin}>
      <Icon name="phone" />
      {t.join}
    </button>
  {/snippet}
</RingDialog>

<style>
  p {
    margin-top: 8px;
    font-size: 0.875rem;
    color: var(--ink-soft);
    overflow-wrap: anywhere;
  }
</style>
