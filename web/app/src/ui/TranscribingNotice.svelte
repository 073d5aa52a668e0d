<script lang="ts">
  import { usePage } from "../state/context";
  import Notice from "./Notice.svelte";

  /** Says, before joining, that the server transcribes a room. It must stay visible at every screen size. */
  let { testid }: { testid: string } = $props();
  const { language } = usePage();
</script>

<Notice icon="captions" role="status" {testid}>{language.t.captions.notice}</Notice>
