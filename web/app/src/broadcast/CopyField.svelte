<script lang="ts">
  import { usePage } from "../state/context";
  import { copy } from "../ui/copy";
  import Icon from "../ui/Icon.svelte";

  /** A read-only value with a copy button. */
  let { label, value, testid }: { label: string; value: string; testid: string } = $props();
  const { language } = usePage();
  const id = $props.id();
  let copied = $state(false);

  async function copyValue() {
    copied = await copy(value);
    setTimeout(() => (copied = false), 2000);
  }
</script>

<div class="field">
  <label for={id}>{label}</label>
  <div class="row">
    <input {id} class="input" readonly {value} data-testid={testid} onfocus={(event) => event.currentTarget.select()} />
    <button
      type="button"
      class="icon-button"
      title={language.t.house.copy}
      aria-label={language.t.broadcast.copy(label)}
      onclick={copyValue}
    >
      <Icon name={copied ? "check" : "copy"} size={20} />
    </button>
    <span class="unseen" role="status">{copied ? language.t.house.copied : ""}</span>
  </div>
</div>

<style>
  .row {
    display: flex;
    align-items: center;
    gap: 6px;
  }
  input {
    flex: 1;
    min-width: 0;
    text-overflow: ellipsis;
  }
</style>
