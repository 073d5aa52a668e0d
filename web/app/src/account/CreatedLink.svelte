<script lang="ts">
  import { usePage } from "../state/context";
  import { copy } from "../ui/copy";
  import Icon from "../ui/Icon.svelte";

  /** A newly created link or token, shown once for copying. */
  let { address, text }: { address: string; text: string } = $props();
  const { language } = usePage();
  const t = $derived(language.t.house);
  const id = $props.id();
  let copied = $state(false);

  async function copyLink() {
    copied = await copy(address);
    setTimeout(() => (copied = false), 2000);
  }
</script>

<div class="made" role="group" aria-labelledby={id} data-testid="made-link">
  <p {id} role="status">{text}</p>
  <div>
    <input
      class="input"
      readonly
      value={address}
      aria-labelledby={id}
      onfocus={(event) => event.currentTarget.select()}
    />
    <button type="button" class="button primary" data-testid="copy-made-link" onclick={copyLink}>
      <Icon name={copied ? "check" : "copy"} size={18} />
      {copied ? t.copied : t.copy}
    </button>
  </div>
</div>

<style>
  .made {
    display: grid;
    gap: 8px;
    padding: 14px 16px;
    border-radius: var(--radius);
    background: var(--moss-wash);
  }
  p {
    font-weight: 600;
    text-wrap: pretty;
  }
  div div {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
  input {
    flex: 1 1 200px;
    min-width: 0;
    min-height: 44px;
    text-overflow: ellipsis;
  }
</style>
