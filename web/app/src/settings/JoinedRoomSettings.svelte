<script lang="ts">
  import QualityField from "../room-settings/QualityField.svelte";
  import { useConnection, usePage, useRoomPart } from "../state/context";

  /** What a host sets for the joined room, which need not be persistent. */
  const { language } = usePage();
  const connection = useConnection();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
</script>

<div>
  {#if permissions.mayModerate && connection.client?.guests === false}
    <label class="check">
      <input
        type="checkbox"
        data-testid="settings-inviting"
        bind:checked={() => roomInfo.inviting, (allowed) => void hostActions.allowInviting(allowed)}
      />
      {language.t.settings.inviting}
    </label>
  {/if}
  <QualityField
    testid="settings-quality"
    bind:quality={() => roomInfo.soundQuality, (quality) => void hostActions.setSoundQuality(quality)}
  />
</div>

<style>
  div {
    display: grid;
    gap: 14px;
  }
</style>
