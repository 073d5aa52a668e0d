<script lang="ts">
  import Composer from "../chat/Composer.svelte";
  import MessageLog from "../chat/MessageLog.svelte";
  import PinsButton from "../chat/PinsButton.svelte";
  import WriteGuard from "../chat/WriteGuard.svelte";
  import { usePage, useRooms } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import Icon from "../ui/Icon.svelte";
  import ToastList from "../ui/ToastList.svelte";
  import TopBar from "../ui/TopBar.svelte";
  import Banner from "./Banner.svelte";

  /** A joined text-only room. Guests join a room to read it; signed-in users need not. */
  let { session }: { session: Session } = $props();
  const { language, titles } = usePage();
  const rooms = useRooms();
  const t = $derived(language.t);
  const others = $derived(session.people.filter((person) => person.user !== session.self.user));
</script>

<main data-testid="text-room">
  <div class="head">
    <TopBar title={titles.of(session.name)} titleTestid="room-name">
      {#snippet line()}{t.organize.textOnly} · {t.room.people(session.people.length)}{/snippet}
      {#snippet tools()}
        <PinsButton chat={session.chat} />
        <button type="button" class="button" data-testid="leave" onclick={() => rooms.requestLeave()}><Icon name="leave" size={18} /> {t.controls.leave}</button>
      {/snippet}
    </TopBar>
    <Banner {session} />
  </div>
  {#key session.chat.kept}
    <MessageLog chat={session.chat} room={session.chat} mayDelete={session.mayModerate}>
      {#snippet empty()}<Icon name="hash" size={34} /><p>{t.chat.empty}</p>{/snippet}
    </MessageLog>
  {/key}
  <WriteGuard chat={session.chat} hostsOnly={session.settings?.announcement && !session.mayModerate}>
    <Composer chat={session.chat} room={session.chat} {others} placeholder={t.chat.placeholder} />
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
