<script lang="ts">
  import type { OnlineUser, User } from "@hubbub/client";
  import { useConnection, useHome, usePage } from "../state/context";
  import { openPerson } from "../state/app/global-dialogs.svelte";
  import BotBadge from "../ui/BotBadge.svelte";
  import Icon from "../ui/Icon.svelte";
  import StatusDot from "../ui/StatusDot.svelte";
  import Avatar from "../ui/Avatar.svelte";

  /** The members of the viewed room or group, and other online users. */
  let { onclose }: { onclose: () => void } = $props();
  const { language, titles } = usePage();
  const home = useHome();
  const connection = useConnection();
  const t = $derived(language.t.home);

  /** Polling interval for online users. Room membership is pushed. */
  const interval = 15_000;
  /** Extra delay per online user, since every user polls the whole list. */
  const backoffPerUserMs = 10;
  const maxShown = 200;
  let online = $state.raw<readonly OnlineUser[]>([]);
  const statuses = $derived(new Map(online.map(({ id, status }) => [id, status])));
  const { client } = $derived(connection);

  $effect(() => {
    let nextPollAt = 0;
    const poll = async () => {
      if (Date.now() < nextPollAt) return;
      const users = await client?.users().catch(() => undefined);
      if (!users) return;
      online = users;
      nextPollAt = Date.now() + users.length * backoffPerUserMs;
    };
    void poll();
    const timer = setInterval(() => void poll(), interval);
    return () => clearInterval(timer);
  });

  interface Row extends User {
    speaking?: boolean;
    /** The room they are in, if it is not the viewed one. */
    elsewhere?: string | undefined;
  }
  const byName = (a: User, b: User) => a.name.localeCompare(b.name, language.locale) || (a.id < b.id ? -1 : 1);
  const part = (title: string, people: Row[]) => ({
    title,
    people: people.toSorted(byName).slice(0, maxShown),
    count: people.length,
  });
  const parts = $derived.by((): { title: string; people: Row[]; count: number; away?: true }[] => {
    const { view } = home;
    const lines = new Map<string, Row>(online.map(({ id, name, room }) => [id, { id, name, elsewhere: room }]));
    if (view.kind === "conversation") {
      const people = home.conversations.find(({ id }) => id === view.id)?.people ?? [];
      const [here, away] = [people.filter(({ id }) => lines.has(id)), people.filter(({ id }) => !lines.has(id))];
      return [
        part(
          t.online,
          here.map((person) => lines.get(person.id)!),
        ),
        { ...part(t.offline, away), away: true },
      ];
    }
    if (view.kind !== "room") return [];
    const room = home.rooms.get(view.room);
    const inside = new Map<string, Row>();
    for (const person of lines.values())
      if (person.elsewhere === view.room) inside.set(person.id, { id: person.id, name: person.name });
    for (const { id, name, speaking } of room?.people ?? []) inside.set(id, { id, name, speaking: speaking === true });
    const others = [...lines.values()].filter(({ id }) => !inside.has(id) && id !== home.account?.id);
    return [
      { ...part(t.insideNow, [...inside.values()]), count: Math.max(inside.size, room?.participants ?? 0) },
      part(t.online, others),
    ];
  });
  const empty = $derived(parts.every(({ count }) => count === 0));

  function onkeydown(event: KeyboardEvent) {
    if (event.key === "Escape") onclose();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -- Escape closes it, as its button does -->
<aside aria-label={t.showPeople} data-testid="people-panel" {onkeydown}>
  <header class="panel-head">
    <h2>{t.showPeople}</h2>
    <button
      type="button"
      class="icon-button"
      title={language.t.app.close}
      aria-label={language.t.app.close}
      onclick={onclose}
    >
      <Icon name="close" />
    </button>
  </header>
  <div class="lists">
    {#if empty}<p>{t.nobodyOnline}</p>{/if}
    {#each parts as { title, people, count, away } (title)}
      {#if count > 0}
        <h3>{title} <span>{count}</span></h3>
        <ul class:away>
          {#each people as person (person.id)}
            {@const status = statuses.get(person.id)}
            <li>
              <button
                type="button"
                class="line-button"
                data-testid="panel-person"
                data-name={person.name}
                aria-haspopup="dialog"
                onclick={(event) => openPerson(person, event.currentTarget)}
              >
                <Avatar {person} size="34px" speaking={person.speaking === true} />
                <span class="words">
                  <span class="cut">{person.name}</span>
                  {#if person.elsewhere}<small class="cut">{t.isIn(titles.of(person.elsewhere))}</small>{/if}
                </span>
                <BotBadge user={person.id} />
                {#if status}<span title={language.t.safety.statuses[status]}>
                    <StatusDot {status} /><span class="unseen">{language.t.safety.statuses[status]}</span>
                  </span>{/if}
              </button>
            </li>
          {/each}
        </ul>
        {#if count > people.length}<p>{t.more(count - people.length)}</p>{/if}
      {/if}
    {/each}
  </div>
</aside>

<style>
  aside {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    width: clamp(230px, 20vw, 290px);
    min-height: 0;
    background: var(--surface);
    box-shadow: inset 1px 0 0 var(--line);
  }
  .lists {
    padding: 0 10px 16px;
    overflow: hidden auto;
  }
  h3 {
    padding: 12px 10px 4px;
    font-family: var(--text);
    font-size: 0.8125rem;
    font-weight: 600;
    letter-spacing: 0;
    color: var(--ink-soft);
  }
  h3 span {
    font-weight: 400;
  }
  .away :global(.portrait) {
    opacity: 0.6;
  }
  .words {
    display: grid;
    min-width: 0;
    line-height: 1.3;
  }
  small,
  p {
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  p {
    padding: 4px 10px;
  }
  /* No space beside the messages. */
  @media (max-width: 959.9px) {
    aside {
      position: fixed;
      inset: 0 0 0 auto;
      z-index: 3;
      width: 290px;
      box-shadow: var(--shadow-high);
    }
  }
  @media (max-width: 759.9px), (max-height: 480px) {
    aside {
      width: 100%;
    }
    header {
      padding: max(10px, env(safe-area-inset-top)) 10px 6px 18px;
    }
  }
</style>
