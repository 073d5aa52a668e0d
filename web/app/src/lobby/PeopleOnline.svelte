<script lang="ts">
  import { HubbubError, type OnlineUser } from "@hubbub/client";
  import { untrack } from "svelte";
  import { requestNotificationPermission } from "../state/room/call-notification";
  import { defaultRoom } from "../text/room-name";
  import Avatar from "../ui/Avatar.svelte";
  import { useCalls, useConnection, usePage, usePeople } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import PersonName from "../ui/PersonName.svelte";

  /** `onvisit` selects the room that a listed user is in. */
  let { onvisit }: { onvisit: (room: string) => void } = $props();
  const page = usePage();
  const { language, preferences, titles } = page;
  const connection = useConnection();
  const calls = useCalls();
  const known = usePeople();
  const t = $derived(language.t.online);

  /** The polling interval, and the debounce for the name field. */
  const interval = 5_000;
  const debounceMs = 900;
  /** Extra delay per online user, since every user polls the whole list. */
  const backoffPerUserMs = 10;
  const maxShown = 50;

  let people = $state.raw<readonly OnlineUser[] | null>(null);
  /** The rooms that the list may name. A temporary room's name is enough to join it. */
  let publicRooms = $state.raw<ReadonlySet<string>>(new Set());
  let problem = $state<"" | "unavailable" | "unreachable">("");
  /** Unix milliseconds. */
  let nextPollAt = 0;
  let visible = $state(document.visibilityState === "visible");
  const name = $derived(page.name);
  /** The other people, without bots. */
  const others = $derived((people ?? []).filter(({ id }) => id !== connection.user?.id && !known.of(id)?.bot));

  async function poll() {
    if (!calls.busy) await connection.connect(name);
    if (!connection.client || !connection.user) {
      if (!connection.connecting) problem = "unreachable";
      return;
    }
    if (Date.now() < nextPollAt) return;
    try {
      const found = await connection.client.users();
      const rooms = found.some(({ room }) => room) ? await connection.client.rooms().catch(() => []) : [];
      publicRooms = new Set([defaultRoom, ...rooms.filter(({ lasting }) => lasting).map(({ name }) => name)]);
      nextPollAt = Date.now() + found.length * backoffPerUserMs;
      people = found.toSorted((a, b) => a.name.localeCompare(b.name, language.locale) || (a.id < b.id ? -1 : 1));
      problem = "";
    } catch (error) {
      people = null;
      problem = error instanceof HubbubError && error.reason === "forbidden" ? "unavailable" : "unreachable";
    }
  }

  // Poll while visible. A new name means a new guest.
  $effect(() => {
    if (!preferences.reachable || name === "" || !visible) return;
    const first = setTimeout(poll, untrack(() => connection.user?.name) === name ? 0 : debounceMs);
    const timer = setInterval(poll, interval);
    return () => {
      clearTimeout(first);
      clearInterval(timer);
    };
  });

  function onchange() {
    if (preferences.reachable) return requestNotificationPermission();
    people = null;
    problem = "";
    nextPollAt = 0;
  }
</script>

<svelte:document onvisibilitychange={() => (visible = document.visibilityState === "visible")} />

<section data-testid="people-online" aria-labelledby="people-online">
  <h2 id="people-online">{t.title}</h2>
  <label class="switch">
    <input
      type="checkbox"
      role="switch"
      data-testid="reachable"
      bind:checked={preferences.reachable}
      {onchange}
      aria-describedby="reachable-hint"
    />
    <span>{t.reachable}</span>
  </label>
  <p class="hint" id="reachable-hint">{t.hint}</p>
  {#if preferences.reachable}
    <div class="list">
      {#if others.length > 0}
        <ul>
          {#each others.slice(0, maxShown) as person (person.id)}
            <li data-testid="online-person" data-name={person.name}>
              <Avatar {person} size="36px" />
              <span class="who">
                <span class="name" title={known.label(person)}><PersonName {person} /></span>
                {#if person.room && publicRooms.has(person.room)}<button
                    type="button"
                    class="where"
                    data-testid="online-room"
                    onclick={() => onvisit(person.room!)}
                  >
                    {t.inRoom(titles.of(person.room))}
                  </button>{/if}
              </span>
              <button
                type="button"
                class="button"
                data-testid="online-call"
                aria-label={language.t.call.callName(known.label(person))}
                disabled={calls.busy}
                onclick={() => calls.place({ id: person.id, name: person.name })}
              >
                <Icon name="phone" size={18} />
                {language.t.call.call}
              </button>
              {#if !known.names.isBot(person.id)}
                <button
                  type="button"
                  class="button pictures"
                  data-testid="online-call-video"
                  title={language.t.call.video}
                  aria-label={language.t.call.videoName(known.label(person))}
                  disabled={calls.busy}
                  onclick={() => calls.place({ id: person.id, name: person.name }, "video")}
                >
                  <Icon name="video" size={20} />
                </button>
              {/if}
            </li>
          {/each}
        </ul>
        {#if others.length > maxShown}<p class="hint">{t.more(others.length - maxShown)}</p>{/if}
      {:else}
        <p class="nobody" role="status">
          {name === "" ? t.nameFirst : problem ? t[problem] : people ? t.nobody : t.connecting}
        </p>
      {/if}
    </div>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: 4px;
    margin-top: 28px;
    padding-top: 20px;
    border-top: 1px solid var(--line);
  }
  h2 {
    font-size: 1.1875rem;
  }
  .switch {
    display: flex;
    align-items: center;
    gap: 12px;
    min-height: 44px;
    font-weight: 600;
    cursor: pointer;
  }
  input {
    width: 20px;
    height: 20px;
    margin: 0;
    accent-color: var(--ember);
  }
  .hint {
    font-size: 0.875rem;
    line-height: 1.4;
    color: var(--ink-soft);
  }
  /* Fixed height, to avoid layout shifts. */
  .list {
    height: 172px;
    margin-top: 10px;
    overflow: hidden auto;
    overscroll-behavior: contain;
    border-radius: 18px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  li {
    display: flex;
    align-items: center;
    gap: 12px;
    min-height: 56px;
    padding: 6px 8px 6px 14px;
  }
  .who {
    display: grid;
    flex: 1;
    min-width: 0;
    line-height: 1.25;
  }
  .name,
  .where {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .name {
    font-weight: 600;
  }
  .where {
    justify-self: start;
    max-width: 100%;
    font-size: 0.8125rem;
    color: var(--ink-soft);
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
  .button {
    flex: none;
    min-height: 40px;
  }
  .pictures {
    width: 40px;
    padding: 0;
    margin-left: -4px;
  }
  .nobody {
    display: grid;
    place-content: center;
    height: 100%;
    padding: 16px;
    text-align: center;
    color: var(--ink-soft);
  }
</style>
