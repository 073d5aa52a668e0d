<script lang="ts">
  import { usePage } from "../state/context";

  /** Shown while the open camera can blur its background. */
  const { camera, language, preferences } = usePage();
</script>

{#if camera.canBlur}
  <label class="check">
    <input type="checkbox" data-testid="blur" bind:checked={preferences.blur} />
    {language.t.input.blur}
  </label>
{/if}
