<script lang="ts">
  import { useHome, useNavigation, usePage, useRooms } from "../state/context";
  import { describeEnd } from "../state/room/describe-end";
  import Icon from "../ui/Icon.svelte";

  /** Takes the voice bar's place after the user has entered voice in another tab or on another device. */
  const page = usePage();
  const home = useHome();
  const navigation = useNavigation();
  const rooms = useRooms();
  const t = $derived(page.language.t);
</script>

{#if home.replaced}
  {@const end = home.replaced}
  <section data-testid="voice-elsewhere">
    <p role="alert">{describeEnd(page, end)}</p>
    <button type="button" class="button" disabled={rooms.joining} onclick={() => rooms.rejoin(end.room)}>
      {end.to === undefined ? t.ended.useHere : t.ended.rejoin}
    </button>
    <button type="button" class="icon-button" aria-label={t.app.close} onclick={() => navigation.go({ kind: "lobby" })}>
      <Icon name="close" size={20} />
    </button>
  </section>
{/if}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    gap: 6px;
    padding: 10px 6px 8px 12px;
    border-radius: 18px;
    background: var(--ember-wash);
  }
  p {
    grid-column: 1 / -1;
    font-size: 0.875rem;
    line-height: 1.35;
    overflow-wrap: anywhere;
  }
  .button {
    min-height: 40px;
  }
</style>
