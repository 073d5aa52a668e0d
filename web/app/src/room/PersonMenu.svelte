<script lang="ts">
  import type { CallMedia, Moderation, Participant, Role } from "@hubbub/client";
  import { moveWords } from "../i18n/move-words";
  import { accessWords } from "../i18n/access-words";
  import ConfirmWithLinks from "../moderation/ConfirmWithLinks.svelte";
  import { openSettings } from "../state/app/global-dialogs.svelte";
  import { useCalls, useConnection, usePage, usePeople, useRoomPart } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import { isGatewayUser } from "../text/gateway-user";
  import { kindOfUser } from "../text/user-kind";
  import MenuItem from "../ui/MenuItem.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import Popover from "../ui/Popover.svelte";
  import SafetyActions from "../ui/SafetyActions.svelte";
  import VolumeSlider from "../ui/VolumeSlider.svelte";
  import MoveDialog from "./MoveDialog.svelte";
  import RenameCallerDialog from "./RenameCallerDialog.svelte";
  import Confirm from "../dialogs/Confirm.svelte";

  interface Props {
    person: Participant;
    anchor: HTMLElement;
    /** Whether the participant is pinned. */
    large?: boolean;
    /** Toggles the pin; absent when the user is alone. */
    onenlarge?: (person: Participant) => void;
    onclose: () => void;
  }
  let { person, anchor, large = false, onenlarge, onclose }: Props = $props();

  const { language } = usePage();
  const calls = useCalls();
  const connection = useConnection();
  const people = usePeople();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const chat = $derived.by(useRoomPart("chat"));
  const whispers = $derived.by(useRoomPart("whispers"));
  const volumes = $derived.by(useRoomPart("volumes"));
  const video = $derived.by(useRoomPart("video"));
  const t = $derived(language.t.person);
  const own = $derived(person.id === roster.self.id);
  const hints = $derived(language.t.people.hints);
  const reachable = $derived(!roomInfo.inCall && !isGatewayUser(person.user));
  const authority = useAuthority();
  const mayServerMute = $derived(authority.may("server_mute", person.user, roomInfo.name));
  const isStream = $derived(person.attributes["source"] === "whip" && isGatewayUser(person.user));
  const phone = $derived(kindOfUser(person.user) === "phone" ? connection.client?.phone : undefined);
  const mayRestrict = $derived(authority.may("moderate", person.user, roomInfo.name));
  const sources = ["camera", "screen"] as const;
  const watchLabels = $derived({
    camera: { start: language.t.video.watchCamera, stop: language.t.video.stopWatchingCamera },
    screen: { start: language.t.video.watchScreen, stop: language.t.video.stopWatchingScreen },
  });
  const watchIcons = {
    camera: { start: "video-play", stop: "video-off" },
    screen: { start: "screen-play", stop: "screen-off" },
  } as const;
  const roles: { role: Role; testid: string }[] = [
    { role: "host", testid: "person-role-host" },
    { role: "speaker", testid: "person-role-speaker" },
    { role: "listener", testid: "person-role-listener" },
  ];
  const roleName = $derived({ host: t.roleHost, speaker: t.roleSpeaker, listener: t.roleListener });
  let asking = $state<"remove" | "move" | "rename" | "demote" | null>(null);
  let withLinks = $state<ConfirmWithLinks>();
  let moderating = $state(false);

  // Each action closes last, because closing unsets `person`.
  function whisper() {
    chat.whisperTo(person);
    onclose();
  }
  function toggleVoiceWhisper() {
    void whispers.toggle({ id: person.user, name: person.name });
    onclose();
  }
  function call(media: CallMedia) {
    void calls.place({ id: person.user, name: person.name }, media);
    onclose();
  }
  function watch(source: (typeof sources)[number], watches: boolean) {
    video.choices.set(person, source, watches);
    anchor.focus({ preventScroll: true });
    onclose();
  }
  function rename() {
    openSettings("profile");
    onclose();
  }
  function lock() {
    void hostActions.lock(!roomInfo.locked);
    onclose();
  }
  function changeLink() {
    anchor.focus({ preventScroll: true }); // where the dialog returns the focus
    hostActions.link.asking = { person };
    onclose();
  }
  function unmuteStream() {
    void hostActions.unmuteStream(person.user);
    onclose();
  }
  function moderate(action: Moderation) {
    void hostActions.moderate(person.id, action);
    onclose();
  }
  /** In a permanent room, a host's links depend on their role. */
  async function setRole(role: Role) {
    if (person.role !== "host" || !roomInfo.settings) return hostActions.moderate(person.id, "role", role);
    asking = "demote";
    const question = accessWords(language.locale).demote(people.label(person), roleName[role]);
    if (await withLinks?.ask(question, { users: [person.user], room: roomInfo.name, demoted: true }))
      void hostActions.moderate(person.id, "role", role);
    onclose();
  }
