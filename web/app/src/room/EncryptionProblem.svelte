<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import { describeEncryptionProblem } from "../text/encryption-problem";

  /** Why encryption has failed, and the question whether to continue without it. */
  const { language } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
</script>

<span role="alert">{describeEncryptionProblem(language.t.encryption, roomInfo.encryption, roomInfo.peerName)}</span>
{#if roomInfo.encryption.fallback === "ask"}
  <button type="button" class="button" data-testid="allow-unencrypted" onclick={() => roomInfo.allowUnencrypted()}>
    {language.t.encryption.allow}
  </button>
{/if}
