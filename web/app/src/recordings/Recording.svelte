<script lang="ts">
  import type { ConversationTimeline, PostFile, RecordedTalk } from "@hubbub/client";
  import { untrack } from "svelte";
  import type { ChatFiles } from "../state/room/chat-files.svelte";
  import { usePage, usePeople } from "../state/context";
  import { duration } from "../text/duration";
  import Icon from "../ui/Icon.svelte";
  import { usePlayback } from "./playback.svelte";
  import { MultitrackPlayer } from "./multitrack-player.svelte";
  import { isScreenTrack } from "./track-name";

  interface Props {
    file: PostFile;
    about: RecordedTalk;
    files: ChatFiles;
    /** Identifies the recording's message. */
    timeline: ConversationTimeline | undefined;
    seq: number | undefined;
  }

  /** A room recording, with a timeline of speech for each speaker. */
  let { file, about, files, timeline, seq }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const playback = usePlayback();
  const t = $derived(language.t.recording);

  let talk = $state.raw<MultitrackPlayer>();
  const id = $derived(file.id);
  let failed = $state(false);
  const allowed = $derived(files.url(file) !== "");
  const names = $derived(
    about.speakers.map((one) => (isScreenTrack(one) ? t.screen(people.label(one.user)) : people.label(one.user))),
  );
  const clock = (seconds: number) => duration(seconds * 1000);
  const part = $derived(talk ? talk.time / Math.max(0.001, talk.length) : 0);

  async function load() {
    failed = false;
    talk = playback.find(id);
    if (talk) return;
    await files.recordingTracks(file).then(
      ({ turns, urls }) => {
        talk = new MultitrackPlayer(
          about.duration,
          turns,
          urls.map((url, i) => ({ url, size: about.speakers[i]!.sound.size })),
        );
      },
      () => (failed = true),
    );
  }
  $effect(() => {
    if (allowed && id) untrack(() => void load());
  });
  $effect(() => {
    const shown = id;
    untrack(() => playback.shown.add(shown));
    return () => playback.shown.delete(shown);
  });

  let reading = $state(false);
  $effect(() => {
    if (playback.found?.id !== id || !talk) return;
    const { start } = playback.found;
    playback.found = undefined;
    reading = true;
    untrack(() => talk?.seek(start / 1000));
  });
  function playFrom(seconds: number) {
    talk?.seek(seconds);
    if (!talk?.playing) toggle();
  }

  function toggle() {
    files.player.pause();
    if (talk?.playing) talk.pause();
    else if (talk) playback.play({ id, timeline, seq, talk });
  }
  function onkeydown(event: KeyboardEvent) {
    // Step by five seconds regardless of the duration.
    const step = { ArrowLeft: -5, ArrowDown: -5, ArrowRight: 5, ArrowUp: 5 }[event.key];
    if (step === undefined || !talk) return;
    event.preventDefault();
    event.stopPropagation();
    talk.seek(talk.time + step);
  }
</script>

