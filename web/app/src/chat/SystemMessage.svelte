<script lang="ts">
  import { usePage, usePeople } from "../state/context";
  import { describeSystemPost } from "../i18n/system-text";
  import type { Entry } from "../text/timeline";
  import Icon from "../ui/Icon.svelte";

  /** A system message about who can read the conversation. */
  let { entry, now }: { entry: Entry; now: number } = $props();
  const { language } = usePage();
  const people = usePeople();
  const text = $derived(describeSystemPost(entry, people.label(entry), language, (user) => people.label(user)));
</script>

<p data-testid={entry.removed ? "removal-message" : "readers-message"} data-seq={entry.seq} data-key={entry.key}>
  <Icon name={entry.removed ? "remove" : "people"} size={18} />
  <span>
    {text}
    <time datetime={new Date(entry.time).toISOString()} title={language.when.exact(entry.time)}>
      {language.when.short(entry.time, now)}
    </time>
  </span>
</p>

<style>
  p {
    flex: none;
    display: flex;
    align-items: center;
    gap: 18px;
    margin: 14px 0 0 8px;
    color: var(--ink-soft);
    font-size: 0.9375rem;
    overflow-wrap: anywhere;
  }
  time {
    margin-left: 6px;
    font-size: 0.8125rem;
    white-space: nowrap;
  }
</style>
