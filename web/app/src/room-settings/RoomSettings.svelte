<script lang="ts">
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import Modal from "../ui/Modal.svelte";
  import FormError from "../ui/FormError.svelte";
  import Sections from "../ui/Sections.svelte";
  import type { RoomPart } from "./RoomFields.svelte";
  import RoomGroups from "./RoomGroups.svelte";
  import RoomLog from "./RoomLog.svelte";
  import RoomPeople from "./RoomPeople.svelte";
  import RoomPolicyForm from "./RoomPolicyForm.svelte";

  let { name, onclose }: { name: string; onclose: () => void } = $props();
  const { language, titles, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(language.t.house.room);
  const attempt = new FormRequest(() => language.t.account.problem);
  const room = $derived(home.rooms.get(name)?.lasting);
  const mayChange = $derived(
    room?.role === "host" || home.account?.role === "owner" || home.account?.role === "moderator",
  );
  let section = $state<RoomPart | "people" | "log">("settings");
  const sections = $derived([
    { value: "settings" as const, label: language.t.organize.general },
    { value: "access" as const, label: language.t.organize.access },
    ...(room?.textOnly ? [] : [{ value: "voice" as const, label: language.t.organize.voiceSection }]),
    ...(mayChange
      ? [
          { value: "people" as const, label: t.people },
          { value: "log" as const, label: t.log },
        ]
      : []),
  ]);

  async function keep() {
    if (await attempt.run(() => connection.client!.lastingRooms.make(name))) toasts.show(t.stayed);
  }
</script>

<Modal title={titles.of(name)} testid="room-settings-dialog" wide {onclose}>
  {#if !room}
    <p>{t.passing}</p>
    {#if home.mayCreateRooms}
      <button type="button" class="button primary" data-testid="keep-room" disabled={attempt.busy} onclick={keep}>
        {t.stay}
      </button>
    {/if}
    <FormError text={attempt.problem} />
  {:else}
    {#if !mayChange}<p>{t.readOnly}</p>{/if}
    <Sections label={t.sections} testid="room" bind:value={section} {sections}>
      {#if section === "people"}<RoomPeople {room} /><RoomGroups {room} />
      {:else if section === "log"}<RoomLog room={name} />
      {:else}<RoomPolicyForm {room} part={section} readonly={!mayChange} {onclose} />{/if}
    </Sections>
  {/if}
</Modal>

<style>
  p {
    margin-bottom: 16px;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
