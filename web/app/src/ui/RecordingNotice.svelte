<script lang="ts">
  import { usePage } from "../state/context";
  import Notice from "./Notice.svelte";

  /** Says that a room is being recorded. It must stay visible at every screen size. */
  let { testid, compact = false }: { testid: string; compact?: boolean } = $props();
  const { language } = usePage();
</script>

<Notice icon="record" role={compact ? undefined : "status"} {compact} {testid}>
  {compact ? language.t.recording.on : language.t.lobby.recorded}
</Notice>
