<script lang="ts">
  import { useHome, useOptionalRoomPart, usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Logo from "../ui/Logo.svelte";
  import { openAdmin, openPeople } from "../state/app/global-dialogs.svelte";
  import MessageList from "./MessageList.svelte";
  import RoomList from "./RoomList.svelte";
  import SearchField from "./SearchField.svelte";
  import SearchResults from "./SearchResults.svelte";
  import SelfBar from "./SelfBar.svelte";
  import VoiceBar from "./VoiceBar.svelte";

  const { language } = usePage();
  const home = useHome();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const t = $derived(language.t.home);
</script>

<nav aria-label={t.navigation}>
  <header>
    <button type="button" class="house" data-testid="server-name" onclick={() => home.show({ kind: "start" })}>
      <Logo size={28} /> <span class="cut">{home.serverName}</span>
    </button>
    {#if home.account?.role === "owner"}
      <button
        type="button"
        class="icon-button status"
        data-testid="admin"
        title={language.t.admin.title}
        aria-label={language.t.admin.title}
        onclick={openAdmin}
      >
        <Icon name="pulse" />
      </button>
    {/if}
    {#if home.isModerator}
      <button
        type="button"
        class="icon-button"
        data-testid="people"
        title={t.people}
        aria-label={t.people}
        onclick={openPeople}
      >
        <Icon name="house" />
      </button>
    {/if}
  </header>
  <SearchField />
  {#if home.search.state === "idle"}
    <div class="lists">
      <RoomList />
      <MessageList />
    </div>
  {:else}
    <div class="results"><SearchResults /></div>
  {/if}
  <footer>
    {#if roomInfo}<VoiceBar />{/if}
    {#if home.account}<SelfBar account={home.account} />{/if}
  </footer>
</nav>

<style>
  nav {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) auto / minmax(0, 1fr);
    min-height: 0;
    padding: 0 10px;
    background: var(--paper-deep);
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 4px;
    padding: 14px 0 10px 4px;
  }
  .status {
    margin: 0 -6px 0 auto;
  }
  .house {
    display: flex;
    align-items: center;
    gap: 10px;
    min-width: 0;
    padding: 4px 8px 4px 4px;
    border-radius: 12px;
    font-family: var(--display);
    font-weight: 700;
    font-size: clamp(1.0625rem, 1.4vw, 1.25rem);
    letter-spacing: -0.02em;
  }
  /* Each list scrolls separately, so that conversations stay visible however many rooms there are. */
  .lists {
    display: flex;
    flex-direction: column;
    gap: 8px;
    margin: 0 -10px;
    padding-top: 12px;
    min-height: 0;
  }
  .lists > :global(section) {
    flex: 0 1 auto;
  }
  .lists > :global(section + section) {
    flex: 1 0 0;
    /* A row is 60 pixels high, the heading 46. */
    min-height: min(38%, calc(60px * var(--rows) + 54px));
  }
  .results {
    margin: 0 -10px;
    padding: 12px 10px;
    overflow: hidden auto;
  }
  @media (max-height: 800px) {
    .lists {
      gap: 4px;
      padding-top: 4px;
    }
    .lists > :global(section + section) {
      min-height: min(27%, calc(60px * var(--rows) + 54px));
    }
  }
  @media (max-height: 560px) {
    .lists {
      display: block;
      overflow: hidden auto;
    }
  }
  footer {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
    box-shadow: 0 -1px 0 var(--line);
    margin: 0 -10px;
    padding: 8px 10px 10px;
  }
</style>
