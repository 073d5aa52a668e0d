<script lang="ts">
  import { onMount, untrack } from "svelte";
  import DeviceHelp from "../dialogs/DeviceHelp.svelte";
  import { useConnection, useOptionalRoomPart, usePage, useRooms } from "../state/context";
  import { openSignIn } from "../state/app/global-dialogs.svelte";
  import { defaultRoom, isSameRoom, toRoomName } from "../text/room-name";
  import DefaultRoomKey from "../ui/DefaultRoomKey.svelte";
  import Doorway from "../ui/Doorway.svelte";
  import EncryptionNotice from "../ui/EncryptionNotice.svelte";
  import ExposedKeyNotice from "../ui/ExposedKeyNotice.svelte";
  import Icon from "../ui/Icon.svelte";
  import Logo from "../ui/Logo.svelte";
  import TranscribingNotice from "../ui/TranscribingNotice.svelte";
  import BroadcastNotice from "../broadcast/BroadcastNotice.svelte";
  import RecordingNotice from "../ui/RecordingNotice.svelte";
  import Segments from "../ui/Segments.svelte";
  import InviteOnly from "./InviteOnly.svelte";
  import { PreJoin } from "./pre-join.svelte";
  import OtherTabNotice from "./OtherTabNotice.svelte";
  import ParticipantPreview from "./ParticipantPreview.svelte";
  import MicrophoneCheck from "./MicrophoneCheck.svelte";
  import PeopleOnline from "./PeopleOnline.svelte";
  import JoinDenied from "./JoinDenied.svelte";
  import RoomPicker from "./RoomPicker.svelte";

  /** `onready` is called once the form is shown. */
  let { onready }: { onready: () => void } = $props();
  const page = usePage();
  const joined = useOptionalRoomPart("roomInfo");
  const { language, microphone, preferences, titles } = page;
  const connection = useConnection();
  const rooms = useRooms();
  const preJoin = new PreJoin(page, rooms);
  const t = $derived(language.t);
  const listening = $derived(preferences.joinAs === "listen");
  const name = $derived(toRoomName(rooms.name));
  /** The access token is restricted to this room. */
  const fixed = $derived(page.claims?.room !== undefined && page.claims.room === name);
  /** A room link hides the room picker. */
  const single = $derived(fixed || (rooms.invited && name !== ""));
  /** A locked room readmits earlier participants, which the pre-join info cannot tell for guests. */
  const denial = $derived(preJoin.keyProblem ?? preJoin.denial);
  const denied = $derived(denial !== undefined && denial !== "locked");
  const recorded = $derived(preJoin.selected?.recorded === true && isSameRoom(preJoin.selected.room, name));
  const broadcast = $derived(
    preJoin.selected && isSameRoom(preJoin.selected.room, name) ? preJoin.selected.broadcast : undefined,
  );
  const textOnly = $derived(preJoin.selected?.textOnly === true && isSameRoom(preJoin.selected.room, name));
  let notice = $state<HTMLElement>();
  const transcribing = $derived(preJoin.selected?.transcribing && isSameRoom(preJoin.selected.room, name));
  let broadcastNotice = $state<HTMLElement>();
  let nameField = $state<HTMLInputElement>();

  /** The polling interval, and the debounce for the room name field. */
  const interval = 10_000;
  const debounceMs = 400;

  onMount(() => {
    let shown = true;
    const refresh = async () => {
      await preJoin.refresh();
      if (shown && preJoin.selected && !denied && !connection.client) connection.earlySocket.renew();
    };
    void refresh().then(() => {
      if (!page.name) nameField?.focus();
      onready();
    });
    const look = setInterval(() => document.visibilityState === "visible" && void refresh(), interval);
    return () => {
      shown = false;
      clearInterval(look);
      connection.earlySocket.close();
    };
  });
  // Typing a name or signing in resolves this error.
  $effect(() => {
    if (page.name && rooms.error === t.lobby.nameMissing) rooms.error = "";
  });
  $effect(() => {
    void name;
    if (!untrack(() => preJoin.loaded)) return;
    const timer = setTimeout(() => void preJoin.refreshRoom(), debounceMs);
    return () => clearTimeout(timer);
  });

  // The server rejected the invitation, so reconnect without it.
  $effect(() => {
    if (preJoin.invitationExpired) untrack(() => connection.close());
  });

  // Open the microphone right away if permission was granted before, but never prompt.
  $effect(() => {
    if (listening || textOnly || !preJoin.loaded || preJoin.closed) microphone.close();
    else void openIfAllowed();
  });

  async function openIfAllowed() {
    if (!(await microphone.allowed()) || page.leavesDevicesOff) return;
    if (rooms.joining || joined() || microphone.track || microphone.error) return;
    await microphone.open();
  }

  function isInView(element: HTMLElement | undefined): boolean {
    if (!element) return false;
    const { top, bottom } = element.getBoundingClientRect();
    const { offsetTop = 0, height = innerHeight } = visualViewport ?? {};
    return top >= offsetTop && bottom <= offsetTop + height;
  }

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    // Enter in a field submits the form while the notice may be scrolled out of view or under the keyboard.
    const noticeShown = isInView(notice);
    const broadcastShown = isInView(broadcastNotice);
    if (page.name !== "" && name !== "") {
      const meant = await preJoin.resolveRoomName();
      if (preJoin.closed || denied) return;
      if (preJoin.key !== undefined) page.keys.set(meant, preJoin.key);
      rooms.name = meant;
    }
    await rooms.join(noticeShown, broadcastShown, textOnly);
    if (!page.name) nameField?.focus();
    else if (!toRoomName(rooms.name)) form.querySelector<HTMLElement>("#room")?.focus();
  }
