<script lang="ts">
  import { ringWords } from "../i18n/ring-words";
  import { useNavigation, usePage, usePeople } from "../state/context";
  import Popover from "../ui/Popover.svelte";
  import RingPeople from "./RingPeople.svelte";

  /** Add person, in a call. */
  let { anchor, onclose }: { anchor: HTMLElement; onclose: () => void } = $props();
  const { language } = usePage();
  const navigation = useNavigation();
  const users = usePeople();
  const t = $derived(ringWords(language.locale));
  const other = $derived(navigation.groupCall ? undefined : navigation.call?.person);
</script>

<Popover {anchor} label={t.add} testid="add-person" {onclose}>
  <div class="card">
    <h2>{t.add}</h2>
    {#if other}<p>{t.asksFirst(users.label(other))}</p>{/if}
    <RingPeople />
  </div>
</Popover>

<style>
  .card {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    width: 340px;
    max-width: 100%;
    padding: 6px;
  }
  h2 {
    font-size: 1.125rem;
  }
  p {
    color: var(--ink-soft);
  }
</style>
