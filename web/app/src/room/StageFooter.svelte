<script lang="ts">
  import { useRoomPart } from "../state/context";
  import PersonName from "../ui/PersonName.svelte";
  import HandQueue from "./HandQueue.svelte";

  /** The line below the stage: raised hands, and sounds from users who have no tile to show them. */
  const layout = $derived.by(useRoomPart("layout"));
  const soundboard = $derived.by(useRoomPart("soundboard"));
  const announcer = $derived.by(useRoomPart("announcer"));
  const players = $derived(
    [...(soundboard?.played ?? [])]
      .filter(([user]) => layout.active && !layout.stage.some((person) => person.user === user))
      .slice(0, 3),
  );
</script>

<div class="line">
  <div class="hands">
    {#if !layout.active}<HandQueue />{/if}
  </div>
  <p class="sounds" aria-hidden="true">
    {#each players as [user, { name, emoji }] (user)}<span class="sound" data-testid="sound-played">
        {emoji}
        <PersonName person={{ id: user, name }} />
      </span>{/each}
  </p>
</div>
<p class="unseen" aria-live="polite" data-testid="announcer">{announcer.text}</p>

<style>
  /* Center the sounds regardless of the side content. */
  .line {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto minmax(0, 1fr);
    align-items: center;
    gap: 10px;
    height: 34px;
    padding: 0 16px;
  }
  .hands {
    display: flex;
    min-width: 0;
    /* Toasts take the rest. */
    max-width: calc(40cqw - 16px);
  }
  @container page (max-width: 640px) {
    .line {
      grid-template-columns: fit-content(40%) minmax(0, 1fr);
    }
    .hands:empty {
      display: none;
    }
    .hands:empty + .sounds {
      grid-column: 1 / 3;
    }
  }
  .sounds {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 8px;
    min-width: 0;
    overflow: hidden;
    font-size: 0.9375rem;
    font-weight: 600;
    white-space: nowrap;
  }
  /* On landscape phones, only the hand queue remains, over the stage's corner. */
  @media (max-height: 480px) {
    .sounds {
      display: none;
    }
    .line {
      position: absolute;
      z-index: 1;
      bottom: 72px;
      left: 0;
      max-width: 260px;
      grid-template-columns: auto auto;
    }
  }
  .sound {
    display: inline-flex;
    align-items: center;
    gap: 7px;
    min-width: 0;
    max-width: 220px;
    padding: 3px 13px 3px 8px;
    border-radius: 999px;
    overflow: hidden;
    text-overflow: ellipsis;
    background: var(--ember-wash);
  }
</style>
