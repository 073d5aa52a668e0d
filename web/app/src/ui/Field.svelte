<script lang="ts">
  import type { HTMLInputAttributes } from "svelte/elements";
  import { usePage } from "../state/context";
  import Icon from "./Icon.svelte";

  interface Props extends Omit<HTMLInputAttributes, "value" | "type"> {
    label: string;
    value: string;
    hint?: string | undefined;
    /** The validation error. */
    problem?: string | undefined;
    testid: string;
    /** Masks the value, with a button to reveal it. */
    password?: boolean;
  }
  let { label, value = $bindable(), hint, problem, testid, password = false, ...rest }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t.account.field);
  const id = $props.id();
  let shown = $state(false);
</script>

<div class="field">
  <label for={id}>{label}</label>
  <div class="box">
    <input
      {...rest}
      {id}
      class="input"
      class:password
      type={password && !shown ? "password" : "text"}
      data-testid={testid}
      aria-invalid={problem ? "true" : undefined}
      aria-describedby={problem || hint ? `${id}-hint` : undefined}
      bind:value
    />
    {#if password}
      <button
        type="button"
        class="icon-button"
        aria-pressed={shown}
        title={shown ? t.hide : t.show}
        aria-label={t.show}
        onclick={() => (shown = !shown)}
      >
        <Icon name={shown ? "eye-off" : "eye"} size={20} />
      </button>
    {/if}
  </div>
  {#if problem || hint}<p id="{id}-hint" class:problem>{problem || hint}</p>{/if}
</div>

<style>
  .box {
    position: relative;
  }
  .password {
    padding-right: 52px;
  }
  button {
    position: absolute;
    inset: 4px 4px auto auto;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  .problem {
    font-weight: 600;
    color: var(--alarm);
  }
  input[aria-invalid] {
    border-color: var(--alarm);
  }
</style>
