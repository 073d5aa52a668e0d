<script lang="ts">
  import type { RoomSummary } from "@hubbub/client";
  import { useConnection, useHome, useNavigation, usePage, usePeople, useRooms } from "../state/context";
  import { openPerson } from "../state/app/global-dialogs.svelte";
  import JoinDenied from "../lobby/JoinDenied.svelte";
  import CloseRoomButton from "../moderation/CloseRoomButton.svelte";
  import DefaultRoomKey from "../ui/DefaultRoomKey.svelte";
  import EncryptionNotice from "../ui/EncryptionNotice.svelte";
  import ExposedKeyNotice from "../ui/ExposedKeyNotice.svelte";
  import Icon from "../ui/Icon.svelte";
  import { joinShortcut } from "../ui/navigation-keys";
  import Avatar from "../ui/Avatar.svelte";
  import TranscribingNotice from "../ui/TranscribingNotice.svelte";
  import BroadcastNotice from "../broadcast/BroadcastNotice.svelte";
  import RecordingNotice from "../ui/RecordingNotice.svelte";
  import JoinMutedButton from "./JoinMutedButton.svelte";

  /** The participants of a viewed room, and its join button. */
  let { name, room }: { name: string; room: RoomSummary | undefined } = $props();
  const { keys, language, titles } = usePage();
  const connection = useConnection();
  const home = useHome();
  const profiles = usePeople();
  const rooms = useRooms();
  const navigation = useNavigation();
  const t = $derived(language.t.home);
  const hintId = $props.id();
  const shortcut = joinShortcut();
  const maxShown = 8;
  const people = $derived((room?.people ?? []).slice(0, maxShown));
  const count = $derived(room?.participants ?? 0);
  const listed = $derived(home.rooms.size > 0 || connection.client?.roomList.loaded === true);
  const names = $derived.by(() => {
    const named = people.slice(0, 3).map((person) => profiles.label(person));
    return count > named.length
      ? t.amongOthers(language.series(named), count, count - named.length)
      : language.list(named);
  });
  const elsewhere = $derived(rooms.tabs.has(name));
  /** After a reload, the room is rejoined automatically. */
  const joining = $derived(rooms.joining || navigation.place.kind === "returning");
  const inCall = $derived(navigation.call !== null);
  /** Why a join would be refused. The tab that is in the room hands over its key. */
  const refusal = $derived.by(() => {
    if (keys.of(name) !== undefined) return connection.home?.noEncryptedRooms ? "encryption_off" : undefined;
    return room?.encrypted && !elsewhere ? "key_required" : undefined;
  });
</script>

