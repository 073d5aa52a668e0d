<script lang="ts">
  import { usePage } from "../state/context";
  import Notice from "./Notice.svelte";

  /** Says before joining that a damaged link gave the room's key to the server. */
  const { language } = usePage();
</script>

<Notice icon="alert" role="alert" testid="key-exposed">{language.t.keyLinks.exposed}</Notice>