</script>

<div class="lobby" class:closed={preJoin.closed}>
  <header>
    <span class="brand"><Logo size={30} /> <span class="cut">{preJoin.server?.name || "Hubbub"}</span></span>
    {#if !page.claims?.name && !preJoin.closed}<button
        type="button"
        class="button quiet"
        data-testid="open-sign-in"
        onclick={openSignIn}
      >
        {t.account.signIn}
      </button>{/if}
    <button
      type="button"
      class="button quiet"
      data-testid="language"
      lang={language.locale === "en" ? "zh-CN" : "en"}
      onclick={() => (preferences.locale = language.locale === "en" ? "zh-CN" : "en")}
    >
      <Icon name="language" size={18} />
      <span class="language">{language.locale === "en" ? "中文" : "English"}</span>
    </button>
  </header>

  <div class="doorway">
    <Doorway
      name={preJoin.closed ? "" : page.name}
      dark={preJoin.closed}
      level={microphone.track ? () => microphone.level : undefined}
    />
  </div>

  {#if preJoin.closed}
    <main><InviteOnly server={preJoin.server} invitationExpired={preJoin.invitationExpired} /></main>
  {:else if preJoin.loaded}
    <main>
      <form {onsubmit} data-testid="lobby" novalidate>
        <div class="words">
          <div>
            <h1>{single ? t.lobby.joinTitle(titles.of(name)) : t.lobby.title}</h1>
            {#if single && preJoin.selected && preJoin.selected.participants > 0}
              <ParticipantPreview room={preJoin.selected} />
            {:else}
              <p class="tagline">{(single && preJoin.selected?.topic) || t.app.tagline}</p>
            {/if}
          </div>
          {#if preJoin.invitationExpired}<p class="note" role="status" data-testid="lobby-ran-out">
              {t.lobby.ranOutOpen}
            </p>{/if}
          {#if rooms.tabs.has(name)}<OtherTabNotice room={name} />{/if}
          {#if page.claims?.name}
            <p class="given" data-testid="lobby-given-name">{t.lobby.comeInAs(page.claims.name)}</p>
          {:else}
            <div class="field">
              <label for="name">{t.lobby.name}</label>
              <input
                id="name"
                class="input"
                data-testid="lobby-name"
                data-opens-links
                bind:this={nameField}
                bind:value={preferences.name}
                placeholder={t.lobby.namePlaceholder}
                maxlength="64"
                autocomplete="nickname"
                enterkeyhint="go"
                required
              />
            </div>
          {/if}
          {#if !single}<RoomPicker {preJoin} />{/if}
          {#if !textOnly}
            <Segments
              legend={t.lobby.joinAs}
              testid="lobby-mode"
              bind:value={preferences.joinAs}
              choices={[
                { value: "talk", label: t.lobby.talk, icon: "microphone" },
                { value: "muted", label: t.lobby.muted, icon: "microphone-off" },
                { value: "listen", label: t.lobby.listen, icon: "headphones" },
              ]}
            />
          {/if}
        </div>

        <div class="sound">
          {#if textOnly}
            <p class="hint">{t.lobby.textOnly}</p>
          {:else if listening}
            <p class="hint">{t.lobby.listenHint}</p>
          {:else if microphone.error}
            <DeviceHelp trouble={microphone.error} />
          {:else}
            <MicrophoneCheck />
          {/if}
        </div>

        <div class="go">
          {#if recorded}<div bind:this={notice}><RecordingNotice testid="lobby-recorded" /></div>{/if}
          {#if broadcast}<div bind:this={broadcastNotice}>
              <BroadcastNotice status={broadcast} testid="lobby-broadcast" />
            </div>{/if}
          {#if transcribing}<TranscribingNotice testid="lobby-transcribing" />{/if}
          {#if page.keys.isExposed(name)}<ExposedKeyNotice />
          {:else if single && preJoin.key !== undefined && !denial}<EncryptionNotice />{/if}
          {#if denial === "not_encrypted" && name === defaultRoom}
            <DefaultRoomKey ondropped={() => (preJoin.newKey = undefined)} />
          {:else if denial}<JoinDenied
              refusal={denial}
              room={titles.of(name)}
              accounts={preJoin.server !== undefined}
            />{/if}
          {#if rooms.error}
            <p class="error" role="alert" data-testid="lobby-error"><Icon name="alert" size={18} /> {rooms.error}</p>
          {/if}
          <button class="button primary join" type="submit" data-testid="join" disabled={rooms.joining || denied}>
            {rooms.joining ? t.lobby.joining : t.lobby.join}
          </button>
        </div>
      </form>

      <div class="more">
        {#if single && !fixed}<button
            type="button"
            class="button quiet other"
            data-testid="lobby-other"
            onclick={() => rooms.goHome()}
          >
            {t.ended.otherRoom}
          </button>{/if}
        <!-- A user who accepts calls stays reachable here too. -->
        {#if !single || preferences.reachable}<PeopleOnline onvisit={(room) => (rooms.name = room)} />{/if}
      </div>
    </main>
  {/if}
</div>

<style>
  /* Two columns, preview and form, so that neither needs scrolling on a laptop. */
  .lobby {
    display: grid;
    grid-template:
      "header header" auto "doorway words" minmax(240px, auto) "sound go" auto "sound more" 1fr / minmax(0, 1fr)
      minmax(0, 1fr);
    gap: 0 64px;
    min-height: 100dvh;
    max-width: 1080px;
    margin: 0 auto;
    padding: 0 32px 24px;
  }
  main,
  form {
    display: contents;
  }
  header {
    grid-area: header;
    display: flex;
    align-items: center;
    justify-content: space-between;
    padding: 16px 0 12px;
  }
  .brand {
    margin-right: auto;
    display: inline-flex;
    align-items: center;
    gap: 10px;
    min-width: 0;
    font-family: var(--display);
    font-weight: 700;
    font-size: 1.375rem;
    letter-spacing: -0.02em;
  }
  header .button {
    flex: none;
  }
  .doorway {
    grid-area: doorway;
    position: relative;
    min-height: 0;
    border-bottom: 2px solid var(--line);
  }
  /* Match the height of the adjacent text. */
  .doorway > :global(svg) {
    position: absolute;
    inset: 0;
  }
  .words {
    grid-area: words;
    align-self: center;
    display: grid;
    gap: 16px;
  }
  .sound {
    grid-area: sound;
    align-self: start;
    padding-top: 14px;
  }
  .go {
    grid-area: go;
    display: grid;
    gap: 12px;
    padding-top: 16px;
  }
  .more {
    grid-area: more;
  }
  .closed {
    grid-template: "header header" auto "doorway main" 1fr / minmax(0, 1fr) minmax(0, 1fr);
  }
  .closed main {
    grid-area: main;
    align-self: center;
    display: block;
    padding-bottom: 48px;
  }
  .closed .doorway {
    align-self: center;
    height: min(60vh, 460px);
  }
  h1 {
    font-size: clamp(2rem, 3.6vw, 2.75rem);
    overflow-wrap: anywhere;
  }
  .tagline {
    margin-top: 6px;
    font-size: 1.0625rem;
    color: var(--ink-soft);
  }
  .note {
    padding: 12px 18px;
    border-radius: 18px;
    background: var(--ember-wash);
    line-height: 1.4;
  }
  .given {
    font-weight: 600;
  }
  .hint {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .error {
    display: flex;
    align-items: center;
    gap: 8px;
    color: var(--alarm);
    font-weight: 600;
  }
  .join {
    width: 100%;
    min-height: 54px;
    font-family: var(--display);
    font-size: 1.1875rem;
    font-weight: 700;
  }
  .other {
    display: flex;
    margin: 8px auto 0;
  }

  @media (max-width: 820px) {
    .lobby,
    .closed {
      display: flex;
      flex-direction: column;
      padding: 0 20px 24px;
    }
    header {
      padding: 12px 0 0;
    }
    .doorway,
    .closed .doorway {
      flex: none;
      align-self: stretch;
      height: 104px;
    }
    .words {
      align-self: stretch;
      padding-top: 14px;
    }
    .closed main {
      align-self: stretch;
      padding: 20px 0;
    }
    .sound {
      align-self: stretch;
    }
    h1 {
      font-size: 1.75rem;
    }
    .tagline {
      margin-top: 4px;
      font-size: 1rem;
    }
  }
  /* Leave the space to the server's name. */
  @media (max-width: 420px) {
    header .button {
      padding: 0 10px;
    }
    .brand {
      font-size: 1.125rem;
    }
    .language {
      position: absolute;
      width: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
  /* Include the focus ring when scrolling into view. */
  form :global(:is(input, select, button)) {
    scroll-margin-block: 6px;
  }
  /* Sticky on portrait phones. Shorter or zoomed viewports lack the space. */
  @media (max-width: 820px) and (min-height: 600px) {
    .go {
      position: sticky;
      z-index: 1;
      bottom: 0;
      margin: 0 -20px;
      padding: 20px 20px max(14px, env(safe-area-inset-bottom));
      /* Fade out the content underneath. */
      background: linear-gradient(transparent, var(--paper) 16px);
    }
    /* Scroll focused controls clear of the sticky button. */
    form :global(:is(input, select, button)) {
      scroll-margin-bottom: 96px;
    }
  }
</style>
