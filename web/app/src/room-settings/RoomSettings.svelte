<script lang="ts">
  import { accessWords } from "../i18n/access-words";
  import { closePage } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import Modal from "../ui/Modal.svelte";
  import CaptionStrip from "../captions/CaptionStrip.svelte";
  import SectionPage from "../ui/SectionPage.svelte";
  import PromoteRoom from "./PromoteRoom.svelte";
  import RoomAccess from "./RoomAccess.svelte";
  import RoomGroups from "./RoomGroups.svelte";
  import RoomLog from "./RoomLog.svelte";
  import RoomPeople from "./RoomPeople.svelte";
  import RoomPolicyForm from "./RoomPolicyForm.svelte";

  /** A persistent room's settings. An ephemeral room has none, and can be made persistent. */
  let { name }: { name: string } = $props();
  const { language, titles } = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(language.t.house.room);
  const room = $derived(home.rooms.get(name)?.lasting);
  const mayChange = $derived(home.mayManage(name));
  let wasPersistent = false;
  $effect(() => {
    if (room) wasPersistent = true;
    else if (wasPersistent && connection.client?.roomList.loaded) closePage(); // it is deleted, or closed to the user
  });
  const sections = $derived(
    [
      { id: "settings", label: language.t.organize.general },
      { id: "access", label: language.t.organize.access },
      { id: "voice", label: language.t.organize.voiceSection, shown: !room?.textOnly },
      { id: "people", label: t.people, shown: mayChange },
      { id: "readers", label: accessWords(language.locale).title, shown: mayChange },
      { id: "log", label: t.log, shown: mayChange, wide: true },
    ].map((section) => ({ ...section, testid: `room-${section.id}` })),
  );
</script>

{#if !room}
  <Modal title={titles.of(name)} testid="room-settings-dialog" onclose={closePage}>
    <p>{accessWords(language.locale).promotion.temporary}</p>
    {#if home.mayCreateRooms}<PromoteRoom {name} />{/if}
  </Modal>
{:else}
  <SectionPage title={titles.of(name)} testid="room-settings-dialog" {sections}>
    {#snippet children(section)}
      {#if !mayChange}<p>{t.readOnly}</p>{/if}
      {#if section?.id === "people"}<RoomPeople {room} /><RoomGroups {room} />
      {:else if section?.id === "readers"}<RoomAccess {room} />
      {:else if section?.id === "log"}<RoomLog room={name} />
      {:else}
        {@const part = section?.id === "access" || section?.id === "voice" ? section.id : "settings"}
        <RoomPolicyForm {room} {part} readonly={!mayChange} onclose={closePage} />
      {/if}
    {/snippet}
    {#snippet captions()}<CaptionStrip />{/snippet}
  </SectionPage>
{/if}

<style>
  p {
    margin-bottom: 16px;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
