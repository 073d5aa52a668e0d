<script lang="ts">
  import { untrack } from "svelte";
  import { useCalls, useConnection, usePage } from "../state/context";
  import { duration } from "../text/duration";
  import Icon from "../ui/Icon.svelte";
  import { usePlayback } from "./playback.svelte";

  /** Controls a playing recording whose message is off the page, and stops it when required. */
  const { language } = usePage();
  const calls = useCalls();
  const connection = useConnection();
  const playback = usePlayback();
  const t = $derived(language.t);
  const talk = $derived(
    playback.current && !playback.shown.has(playback.current.id) ? playback.current.talk : undefined,
  );

  $effect(() => {
    if (calls.busy || calls.incoming.length > 0) untrack(() => playback.stop());
  });
  // Playback does not outlive the user's connection, the post or the conversation.
  $effect(() => {
    void connection.client;
    return () => playback.forget();
  });
  $effect(() => {
    const { current } = playback;
    const conversations = connection.client?.conversations;
    if (!current?.timeline || !conversations) return;
    const { id, timeline, seq } = current;
    const listed = conversations.get(timeline.id) !== undefined;
    const check = () => {
      if (
        timeline.posts.some((post) => post.seq === seq && post.deleted) ||
        (listed && !conversations.get(timeline.id))
      )
        playback.forget((played) => played.id === id);
    };
    const stops = [timeline.on("posts", check), conversations.on("list", check)];
    return () => stops.forEach((stop) => stop());
  });
</script>

{#if talk && talk.time < talk.length}
  {@const label = talk.playing ? t.files.pause : t.files.play}
  <section aria-label={t.recording.player} data-testid="recording-player">
    <button
      type="button"
      class="play"
      data-testid="recording-player-toggle"
      data-playing={talk.playing}
      title={label}
      aria-label={label}
      onclick={() => (talk.playing ? talk.pause() : talk.play())}
    >
      <Icon name={talk.playing ? "pause" : "play"} size={18} />
    </button>
    <span class="words">
      <strong>{t.recording.title}</strong>
      {#if talk.broken}<span role="alert">{t.recording.failed}</span>
      {:else}<span>{duration(talk.time * 1000)} / {duration(talk.length * 1000)}</span>{/if}
    </span>
    <button
      type="button"
      class="icon-button"
      data-testid="recording-player-close"
      title={t.app.close}
      aria-label={t.app.close}
      onclick={() => playback.stop()}
    >
      <Icon name="close" size={18} />
    </button>
  </section>
{/if}

<style>
  /* Above the composer and the controls. At the top it would cover "Join voice" and the recording notice. */
  section {
    position: fixed;
    bottom: calc(148px + env(safe-area-inset-bottom));
    right: max(12px, env(safe-area-inset-right));
    z-index: 8;
    display: flex;
    align-items: center;
    gap: 10px;
    max-width: calc(100vw - 24px);
    padding: 4px 4px 4px 8px;
    border-radius: 26px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow);
  }
  .play {
    display: grid;
    flex: none;
    place-items: center;
    width: 36px;
    height: 36px;
    border-radius: 999px;
    background: var(--ember);
    color: var(--ember-ink);
  }
  .words {
    display: grid;
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
    line-height: 1.3;
  }
  .words span {
    color: var(--ink-soft);
  }
</style>
