<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { tick, type Snippet } from "svelte";
  import { flip } from "svelte/animate";
  import { prefersReducedMotion } from "svelte/motion";
  import { scale } from "svelte/transition";
  import { usePage, useRoomPart } from "../state/context";
  import { openInvite } from "../state/app/global-dialogs.svelte";
  import { onEscape } from "../ui/escape";
  import Icon from "../ui/Icon.svelte";
  import { filmstripOrder, reuseIfEqual } from "../state/room/seating";
  import { gaps, largeTile, layoutFor, portraitAspect, visibleCount, splitFor } from "./layout";
  import PersonMenu from "./PersonMenu.svelte";
  import SharedScreen from "./SharedScreen.svelte";
  import Tile from "./Tile.svelte";

  interface Props {
    /** The participants to show, a subset in large rooms. */
    people: readonly Participant[];
    /** Overlays each tile's top right corner. */
    tool?: Snippet<[Participant]> | undefined;
  }
  let { people, tool }: Props = $props();
  const { language } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const { recentSpeakers } = $derived.by(useRoomPart("layout"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const video = $derived.by(useRoomPart("video"));
  const t = $derived(language.t.room);

  let scene: HTMLElement;
  let width = $state(0);
  let height = $state(0);
  let stageWidth = $state(0);
  let stageHeight = $state(0);
  const alone = $derived(roster.people.length === 1);
  const offersInvite = $derived(alone && !roomInfo.inCall);
  /** The height of the invitation below a lone tile, with the space around it. */
  const aloneHeight = $derived(width < 400 ? 210 : 150);
  const { presenter } = $derived(video);

  /** The pinned participant's id. A pin takes precedence over a screen share. */
  let pinnedId = $state("");
  const pinned = $derived(alone ? undefined : roster.person(pinnedId));
  // A new screen share clears the pin.
  const presenting = $derived(presenter?.id);
  $effect(() => {
    if (presenting) pinnedId = "";
  });
  const others = $derived(pinned ? people.filter(({ id }) => id !== pinned.id) : people);

  const hasCameras = $derived(others.some((person) => video.isShown(person, "camera")));
  const layout = $derived(
    layoutFor(others.length, width, offersInvite ? height - aloneHeight : height, hasCameras ? "videos" : "portraits"),
  );

  /** The previous tile order, kept stable when tiles overflow or someone presents. */
  let seats: readonly string[] = [];
  let before: readonly Participant[] = [];
  const shown = $derived.by(() => {
    const seen = visibleCount(layout, width, height);
    if (!presenter && seen >= others.length) return others;
    const byId = new Map(others.map((person) => [person.id, person]));
    seats = filmstripOrder(others, seats, recentSpeakers, presenter?.id, seen);
    return (before = reuseIfEqual(
      seats.map((id) => byId.get(id)!),
      before,
    ));
  });

  let screenAspect = $state(16 / 9);
  let pinnedAspect = $state(16 / 9);
  const pinnedCamera = $derived(pinned && video.isShown(pinned, "camera"));
  const largeAspect = $derived(!pinned ? screenAspect : pinnedCamera ? pinnedAspect : portraitAspect);
  const split = $derived(pinned || presenter ? splitFor(largeAspect, stageWidth, stageHeight) : undefined);
  let largeWidth = $state(0);
  let largeHeight = $state(0);
  const motion = $derived(prefersReducedMotion.current ? 0 : 260);

  let opened = $state<{ id: string; anchor: HTMLElement } | null>(null);
  const person = $derived(opened && roster.person(opened.id));

  function onopen(person: Participant, anchor: HTMLElement) {
    opened = { id: person.id, anchor };
  }
  async function enlarge({ id }: Participant) {
    opened = null;
    pinnedId = pinnedId === id ? "" : id;
    // The tile was remounted, so restore its focus.
    await tick();
    scene
      .querySelector<HTMLElement>(`[data-participant-id="${CSS.escape(id)}"] > button`)
      ?.focus({ preventScroll: true });
  }
  const onenlarge = $derived(alone ? undefined : enlarge);

  $effect(() => {
    if (pinned) return onEscape(() => (pinnedId = ""));
  });
</script>

<div
  bind:this={scene}
  class="scene"
  class:beside={split?.beside}
  class:above={split && !split.beside}
  style:--screen="{split?.screen ?? 0}px"
  bind:clientWidth={stageWidth}
  bind:clientHeight={stageHeight}
>
  {#if pinned}
    <div
      class="large"
      data-testid="enlarged"
      bind:clientWidth={largeWidth}
      bind:clientHeight={largeHeight}
      style:--tile="{largeTile(largeAspect, largeWidth, largeHeight)}px"
    >
      {#key pinned.id}
        <Tile
          person={pinned}
          density="roomy"
          aspect={pinnedCamera ? pinnedAspect : undefined}
          large
          open={opened?.id === pinned.id}
          {onopen}
          {onenlarge}
          onaspect={(now) => (pinnedAspect = now)}
        />
      {/key}
    </div>
  {:else if presenter}
    <SharedScreen {presenter} onaspect={(now) => (screenAspect = now)} />
  {/if}
  <section class="stage" aria-label={t.peopleList}>
    <div class="size" bind:clientWidth={width} bind:clientHeight={height}>
      {#if width > 0}
        <ul
          data-testid="people"
          aria-label={t.peopleList}
          style:--tile="{layout.tile}px"
          style:--columns={layout.columns}
          style:--gap="{gaps(width).column}px"
          style:--row-gap="{gaps(width).row}px"
        >
          {#each shown as person (person.id)}
            <li
              animate:flip={{ duration: motion }}
              in:scale={{ duration: motion, start: 0.7 }}
              out:scale={{ duration: motion * 0.7, start: 0.8 }}
            >
              <Tile
                {person}
                density={layout.density}
                aspect={hasCameras ? layout.aspect : undefined}
                open={opened?.id === person.id}
                {onopen}
                {onenlarge}
              />
              {@render tool?.(person)}
            </li>
          {/each}
        </ul>
      {/if}
      {#if offersInvite}
        <div class="alone">
          <h2>{t.aloneTitle}</h2>
          <p>{permissions.mayInvite ? t.alone : t.aloneWithAccess}</p>
          <button
            type="button"
            class="button primary"
            aria-haspopup="dialog"
            onclick={(event) => openInvite(roomInfo.name, event.currentTarget)}
          >
            <Icon name="invite" size={18} />
            {t.invite}
          </button>
        </div>
      {/if}
    </div>
  </section>
</div>

{#if opened && person}
  <PersonMenu
    {person}
    anchor={opened.anchor}
    large={pinned?.id === person.id}
    {onenlarge}
    onclose={() => (opened = null)}
  />
{/if}

<style>
  .scene {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .beside {
    grid-template-columns: var(--screen) minmax(0, 1fr);
  }
  .above {
    grid-template-rows: var(--screen) minmax(0, 1fr);
  }
  .beside .stage {
    padding: 12px 10px 8px 4px;
  }
  .above .stage {
    padding-top: 10px;
    padding-bottom: 4px;
  }
  .large {
    isolation: isolate;
    display: grid;
    place-content: center;
    min-width: 0;
    min-height: 0;
    margin: 12px 12px 10px 24px;
  }
  .stage {
    position: relative;
    min-height: 0;
    padding: 18px 28px 16px;
    overflow: hidden auto;
    overscroll-behavior: contain;
    /* Fade out at the scroll edges. */
    mask-image: linear-gradient(transparent, #000 16px calc(100% - 16px), transparent);
  }
  .size {
    display: flex;
    min-height: 100%;
    flex-direction: column;
    align-items: center;
    justify-content: safe center;
    gap: 26px;
    height: 100%;
  }
  ul {
    /* Keep glows beneath all tiles, including adjacent ones. */
    isolation: isolate;
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: var(--row-gap) var(--gap);
    max-width: calc(var(--columns) * var(--tile) + (var(--columns) - 1) * var(--gap) + 1px);
  }
  li {
    position: relative;
  }
  @container page (max-width: 520px) {
    .stage {
      padding: 16px 20px;
    }
    .large {
      margin: 12px 16px 0;
    }
  }
  .alone {
    display: grid;
    justify-items: center;
    gap: 8px;
    padding: 0 20px;
    text-align: center;
  }
  .alone h2 {
    font-size: 1.375rem;
  }
  .alone p {
    margin-bottom: 8px;
    color: var(--ink-soft);
  }
</style>
