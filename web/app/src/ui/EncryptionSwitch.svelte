<script lang="ts">
  import { canEncrypt } from "@hubbub/client";
  import { usePage } from "../state/context";

  /** Makes a new room end-to-end encrypted. */
  let { checked = $bindable(), disabled = false }: { checked: boolean; disabled?: boolean } = $props();
  const { language } = usePage();
  const t = $derived(language.t.encryption);
  const id = $props.id();
  const supported = canEncrypt();
</script>

{#if supported || checked}
  <div>
    <label class="check">
      <input
        type="checkbox"
        role="switch"
        data-testid="encrypt"
        aria-describedby={checked ? id : undefined}
        bind:checked
        {disabled}
      />
      {t.switch}
    </label>
    {#if checked}<p {id}>{t.switchHint} {t.temporary}</p>{/if}
  </div>
{/if}

<style>
  p {
    font-size: 0.875rem;
    line-height: 1.35;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
