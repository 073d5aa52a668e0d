<script lang="ts" generics="T extends string">
  interface Props {
    legend: string;
    choices: { value: T; label: string; hint: string }[];
    value: T;
    testid: string;
    disabled?: boolean;
  }
  /** A radio group with a description per option. */
  let { legend, choices, value = $bindable(), testid, disabled = false }: Props = $props();
  const name = $props.id();
</script>

<fieldset class="lines" {disabled}>
  <legend class="label">{legend}</legend>
  {#each choices as choice (choice.value)}
    <label>
      <input
        type="radio"
        {name}
        value={choice.value}
        bind:group={value}
        data-testid="{testid}-{choice.value}"
        aria-describedby="{name}-{choice.value}"
      />
      <span class="words">
        <strong>{choice.label}</strong>
        <span id="{name}-{choice.value}">{choice.hint}</span>
      </span>
    </label>
  {/each}
</fieldset>

<style>
  label {
    padding: 11px 14px;
  }
  fieldset:disabled label {
    cursor: default;
  }
  input {
    margin-top: 2px;
  }
  .words {
    display: grid;
    line-height: 1.35;
  }
  .words span {
    font-size: 0.875rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  label:has(:checked) span span {
    color: color-mix(in oklab, var(--ink), var(--ink-soft) 60%);
  }
  strong {
    font-weight: 600;
  }
</style>
