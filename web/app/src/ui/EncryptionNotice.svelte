<script lang="ts">
  import { usePage } from "../state/context";
  import Notice from "./Notice.svelte";

  /** Says before joining that a room is end-to-end encrypted. */
  const { language } = usePage();
</script>

<Notice icon="shield" tone="safe" testid="encryption-notice">{language.t.encryption.state.on}</Notice>
