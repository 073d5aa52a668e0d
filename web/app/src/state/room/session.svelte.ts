import type { EncryptionRefusal, RoomLeftReason } from "@hubbub/client";
import type { Seat } from "@hubbub/client/internal/voice";
import { Chimes } from "../../audio/chimes";
import { SpeakingRings } from "../../audio/speaking-rings";
import { Announcer } from "../app/announcer.svelte";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import { playCue } from "../../audio/cues";
import type { SuspendedSession } from "../app/suspended";
import type { VoiceRoom } from "../app/voice-client";
import { AttributePublisher } from "./attributes";
import { RoomCaptions } from "./captions.svelte";
import { CaptureNotices } from "./capture-notices.svelte";
import { openChat, saveChat } from "./chat-lifecycle";
import { reportCallEncryption } from "./encryption-notice";
import { followPreferences } from "./follow-preferences";
import { HostActions } from "./host-actions";
import { monitorIdle } from "./idle-policy";
import type { IdleMonitor } from "./idle.svelte";
import { LargeRoomLayout } from "./large-room-layout.svelte";
import { OwnActions } from "./own-actions";
import type { PartContext } from "./part-context";
import type { RoomParts } from "./parts";
import { Permissions } from "./permissions";
import { watchPrivateRecipient } from "./private-recipient";
import type { RoomChat } from "./room-chat.svelte";
import { RoomInfo } from "./room-info.svelte";
import { announceRosterChanges } from "./roster-announcements";
import { Roster } from "./roster.svelte";
import { Soundboard } from "./soundboard.svelte";
import { SpeakingPermission } from "./speaking-permission.svelte";
import { playStateSounds } from "./state-sounds";
import { Transport } from "./transport.svelte";
import { Video } from "./video.svelte";
import { VoiceWhispers } from "./voice-whispers.svelte";
import { Voice } from "./voice.svelte";
import { Volumes } from "./volumes";
import { keepAwake } from "./wake-lock";
import { Watching } from "./watching.svelte";

export interface SessionOptions {
  /** Called after the server has ended the session. `to`: the user has entered that room or call elsewhere. */
  readonly ended?: (
    reason: RoomLeftReason | EncryptionRefusal | "locked" | "room_closed" | "revoked",
    to?: string,
  ) => void;
  /** Moves an idle user to a room, or out of voice. */
  readonly onIdle?: (to: string) => void;
}

/** The parts of a seat, from join to leave. It builds the parts, connects them and closes them. */
export class Session implements RoomParts {
  readonly announcer = new Announcer();
  readonly layout = new LargeRoomLayout();
  readonly roomInfo: RoomInfo;
  readonly roster: Roster;
  readonly transport: Transport;
  readonly permissions: Permissions;
  readonly speakingPermission: SpeakingPermission;
  readonly hostActions: HostActions;
  readonly ownActions: OwnActions;
  readonly chat: RoomChat;
  readonly voice: Voice;
  readonly video: Video;
  readonly watching: Watching;
  readonly whispers: VoiceWhispers;
  readonly volumes: Volumes;
  readonly rings: SpeakingRings;
  readonly soundboard: Soundboard | undefined;
  readonly captions: RoomCaptions;
  readonly capture: CaptureNotices;
  readonly idle: IdleMonitor;

  readonly #seat: Seat<VoiceRoom>;
  readonly #context: PartContext;
  readonly #publisher: AttributePublisher;
  readonly #stops: (() => void)[] = [];