<section class="recording" aria-label={language.t.files.recorded(duration(about.duration))} data-testid="recorded">
  <header>
    <Icon name="record" size={18} />
    <strong>{t.title}</strong>
    <span class="time" data-testid="recorded-time">
      {talk && (talk.playing || talk.time > 0) ? `${clock(talk.time)} / ` : ""}{duration(about.duration)}
    </span>
    <a
      class="icon-button"
      href={files.mixUrl(file) || undefined}
      download
      data-testid="download-recording"
      title={t.download}
      aria-label={t.download}
    >
      <Icon name="download" size={20} />
    </a>
  </header>
  {#if about.speakers.length === 0}<p>{t.nobody}</p>
  {:else}
    <ul>
      {#each about.speakers as speaker, i (i)}
        <li class:unheard={talk?.solo !== undefined && talk.solo !== i} style:--hue={people.hue(speaker.user.id)}>
          <button
            type="button"
            class="name cut"
            aria-pressed={talk?.solo === i}
            title={talk?.solo === i ? t.everyone : t.only(names[i]!)}
            aria-label={t.only(names[i]!)}
            data-testid="only"
            disabled={!talk}
            onclick={() => talk?.toggleSolo(i)}
          >
            {names[i]}
          </button>
          <svg viewBox="0 0 {about.duration} 10" preserveAspectRatio="none" aria-hidden="true">
            {#each talk?.turns[i] ?? [] as [from, to] (from)}<rect
                x={from}
                width={Math.max(to - from, about.duration / 300)}
                height="10"
              />{/each}
          </svg>
          <a
            href={files.speakerUrl(file, i) || undefined}
            download
            title={t.downloadOf(names[i]!)}
            aria-label={t.downloadOf(names[i]!)}
            data-testid="download-speaker"
          >
            <Icon name="download" size={16} />
          </a>
        </li>
      {/each}
      <li class="over">
        <span class="head" style:left="{part * 100}%"></span>
        <input
          type="range"
          min="0"
          max="1000"
          step="any"
          value={part * 1000}
          disabled={!talk}
          aria-label={language.t.files.seek}
          aria-valuetext={language.t.files.heard(clock(talk?.time ?? 0), duration(about.duration))}
          data-testid="seek-recording"
          oninput={(event) => talk?.seek((Number(event.currentTarget.value) / 1000) * talk.length)}
          {onkeydown}
        />
      </li>
    </ul>
    <div class="controls">
      <button
        type="button"
        class="play"
        data-testid="play-recording"
        data-playing={talk?.playing ?? false}
        disabled={!talk}
        title={talk?.playing ? language.t.files.pause : language.t.files.play}
        aria-label={talk?.playing ? language.t.files.pause : language.t.files.play}
        onclick={toggle}
      >
        <Icon name={talk?.playing ? "pause" : "play"} size={20} />
      </button>
      <button
        type="button"
        class="pill"
        data-testid="recording-rate"
        disabled={!talk}
        aria-label={language.t.files.rate(talk?.rate ?? 1)}
        title={language.t.files.rate(talk?.rate ?? 1)}
        onclick={() => talk?.changeRate()}
      >
        {talk?.rate ?? 1}×
      </button>
      <button
        type="button"
        class="pill"
        class:chosen={talk?.skipSilence}
        data-testid="skip-silence"
        aria-pressed={talk?.skipSilence ?? true}
        disabled={!talk}
        onclick={() => talk && (talk.skipSilence = !talk.skipSilence)}
      >
        {t.skip}
      </button>
      {#if about.transcript === "ready" || about.transcript === "failed"}
        <button
          type="button"
          class="pill"
          class:chosen={reading}
          data-testid="show-transcript"
          aria-expanded={reading}
          onclick={() => (reading = !reading)}
        >
          {language.t.captions.transcript.title}
        </button>
      {/if}
      {#if talk?.playing}<span class="now cut">
          {talk.speaking.length > 0 ? t.speaking(language.list(talk.speaking.map((i) => names[i]!))) : "\u00a0"}
        </span>{/if}
    </div>
    {#if about.transcript && about.transcript !== "ready"}<p data-testid="transcript-state">
        {language.t.captions.transcript[about.transcript]}
      </p>{/if}
    {#if reading}
      {#await import("./Transcript.svelte") then { default: Transcript }}
        <Transcript {file} {about} {files} time={talk?.time ?? 0} onseek={playFrom} />
      {:catch}
        <p role="alert">{language.t.captions.transcript.loadFailed}</p>
      {/await}
    {/if}
    <p>
      <a
        class="tracks"
        href={files.url(file, "download") || undefined}
        download={file.name}
        title={t.downloadAll}
        data-testid="download-tracks"
      >
        {t.tracks}
      </a>
    </p>
    {#if failed}<p role="alert">
        {t.failed} <button type="button" class="again" onclick={load}>{language.t.app.retry}</button>
      </p>
    {:else if talk?.broken}<p role="alert">{t.unplayable}</p>{/if}
  {/if}
  {#if t.end[about.end]}<p>{t.end[about.end]}</p>{/if}
</section>

<style>
  .recording {
    container: recording / inline-size;
    display: grid;
    gap: 8px;
    width: 480px;
    max-width: 100%;
    padding: 8px 12px 12px;
    border-radius: 18px;
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--line);
    line-height: 1.35;
  }
  header {
    display: flex;
    align-items: center;
    gap: 0 8px;
    color: var(--ink);
  }
  header > :global(svg) {
    flex: none;
    color: var(--alarm);
  }
  header a {
    margin-left: auto;
  }
  .time,
  .now,
  p {
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  .time {
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  ul {
    --names: 104px;
    --link: 32px;
    position: relative;
    display: grid;
    gap: 2px;
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: var(--names) minmax(0, 1fr) var(--link);
    align-items: center;
    min-height: 32px;
  }
  .unheard {
    opacity: 0.4;
  }
  .name {
    min-height: 32px;
    padding-right: 8px;
    font-size: 0.875rem;
    font-weight: 600;
    text-align: left;
  }
  .name:hover:enabled {
    color: var(--ember);
  }
  .name[aria-pressed="true"] {
    text-decoration: underline;
  }
  svg {
    width: 100%;
    height: 12px;
    border-radius: 4px;
    background: color-mix(in srgb, var(--ink) 7%, transparent);
  }
  rect {
    fill: oklch(var(--swatch-l) 0.13 var(--hue));
  }
  li a {
    display: grid;
    place-items: center;
    height: 32px;
    color: var(--ink-soft);
  }
  li a:hover {
    color: var(--ember);
  }
  .over {
    position: absolute;
    inset: 0 var(--link) 0 var(--names);
    display: block;
    min-height: 0;
  }
  .head {
    position: absolute;
    top: 4px;
    bottom: 4px;
    width: 2px;
    margin-left: -1px;
    border-radius: 2px;
    background: var(--ink);
    pointer-events: none;
  }
  input {
    width: 100%;
    height: 100%;
    margin: 0;
    opacity: 0;
    cursor: pointer;
    touch-action: pan-y;
  }
  .over:has(:focus-visible) {
    outline: 3px solid var(--ember);
    outline-offset: 2px;
    border-radius: 8px;
  }
  .controls {
    display: flex;
    align-items: center;
    gap: 8px;
    min-width: 0;
  }
  .play {
    display: grid;
    flex: none;
    place-items: center;
    width: 40px;
    height: 40px;
    border-radius: 999px;
    background: var(--ember);
    color: var(--ember-ink);
  }
  .pill {
    flex: none;
    min-width: 46px;
    height: 32px;
    padding: 0 12px;
    border-radius: 999px;
    background: color-mix(in srgb, var(--ink) 9%, transparent);
    font-size: 0.8125rem;
    font-weight: 700;
  }
  .chosen {
    background: var(--ember-wash);
    color: var(--ink);
  }
  button:disabled {
    opacity: 0.5;
  }
  .again {
    font-weight: 700;
    color: var(--ember);
  }
  /* In a narrow chat each timeline takes the whole width, below its name. */
  @container recording (max-width: 360px) {
    header {
      display: grid;
      grid-template-columns: auto minmax(0, 1fr) auto;
    }
    header > :global(svg),
    header a {
      grid-row: 1 / 3;
    }
    header a {
      grid-column: 3;
    }
    .time {
      grid-area: 2 / 2;
    }
    li {
      grid-template-columns: minmax(0, 1fr) var(--link);
      padding-bottom: 8px;
    }
    li > svg {
      grid-area: 2 / 1 / auto / -1;
    }
    .name,
    li a {
      z-index: 1;
    }
    .name {
      justify-self: start;
      max-width: 100%;
    }
    .over {
      inset: 0;
      padding: 0;
    }
    .head {
      top: 28px;
    }
    .controls {
      flex-wrap: wrap;
      row-gap: 4px;
    }
    .now {
      flex-basis: 100%;
    }
  }
  .tracks {
    display: inline-block;
    padding: 3px 0;
    color: inherit;
  }
</style>
