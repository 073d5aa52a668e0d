<script lang="ts">
  import Composer from "../chat/Composer.svelte";
  import MessageLog from "../chat/MessageLog.svelte";
  import PinsButton from "../chat/PinsButton.svelte";
  import WriteGuard from "../chat/WriteGuard.svelte";
  import { usePage, useRoomPart, useRooms } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import ToastList from "../ui/ToastList.svelte";
  import TopBar from "../ui/TopBar.svelte";
  import Banner from "./Banner.svelte";

  /** A joined text-only room. Guests join a room to read it; signed-in users need not. */
  const { language, titles } = usePage();
  const rooms = useRooms();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const chat = $derived.by(useRoomPart("chat"));
  const t = $derived(language.t);
  const others = $derived(roster.people.filter((person) => person.user !== roster.self.user));
</script>

<main data-testid="text-room">
  <div class="head">
    <TopBar title={titles.of(roomInfo.name)} titleTestid="room-name">
      {#snippet line()}{t.organize.textOnly} · {t.room.people(roster.people.length)}{/snippet}
      {#snippet tools()}
        <PinsButton {chat} />
        <button type="button" class="button" data-testid="leave" onclick={() => rooms.requestLeave()}>
          <Icon name="leave" size={18} />
          {t.controls.leave}
        </button>
      {/snippet}
    </TopBar>
    <Banner />
  </div>
  {#key chat.kept}
    <MessageLog {chat} room={chat} mayDelete={permissions.may("moderate_messages")}>
      {#snippet empty()}<Icon name="hash" size={34} />
        <p>{t.chat.empty}</p>{/snippet}
    </MessageLog>
  {/key}
  <WriteGuard {chat} hostsOnly={roomInfo.settings?.announcement && !permissions.may("chat")}>
    <Composer {chat} room={chat} {others} placeholder={t.chat.placeholder} />
  </WriteGuard>
</main>
<ToastList />

<style>
  main {
    position: relative;
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    height: 100%;
  }
  .head {
    position: relative;
  }
</style>