</script>

{#snippet pin()}
  {#if onenlarge}
    <MenuItem icon={large ? "everyone" : "pin"} testid="person-enlarge" onclick={() => onenlarge(person)}>
      {large ? t.shrink : t.enlarge}
    </MenuItem>
  {/if}
{/snippet}

{#snippet moderation()}
  {#if mayRestrict}
    <div class="segments" role="group" aria-label={t.role}>
      {#each roles.filter(({ role }) => role !== "host" || !isGatewayUser(person.user)) as { role, testid } (role)}
        <button
          type="button"
          class="segment"
          aria-pressed={person.role === role}
          data-testid={testid}
          disabled={role !== "listener" && !permissions.may("promote")}
          onclick={() => person.role !== role && setRole(role)}
        >
          {roleName[role]}
        </button>
      {/each}
    </div>
    <p>{hints.role}</p>
  {/if}
  {#if person.muted && !person.serverMuted && person.attributes["source"] === "whip" && permissions.may("unmute_stream")}
    <MenuItem icon="microphone" testid="person-unmute-stream" onclick={unmuteStream}>
      {language.t.broadcast.unmuteStream}
    </MenuItem>
  {:else}
    <MenuItem icon="microphone-off" testid="person-mute" hint={hints.mute} onclick={() => moderate("mute")}>
      {t.mute}
    </MenuItem>
  {/if}
  {#if !person.timedOut && (person.serverMuted || mayServerMute)}
    <MenuItem
      icon="mute-everyone"
      testid="person-server-mute"
      hint={person.serverMuted ? hints.serverUnmute : hints.serverMute}
      onclick={() => moderate(person.serverMuted ? "server_unmute" : "server_mute")}
    >
      {person.serverMuted ? language.t.safety.serverUnmute : language.t.safety.serverMute}
    </MenuItem>
  {/if}
  {#if mayRestrict}
    {#if !isStream}
      <MenuItem
        icon="speaker"
        testid="person-move"
        hint={hints.move}
        disabled={roomInfo.key !== undefined}
        onclick={() => (asking = "move")}
      >
        {moveWords(language.locale).move}
      </MenuItem>
    {/if}
    <MenuItem
      icon="remove"
      colour="alarm"
      testid="person-remove"
      hint={hints.remove}
      onclick={() => (asking = "remove")}
    >
      {t.remove}
    </MenuItem>
    {#if roomInfo.key !== undefined}
      <MenuItem icon="key" colour="alarm" testid="person-change-link" hint={hints.changeLink} onclick={changeLink}>
        {language.t.changeLink.openRemoving}
      </MenuItem>
    {/if}
  {/if}
{/snippet}

<ConfirmWithLinks bind:this={withLinks} />
{#if asking === "move"}
  <MoveDialog {person} {onclose} />
{:else if asking === "rename" && phone}
  <RenameCallerDialog {person} {phone} room={roomInfo.name} {onclose} />
{:else if asking === "remove"}
  <Confirm
    title={t.removeTitle(people.label(person))}
    text={t.removeText}
    yes={t.remove}
    onyes={() => hostActions.moderate(person.id, "remove")}
    {onclose}
  />
{:else if !asking}
  <Popover
    {anchor}
    label={people.label(person)}
    testid="person-menu"
    beside
    onclose={() => asking === null && onclose()}
  >
    <h2><PersonName {person} /></h2>
    {#if own}
      {@render pin()}
      {#if permissions.may("rename")}
        <MenuItem icon="pencil" onclick={rename}>{t.changeName}</MenuItem>
      {/if}
      {#if person.serverMuted && permissions.mayModerate && !mayServerMute}
        <MenuItem icon="mute-everyone" testid="person-server-mute" onclick={() => moderate("server_unmute")}>
          {language.t.safety.serverUnmute}
        </MenuItem>
      {/if}
      {#if permissions.mayModerate}
        <MenuItem icon={roomInfo.locked ? "unlock" : "lock"} testid="room-lock" onclick={lock}>
          {roomInfo.locked ? language.t.room.unlock : language.t.room.lock}
        </MenuItem>
      {/if}
    {:else if !moderating}
      <VolumeSlider
        icon="speaker"
        label={t.volume}
        testid="person-volume"
        volume={volumes.volumeOf(person.id)}
        onchange={(volume) => volumes.setVolume(person.id, volume)}
      />
      <MenuItem
        icon="speaker-off"
        testid="person-mute-for-me"
        checked={volumes.volumeOf(person.id) === 0}
        onclick={() => volumes.toggleMuted(person.id)}
      >
        {t.muteForMe}
      </MenuItem>
      {#if person.screen}
        <VolumeSlider
          icon="screen"
          label={t.screenVolume}
          testid="person-screen-volume"
          volume={volumes.screenVolumeOf(person.id)}
          onchange={(volume) => volumes.setScreenVolume(person.id, volume)}
        />
      {/if}
      {#if reachable}
        {#if permissions.may("whisper")}
          <MenuItem icon="whisper" colour="dusk" testid="person-whisper" onclick={whisper}>{t.whisper}</MenuItem>
          {#if !person.agent && permissions.may("voice_whisper")}
            <MenuItem icon="ear" colour="dusk" testid="person-aside" onclick={toggleVoiceWhisper}>
              {whispers.isFor(person.user) ? language.t.aside.stop : language.t.aside.choose}
            </MenuItem>
          {/if}
        {/if}
      {/if}
      <div class="group">
        {#if reachable && permissions.may("call")}
          <div class="pair">
            <MenuItem icon="phone" testid="person-call" onclick={() => call("audio")}>{language.t.call.call}</MenuItem>
            {#if !people.names.isBot(person.user)}
              <MenuItem icon="video" testid="person-call-video" onclick={() => call("video")}>
                {language.t.call.video}
              </MenuItem>
            {/if}
          </div>
        {/if}
        {#if phone && permissions.may("rename_caller")}
          <MenuItem icon="pencil" testid="person-rename-caller" onclick={() => (asking = "rename")}>
            {language.t.phone.rename}
          </MenuItem>
        {/if}
        {@render pin()}
        {#each sources.filter((source) => video.choices.isOffered(person, source)) as source (source)}
          {@const watches = video.choices.watches(person, source)}
          <MenuItem
            icon={watchIcons[source][watches ? "stop" : "start"]}
            testid="person-watch-{source}"
            onclick={() => watch(source, !watches)}
          >
            {watchLabels[source][watches ? "stop" : "start"]}
          </MenuItem>
        {/each}
      </div>
    {/if}
    {#if !own}
      <div class="group">
        <SafetyActions
          person={{ id: person.user, name: person.name }}
          room={roomInfo.inCall ? undefined : roomInfo.name}
          scope="room"
          bind:moderating
          moderation={permissions.mayModerate ? moderation : undefined}
          {onclose}
        />
      </div>
    {/if}
  </Popover>
{/if}

<style>
  h2 {
    display: flex;
    padding: 2px 10px 4px;
    font-size: 1.125rem;
  }
  .group:global(:has(> button, > div)) {
    margin-top: 6px;
    padding-top: 6px;
    border-top: 1px solid var(--line);
  }
  .pair {
    display: grid;
    grid-template-columns: auto auto;
  }
  .segments {
    margin: 4px 10px;
  }
  .segment {
    flex: 1 1 auto;
    padding: 0 6px;
  }
  p {
    padding: 0 10px 6px;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  @media (pointer: fine) {
    :global([data-testid="person-menu"] button.line-button) {
      min-height: 36px;
    }
  }
</style>
