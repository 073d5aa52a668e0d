<script lang="ts">
  import type { User } from "@hubbub/client";
  import { onMount } from "svelte";
  import { ringWords } from "../i18n/ring-words";
  import { useConnection, useHome, useNavigation, usePage, usePeople } from "../state/context";
  import { isGatewayUser } from "../text/gateway-user";
  import Avatar from "../ui/Avatar.svelte";
  import PersonPicker from "../ui/PersonPicker.svelte";
  import { Ringer } from "./ringer.svelte";

  /** Picks people to ring into the user's room or call, and shows those who are being rung. */
  const { language } = usePage();
  const connection = useConnection();
  const navigation = useNavigation();
  const home = useHome();
  const users = usePeople();
  const ringer = new Ringer();
  const t = $derived(ringWords(language.locale));
  const groupChat = $derived(home.conversations.find(({ id }) => id === navigation.groupCall?.conversation));
  const isComplete = $derived(
    ringer.outgoing.length === 0 && groupChat?.people.every(({ id }) => ringer.excluded.includes(id)),
  );

  let online = $state.raw<readonly User[]>([]);
  onMount(() => {
    if (!connection.may("list_users")) return;
    // Without the list, people can still be searched for.
    void connection.client?.users().then(
      (found) => (online = found),
      () => {},
    );
  });

  /** Those who are online come first, and among them those whom the user has talked to last. */
  const known = $derived.by(() => {
    if (groupChat) return groupChat.people;
    const contacts = home.conversations.flatMap(({ kind, people }) => (kind === "room" ? [] : people));
    const isOnline = (person: User) => online.some(({ id }) => id === person.id);
    const all = [...contacts.filter(isOnline), ...online, ...contacts];
    const unique = new Map(all.map(({ id, name }) => [id, { id, name }]));
    return [...unique.values()].filter(({ id }) => id !== "" && !isGatewayUser(id) && !users.names.isBot(id));
  });
</script>

<div class="ring-people" data-testid="ring-people">
  <PersonPicker
    label={t.ringPeople}
    placeholder={t.search}
    testid="ring-search"
    matchTestid="ring-person"
    action={{ icon: "phone", label: t.ringName }}
    onlyKnown={groupChat !== undefined}
    known={known.filter(({ id }) => !connection.blockFilter.has(id))}
    excluded={ringer.excluded}
    onpick={(person) => void ringer.ring(person)}
  />
  <ul aria-live="polite">
    {#each ringer.outgoing as ring (ring.id)}
      {@const person = ring.adds ?? ring.to}
      {@const name = users.label(person)}
      <li data-testid="ring-outgoing" data-name={person.name}>
        <Avatar {person} size="32px" ringing={!ring.adds} />
        <span>{ring.adds ? t.asking(users.label(ring.to)) : t.ringingNames(name)}</span>
        <button type="button" class="button quiet" aria-label={t.stopName(name)} onclick={() => ringer.stop(ring)}>
          {language.t.app.cancel}
        </button>
      </li>
    {/each}
  </ul>
  {#if groupChat}<p>{isComplete ? t.allHere : ""} {t.membersOnly}</p>{/if}
</div>

<style>
  .ring-people {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }
  li {
    display: flex;
    align-items: center;
    gap: 10px;
    min-height: 48px;
    padding: 4px 0 0 8px;
    font-size: 0.875rem;
  }
  p {
    padding-top: 8px;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  span {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
    color: var(--ink-soft);
  }
</style>
