<script lang="ts">
  import Doorway from "../ui/Doorway.svelte";
  import { useHome, usePage } from "../state/context";
  import { pathOfRoom } from "../text/room-name";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import RecordingNotice from "../ui/RecordingNotice.svelte";
  import { openNewRoom, openServerSettings } from "../state/app/global-dialogs.svelte";

  /** The start view beside the sidebar, with the active rooms. */
  const { language, titles } = usePage();
  const home = useHome();
  const t = $derived(language.t.home);
  const maxShown = 4;
  /** Busiest first. */
  const lively = $derived(
    [...home.listedRooms.values()]
      .filter(({ participants, lasting }) => participants > 0 && !lasting?.textOnly)
      .sort((a, b) => b.participants - a.participants || a.name.localeCompare(b.name))
      .slice(0, maxShown),
  );

  function onclick(event: MouseEvent, room: string) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    home.show({ kind: "room", room });
  }
</script>

<main data-testid="welcome">
  <div class="doorway" class:small={lively.length > 0}><Doorway name={home.account?.name ?? ""} /></div>
  <h1>{t.welcome(home.account?.name ?? "")}</h1>
  <p>{home.rooms.size > 0 ? t.welcomeHint : home.mayCreateRooms ? t.firstHint : t.noRoomsYet}</p>
  {#if home.rooms.size === 0 && home.mayCreateRooms}
    <div class="actions">
      <button type="button" class="button primary" data-testid="first-room" onclick={openNewRoom}>
        <Icon name="plus" size={19} />
        {t.newRoom}
      </button>
      {#if home.mayManageAccounts}<button
          type="button"
          class="button"
          onclick={() => openServerSettings("invitations")}
        >
          <Icon name="invite" size={19} />
          {language.t.sidebar.invitePeople}
        </button>{/if}
    </div>
  {:else if lively.length > 0}
    <section aria-labelledby="lively">
      <h2 id="lively">{t.lively}</h2>
      <ul>
        {#each lively as { name, participants, people = [], recorded } (name)}
          <li>
            <a
              href={pathOfRoom(name)}
              data-testid="lively-room"
              data-room={name}
              onclick={(event) => onclick(event, name)}
            >
              <span class="words">
                <strong class="cut">{titles.of(name)}</strong>
                <span class="count">{t.inside(participants)}</span>{#if recorded}<RecordingNotice
                    testid="lively-recorded"
                    compact
                  />{/if}
              </span>
              <span class="faces" aria-hidden="true">
                {#each people.slice(0, 5) as person (person.id)}<Avatar
                    {person}
                    size="36px"
                    speaking={person.speaking === true}
                  />{/each}
              </span>
            </a>
          </li>
        {/each}
      </ul>
    </section>
  {/if}
</main>

<style>
  main {
    display: grid;
    align-content: safe center;
    justify-items: center;
    gap: 10px;
    height: 100%;
    padding: 24px;
    overflow: auto;
    text-align: center;
    background: radial-gradient(ellipse 75% 60% at 50% 0, var(--lamp), transparent 75%);
  }
  .doorway {
    width: min(300px, 40%);
    margin-bottom: 20px;
    border-bottom: 2px solid var(--line);
  }
  .small {
    width: min(190px, 30%);
    margin-bottom: 12px;
  }
  h1 {
    max-width: 20em;
    font-size: clamp(1.75rem, 3vw, 2.5rem);
    overflow-wrap: anywhere;
  }
  p {
    color: var(--ink-soft);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 10px;
    margin-top: 14px;
  }
  section {
    width: min(100%, 560px);
    margin-top: 22px;
    text-align: left;
  }
  h2 {
    padding: 0 4px 8px;
    font-size: 1rem;
    letter-spacing: -0.01em;
  }
  ul {
    border-radius: 20px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  a {
    display: flex;
    align-items: center;
    gap: 14px;
    min-height: 62px;
    padding: 8px 16px 8px 20px;
    border-radius: 20px;
    color: inherit;
    text-decoration: none;
  }
  a:hover {
    background: color-mix(in srgb, var(--ink) 4%, transparent);
  }
  .words {
    flex: 1;
    display: grid;
    min-width: 0;
    line-height: 1.35;
  }
  .faces {
    display: flex;
    gap: 10px;
  }
  strong {
    font-weight: 600;
  }
  .count {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
