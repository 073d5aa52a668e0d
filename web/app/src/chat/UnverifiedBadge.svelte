<script lang="ts">
  import { usePage } from "../state/context";

  /** The badge beside an author's name that end-to-end encryption has not authenticated. */
  let { cause }: { cause: "older" | "failed" } = $props();
  const { language } = usePage();
  const t = $derived(language.t.chat);
</script>

<span class="badge" title={t.whyUnverified[cause]} data-testid="unverified-mark">
  {t.unverified}<span class="unseen">: {t.whyUnverified[cause]}</span>
</span>

<style>
  .badge {
    flex: none;
    align-self: center;
    padding: 0 6px;
    border-radius: 6px;
    background: var(--dusk-wash);
    color: var(--dusk);
    font-size: 0.6875rem;
    font-weight: 700;
    line-height: 1.5;
    white-space: nowrap;
  }
</style>
