<script lang="ts">
  import { usePage, useRooms } from "../state/context";

  /** Shown when another tab is in the selected room. */
  let { room }: { room: string } = $props();
  const { language } = usePage();
  const rooms = useRooms();
  const t = $derived(language.t.lobby);
</script>

<section role="status" data-testid="elsewhere">
  <p>{t.elsewhere}</p>
  <button
    type="button"
    class="button"
    data-testid="take-over"
    onclick={() => rooms.takeOver(room)}
    disabled={rooms.joining}
  >
    {t.takeOver}
  </button>
</section>

<style>
  section {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 8px 14px;
    padding: 10px 10px 10px 18px;
    border-radius: 18px;
    background: var(--ember-wash);
  }
  p {
    flex: 1 1 180px;
    font-weight: 600;
    line-height: 1.35;
  }
</style>
