<script lang="ts">
  import { openSettings } from "../state/app/global-dialogs.svelte";
  import { usePage, usePeople, useRoomPart } from "../state/context";
  import { selfCaptioningOf } from "../state/room/attributes";
  import type { RoomCaptions } from "../state/room/captions.svelte";
  import Icon from "../ui/Icon.svelte";
  import { LogFollower } from "./log-follower";
  import OwnCaptions from "./OwnCaptions.svelte";
  import PendingCaptions from "./PendingCaptions.svelte";
  import { captionWords } from "./words";

  interface Props {
    captions: RoomCaptions;
    speaks: boolean;
    /** Whether it links to the settings, which an element in full screen would hide. */
    configurable?: boolean;
  }
  /** The live captions below the stage. Loaded on demand. */
  let { captions, speaks, configurable = true }: Props = $props();
  const { language } = usePage();
  const users = usePeople();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const t = $derived(language.t.captions);
  const words = $derived(captionWords(language.locale));
  const maxNotices = 3;
  const { peers, reader } = $derived(captions);
  /** Why others in a call have no captions. */
  const peerNotice = $derived.by(() => {
    if (!captions.fromDevices) return "";
    const sentences = peers.flatMap((peer) => {
      const state = selfCaptioningOf(peer);
      return state === "on" ? [] : [words.call[state](users.label(peer))];
    });
    return sentences.slice(0, maxNotices).join(" ");
  });
  let log = $state<HTMLElement>();
  let follower: LogFollower | undefined;
  $effect(() => {
    if (!log) return;
    const current = (follower = new LogFollower(log));
    return () => current.close();
  });
  $effect(() => {
    if (captions.entries.length > 0) follower?.update();
  });
</script>

<section aria-label={t.title} data-testid="captions">
  {#if captions.enabled}
    <!-- A scrollable region must be keyboard focusable. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="log" role="log" tabindex="0" aria-label={t.title} bind:this={log}>
      {#each captions.entries as entry (entry.id)}
        {#if "missing" in entry}
          <p data-testid="caption-gap" data-speaker={entry.user?.name} data-cause={entry.missing}>
            {#if entry.user}<bdi class="name" style:--hue={users.hue(entry.user.id)}>
                {users.label(entry.user)}
              </bdi>{/if}
            <!-- A newer server may have other causes. -->
            <i>[{words.missing[entry.missing] ?? words.missing.not_captioned}]</i>
            {#if entry.count > 1}<small aria-hidden="true">×{entry.count}</small>{/if}
          </p>
        {:else}
          {@const { user, by, text, final, language: lang } = entry}
          {@const sender = by && by.id !== user.id ? by : undefined}
          <!-- Screen readers get each utterance once. -->
          <p data-testid="caption" data-speaker={user.name} class:partial={!final} aria-hidden={!final}>
            <bdi class="name" class:relayed={sender} style:--hue={users.hue(user.id)}>
              {sender ? t.by(users.label(user), users.label(sender)) : users.label(user)}
            </bdi>
            <bdi {lang}>{text}</bdi>
          </p>
        {/if}
      {:else}
        <p class="empty">{roomInfo.inCall ? words.call.waiting : captions.fromDevices ? t.fromDevices : t.waiting}</p>
      {/each}
    </div>
    <div class="foot">
      <PendingCaptions pending={captions.pending} />
      {#if configurable}<button
          type="button"
          class="icon-button"
          data-testid="caption-settings"
          title={words.settings.open}
          aria-label={words.settings.open}
          onclick={() => openSettings("captions")}
        >
          <Icon name="gear" size={18} />
        </button>{/if}
    </div>
    <p class="problem" role="status" data-testid="caption-problem">{captions.notice || peerNotice}</p>
  {/if}
  {#if speaks && captions.offersDevice}<OwnCaptions {captions} peer={reader && users.label(reader)} />{/if}
</section>

<style>
  section {
    width: min(760px, 100%);
    border-radius: var(--radius);
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  /* A fixed height, so that the stage does not move with each line. */
  .log {
    height: 6.1em;
    padding: 0.5em 14px 0;
    overflow-y: auto;
    border-radius: inherit;
    font-size: 1.0625rem;
    line-height: 1.4;
    overflow-wrap: anywhere;
  }
  .name {
    display: inline-block;
    max-width: min(16em, 55%);
    overflow: hidden;
    vertical-align: bottom;
    text-overflow: ellipsis;
    white-space: nowrap;
    margin-right: 0.25em;
    font-weight: 700;
    color: color-mix(in oklab, oklch(var(--swatch-l) 0.13 var(--hue)), var(--ink) 45%);
  }
  /* Who sent another's caption must stay in view. */
  .name.relayed {
    display: inline;
    white-space: normal;
  }
  /* A row of its own, so that a coming caption moves no text. */
  .foot {
    display: flex;
    align-items: center;
    min-height: 26px;
    padding: 0 4px 2px 14px;
  }
  .foot button {
    flex: none;
    width: 32px;
    height: 32px;
  }
  i,
  small,
  .partial,
  .empty {
    color: var(--ink-soft);
  }
  .empty {
    font-size: 0.9375rem;
  }
  .problem {
    font-size: 0.875rem;
    font-weight: 600;
    color: var(--alarm);
  }
  .problem:not(:empty) {
    padding: 0 14px 8px;
  }
  @media (max-height: 480px) {
    section {
      width: 100%;
    }
    .log {
      height: 3.4em;
      padding-block: 0.3em;
      font-size: 0.9375rem;
    }
    .foot button {
      height: 24px;
    }
  }
</style>
