<script lang="ts">
  import { usePage } from "../state/context";
  import { defaultRoom } from "../text/room-name";

  /** Explains that the default room cannot be encrypted. Only the user's choice drops the key that they came with. */
  let { ondropped }: { ondropped?: () => void } = $props();
  const { keys, language, titles } = usePage();
  const t = $derived(language.t.encryption.defaultRoom);

  function drop() {
    keys.forget(defaultRoom);
    history.replaceState(null, "", location.pathname + location.search);
    ondropped?.();
  }
</script>

<section role="status" data-testid="default-room-key">
  <h2>{t.title}</h2>
  <p>{t.text(titles.of(defaultRoom))}</p>
  <button type="button" class="button" data-testid="drop-key" onclick={drop}>{t.drop}</button>
</section>

<style>
  section {
    display: grid;
    gap: 4px;
    justify-items: start;
    padding: 14px 18px;
    border-radius: 18px;
    background: var(--ember-wash);
    line-height: 1.4;
  }
  h2 {
    font-size: 1.125rem;
  }
  .button {
    margin-top: 6px;
  }
</style>
