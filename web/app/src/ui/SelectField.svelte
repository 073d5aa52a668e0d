<script lang="ts" generics="T extends string | number">
  interface Props {
    label: string;
    choices: readonly { value: T; label: string }[];
    value: T;
    hint?: string | undefined;
    testid: string;
    disabled?: boolean;
  }
  /** A labeled drop-down list. */
  let { label, choices, value = $bindable(), hint, testid, disabled = false }: Props = $props();
  const id = $props.id();
</script>

<div class="field">
  <label for={id}>{label}</label>
  <select {id} class="input" data-testid={testid} aria-describedby={hint && `${id}-hint`} {disabled} bind:value>
    {#each choices as choice (choice.value)}<option value={choice.value}>{choice.label}</option>{/each}
  </select>
  {#if hint}<p id="{id}-hint">{hint}</p>{/if}
</div>

<style>
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