  constructor(
    page: Page,
    connection: Connection,
    seat: Seat<VoiceRoom>,
    { ended = () => {}, onIdle = () => {} }: SessionOptions = {},
  ) {
    const [client, room] = [connection.client!, seat.room!];
    const inCall = seat.place === "call";
    this.#seat = seat;
    const { blockFilter } = connection;
    const announce = (sentence: string) => this.announcer.announce(sentence);
    this.#context = { page, client, room, blockFilter, inCall, announce, chimes: new Chimes() };
    this.#publisher = new AttributePublisher((attributes) => void room.setAttributes(attributes).catch(() => {}));

    this.roomInfo = new RoomInfo(client, room, inCall);
    this.transport = new Transport(page, client, room);
    this.roster = new Roster(room, this.layout, {
      isMuted: () => this.voice.muted,
      onUpdate: (people) => void this.video.follow(people),
    });
    this.permissions = new Permissions({ page, connection, client, roomInfo: this.roomInfo, roster: this.roster });
    this.hostActions = new HostActions(page, client, room, this.roster);
    this.chat = openChat(this.#context, this.roster, this.permissions, this.roomInfo);
    this.ownActions = new OwnActions(page, connection, room);

    this.voice = new Voice(page, seat, this.#publisher);
    this.voice.whySilenced = () => this.permissions.whySilenced;
    this.video = new Video(page, room, () => this.roster.people, inCall, blockFilter);
    this.watching = new Watching({
      room,
      choices: this.video.choices,
      people: () => this.roster.people,
      recentSpeakers: () => this.layout.recentSpeakers,
      hasVideo: inCall,
    });
    this.speakingPermission = new SpeakingPermission(page, room, this.voice);
    this.whispers = new VoiceWhispers({ page, client, room, voice: this.voice, inCall, announce });
    this.volumes = new Volumes(page.preferences, room, this.roster, () => this.whispers.applyPlayback());
    this.volumes.isScreenStopped = (person) => this.video.choices.stoppedScreen(person);
    this.video.choices.onscreenchange = (person) => this.volumes.applyScreen(person);
    this.rings = new SpeakingRings((id) => this.roster.level(id));
    this.soundboard = inCall
      ? undefined
      : new Soundboard({ page, client, room: room.name, voice: this.voice, announce });
    this.captions = new RoomCaptions(this.#context, this.roster, this.#publisher);
    this.idle = monitorIdle(this.#context, this.roster, this.video, onIdle);

    // Listeners run in the order of subscription, and the later ones read the state that the earlier ones update.
    this.#watchEnd(ended);
    this.#trackState();
    this.#announceChanges();
    this.#controlMedia();
    this.capture = new CaptureNotices(page, client, room, this.#context.chimes);
    this.#applyAudioPreferences();
  }

  get isClosed(): boolean {
    return this.#stops.length === 0;
  }

  async leave(): Promise<void> {
    this.close();
    await this.#seat.leave();
  }

  /** Closes the session and returns what another page needs to resume as the same participant. */
  suspend(): SuspendedSession | undefined {
    const { roomInfo, roster, voice, video } = this;
    const suspended = {
      room: roomInfo.name,
      key: roomInfo.key,
      claim: this.#context.room.claim,
      name: roster.self.name,
      at: Date.now(),
      microphone: voice.hasMicrophone,
      camera: video.camera !== null,
      talks: voice.talks,
      deafened: voice.deafened,
      texts: this.chat.snapshot(),
      whisperTo: this.whispers.to,
    };
    this.close();
    const resume = this.#context.client.suspend();
    return resume === undefined ? undefined : { ...suspended, resume };
  }

  /** Restores the state saved by `suspend`. */
  restore({ deafened, talks, texts, whisperTo }: SuspendedSession): void {
    this.chat.restore(texts);
    if (deafened) this.voice.restoreDeafened(talks);
    if (whisperTo) this.whispers.restore(whisperTo);
  }

  /** Unsubscribes from the room. The connection stays open. Further calls do nothing. */
  close(): void {
    if (this.isClosed) return;
    saveChat(this.#context, this.roster.self.user, this.chat);
    for (const stop of this.#stops.splice(0)) stop();
    const { idle, chat, whispers, voice, video, announcer, ownActions, soundboard, captions, capture } = this;
    for (const part of [idle, chat, whispers, voice, video, announcer, this.#context.chimes]) part.close();
    for (const part of [this.watching, ownActions, this.#publisher, soundboard, captions, capture]) part?.close();
  }

  #watchEnd(ended: NonNullable<SessionOptions["ended"]>): void {
    const { page, client, room } = this.#context;
    const end: typeof ended = (reason, to) => {
      const unasked = to === undefined && reason !== "replaced" && !this.#context.inCall;
      if (unasked && page.preferences.stateSounds) playCue("disconnected");
      this.close();
      ended(reason, to);
    };
    const byInvite = page.claims !== null && page.claims.name === undefined;
    this.#stops.push(
      client.on("ended", ({ reason, encryption }) => end(encryption ?? reason)),
      room.on("left", (reason, why) => {
        if (why?.cause === "room_closed" || (why?.cause === "revoked" && byInvite)) end(why.cause);
        else if (why?.elsewhere !== undefined && why.elsewhere !== room.name) end(reason, why.elsewhere);
        else if (reason !== "closed") end(why?.locked ? "locked" : (why?.encryption ?? reason));
      }),
    );
  }

  #trackState(): void {
    this.#stops.push(
      this.#context.room.on("participants", () => this.speakingPermission.sync()),
      ...this.roomInfo.subscribe(),
      ...this.transport.subscribe(this.announcer),
      ...this.roster.subscribe(),
      this.volumes.subscribe(),
      this.hostActions.link.subscribe(),
    );
  }

  #announceChanges(): void {
    const { page, client, room, inCall, announce } = this.#context;
    const { voice: t } = page.language.t;
    const gone = (name: string, typed: boolean) => page.toasts.show((typed ? t.goneWhileTyping : t.gone)(name));
    this.#stops.push(
      ...announceRosterChanges(this.#context, this),
      room.on("locked", (locked) => announce(page.language.t.room[locked ? "nowLocked" : "nowUnlocked"])),
      watchPrivateRecipient(this.chat, room, client, gone),
    );
    if (!inCall) return;
    const report = reportCallEncryption(page, announce, () => this.roomInfo.peerName);
    report(room.encryption);
    this.#stops.push(room.on("encryption", report));
  }

  /** Applies the room's restrictions and the user's remote controls to the microphone and camera. */
  #controlMedia(): void {
    const { client, room } = this.#context;
    const enforceTextOnly = () => {
      if (this.roomInfo.settings?.textOnly) void this.video.stopPublishing();
    };
    const publishTransport = () => this.#publisher.voiceOnly(room.webSocketVoice === "active");
    enforceTextOnly();
    publishTransport();
    this.speakingPermission.sync();
    this.#stops.push(
      client.on("roomSettings", enforceTextOnly),
      client.ownState.on("pushToTalk", (held) => this.voice.pushRemotely(held)),
      client.ownState.on("toggle", (what, on) => this.voice.toggle(what, on)),
      client.ownState.on("whisperKey", (change) => this.whispers.followRemoteKey(change)),
      room.on("quality", ({ score }) => this.#publisher.quality(score)),
      room.on("media", publishTransport),
      keepAwake(),
    );
  }

  #applyAudioPreferences(): void {
    const { page } = this.#context;
    if (this.roster.listener && !this.#seat.request.muted) page.toasts.show(page.language.t.controls.listenerHint);
    this.#stops.push(
      followPreferences(page.preferences, this.voice, this.volumes),
      ...playStateSounds(this.#context, this.voice),
    );
  }
}