{#if room?.recorded}<div class="recorded"><RecordingNotice testid="inside-recorded" /></div>{/if}
{#if refusal}
  <div class="recorded">
    <JoinDenied {refusal} room={titles.of(name)} accounts={false} />
    {#if home.moderates(name) && refusal === "key_required"}<CloseRoomButton room={name} />{/if}
  </div>
{:else if keys.isUnusable(name)}<div class="recorded"><DefaultRoomKey /></div>
{:else if keys.isExposed(name)}<div class="recorded"><ExposedKeyNotice /></div>
{:else if keys.of(name) !== undefined && !room?.lasting}<div class="recorded"><EncryptionNotice /></div>{/if}
{#if room?.transcribing}<div class="recorded"><TranscribingNotice testid="inside-transcribing" /></div>{/if}
{#if room?.broadcast}<div class="recorded">
    <BroadcastNotice status={room.broadcast} testid="inside-broadcast" />
  </div>{/if}
{#if inCall}<p class="recorded in-call" id={hintId}>{language.t.call.hangUpToJoin}</p>{/if}
<section class:lit={count > 0} aria-label={t.inside(count)} data-testid="inside-room">
  {#if count > 0}
    <ul>
      {#each people as person (person.id)}
        <li>
          <button
            type="button"
            title={profiles.label(person)}
            aria-label={profiles.label(person)}
            aria-haspopup="dialog"
            onclick={(event) => openPerson(person, event.currentTarget)}
          >
            <Avatar {person} size="42px" speaking={person.speaking === true} />
          </button>
        </li>
      {/each}
    </ul>
    {#if !elsewhere}<span class="count" aria-hidden="true"><Icon name="people" size={17} /> {count}</span>{/if}
  {/if}
  <p class:told={count > 0 && !elsewhere}>
    {elsewhere ? language.t.lobby.elsewhere : count > 0 ? t.areInside(names, count) : listed ? t.nobodyInside : ""}
  </p>
  {#if !elsewhere}<span class="mute"><JoinMutedButton /></span>{/if}
  <span class="unseen" tabindex="-1" data-before-join></span>
  <button
    type="button"
    class="button primary"
    data-testid="join-voice"
    title={shortcut.text}
    aria-keyshortcuts={shortcut.aria}
    aria-describedby={inCall ? hintId : undefined}
    disabled={joining || inCall || keys.isUnusable(name) || refusal !== undefined}
    onclick={() => (elsewhere ? rooms.takeOver(name) : rooms.joinFromList(name, room?.recorded === true))}
  >
    <span class="sign"><Icon name="speaker" size={19} /></span>
    {joining ? t.joining : elsewhere ? language.t.lobby.takeOver : t.joinVoice}
  </button>
</section>

<style>
  /* A card that floats below the top bar must not cover the join button. */
  :global(body:has([data-testid="inside-room"]) > [data-above-toasts]) {
    margin-top: 76px;
  }
  section {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 10px 16px;
    /* Match the composer's width. */
    margin: 0 max(14px, (100cqw - 830px) / 2) 8px;
    padding: 10px 10px 10px 20px;
    border-radius: 22px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  .recorded {
    margin: 0 max(14px, (100cqw - 830px) / 2) 6px;
  }
  .recorded.in-call {
    flex: none;
    padding: 0 20px;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .lit {
    background: radial-gradient(ellipse 70% 120% at 12% 100%, var(--lamp), transparent 80%), var(--surface);
  }
  ul {
    display: flex;
    gap: 8px;
  }
  li button {
    display: block;
    border-radius: 50%;
  }
  .count {
    display: none;
  }
  p {
    flex: 1 1 160px;
    min-width: 0;
    overflow-wrap: anywhere;
    line-height: 1.4;
  }
  .sign {
    display: flex;
  }
  /* In wide windows, the sidebar has this button. */
  .mute {
    display: none;
  }
  @media (max-width: 759.9px) {
    .mute {
      display: block;
      margin-right: -8px;
    }
  }
  .primary {
    min-height: 48px;
    padding: 0 22px;
    font-family: var(--display);
    font-size: 1.0625rem;
    font-weight: 700;
  }
  @container page (max-width: 520px) {
    section {
      flex-wrap: nowrap;
      margin: 0 12px 6px;
      padding: 8px 8px 8px 14px;
    }
    /* Show one row of avatars; the rest wrap out of view. */
    ul {
      flex: 1;
      flex-wrap: wrap;
      gap: 20px 8px;
      height: 46px;
      overflow: clip;
      overflow-clip-margin: 8px;
    }
    /* Expand for keyboard navigation. */
    ul:has(:focus-visible) {
      height: auto;
    }
    .count {
      display: flex;
      align-items: center;
      gap: 4px;
      margin: 0 -4px 0 -8px;
      font-size: 0.875rem;
      font-weight: 600;
      color: var(--ink-soft);
    }
    .told {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
    p {
      flex: 1;
    }
    .primary {
      flex: none;
      padding: 0 18px;
    }
  }
  @container page (max-width: 380px) {
    section {
      gap: 10px;
    }
    p {
      font-size: 0.875rem;
    }
    .mute {
      margin: 0 -6px;
    }
    .count {
      margin: 0;
    }
    .sign {
      display: none;
    }
  }
</style>
