import type {
  ConnectionQuality, ConnectionState, EncryptionStatus, MediaProblem, MediaState, Moderation, Participant, QualityScore, Role, RoomLeftReason, RoomSettingsEvent,
  RunningRecording,
  BroadcastStatus,
} from "@hubbub/client";
import { SvelteSet } from "svelte/reactivity";
import { Chimes } from "../../audio/chimes";
import { SpeakingRings } from "../../audio/speaking-rings";
import { notify } from "../../notifications/platform/system";
import type { Named } from "../../text/markdown";
import { Announcer } from "../app/announcer.svelte";
import { VoiceWhispers } from "./voice-whispers.svelte";
import type { Connection } from "../app/connection.svelte";
import { RoomCaptions } from "./captions.svelte";
import { CaptureNotices } from "./capture-notices.svelte";
import { reportCallEncryption } from "./encryption-notice";
import { IdleMonitor } from "./idle.svelte";
import { LargeRoomLayout } from "./large-room-layout.svelte";
import { moveUsers } from "./move-users";
import { RaisedHand } from "./raised-hand";
import type { Page } from "../app/page.svelte";
import { AttributePublisher } from "./attributes";
import { RoomChat } from "./room-chat.svelte";
import { announceRosterChanges } from "./roster-announcements";
import { SpeakingPermission } from "./speaking-permission.svelte";
import type { SuspendedSession } from "../app/suspended";
import { Soundboard } from "./soundboard.svelte";
import { Video } from "./video.svelte";
import { Voice } from "./voice.svelte";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";
import { watchPrivateRecipient } from "./private-recipient";
import { keepAwake } from "./wake-lock";

/** Throttles roster updates in large rooms. */
const rosterThrottleMs = 250;

export interface SessionOptions {
  /** Whether the room belongs to a call. */
  readonly inCall: boolean;
  /** Called after the server has ended the session. */
  readonly ended: (reason: RoomLeftReason | "locked") => void;
  /** Moves an idle user to a room, or out of voice. */
  readonly onIdle?: (to: string) => void;
}

/** One joined room, from join to leave: a reactive view of the client's state, and the actions behind the controls. */
export class Session {
  readonly name: string;
  readonly inCall: boolean;
  /** The key of an end-to-end encrypted room. */
  readonly key: string | undefined;
  readonly rings: SpeakingRings;
  readonly chat: RoomChat;
  readonly voice: Voice;
  readonly video: Video;
  readonly idle: IdleMonitor;
  readonly whispers: VoiceWhispers;
  /** Undefined in calls. */
  readonly soundboard: Soundboard | undefined;
  /** Undefined in calls. */
  readonly captions: RoomCaptions | undefined;
  readonly announcer = new Announcer();
  readonly layout = new LargeRoomLayout();
  connection = $state<ConnectionState>("connected");
  /** While reconnecting, the time of the next attempt in Unix milliseconds. */
  retryAt = $state<number>();
  media = $state<MediaState>("none");
  /** Why media is not flowing. It persists across retries until media connects. */
  mediaProblem = $state<MediaProblem>();
  /** The local participant first, then in join order. */
  people = $state.raw<readonly Participant[]>([]);
  self = $state.raw() as Participant;
  /** The latest local connection quality. */
  quality = $state.raw<ConnectionQuality>();
  encryption = $state.raw() as EncryptionStatus;
  playbackBlocked = $state(false);
  /** New participants cannot join. */
  locked = $state(false);
  /** Whether everyone may invite, not only hosts. */
  inviting = $state(false);
  /** The per-participant audio bitrate cap in kbit/s. */
  soundQuality = $state(0);
  /** Ids of participants with voice activity; see `isSpeaking`. */
  readonly speaking = new SvelteSet<string>();
  /** Ids of participants in a voice whisper, if the room shows them. */
  readonly whispering = new SvelteSet<string>();
  /** The settings of a persistent room that clients apply. */
  settings = $state.raw<RoomSettingsEvent>();

  readonly #page: Page;
  readonly #connection: Connection;
  readonly #client: VoiceClient;
  readonly #room: VoiceRoom;
  readonly #ended: SessionOptions["ended"];
  readonly #chimes = new Chimes();
  readonly #hand: RaisedHand;
  readonly #capture: CaptureNotices;
  readonly #permission: SpeakingPermission;
  readonly #stops: (() => void)[];
  #rosterTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(page: Page, connection: Connection, room: VoiceRoom, { inCall, ended, onIdle: dismiss = () => {} }: SessionOptions) {
    const client = connection.client!;
    this.#page = page;
    this.#connection = connection;
    this.#client = client;
    this.#room = room;
    this.#ended = ended;
    this.name = room.name;
    this.inCall = inCall;
    this.key = room.key;
    this.encryption = room.encryption;
    this.rings = new SpeakingRings((id) => (id === this.self.id && (this.voice.muted || this.listener) ? 0 : room.level(id)));
    this.chat = new RoomChat(client, room, { preferences: page.preferences, drafts: page.drafts, trays: page.trays, inCall, people: () => this.#mentionable() });
    this.chat.onmessage = ({ kind, name, text }) => {
      if (kind !== "whisper") return;
      if (page.preferences.sounds && !page.quiet.doNotDisturb) this.#chimes.whisper();
      this.announcer.announce(`${page.language.t.chat.whispersToYou(name)}: ${text}`);
    };
    const whispered = inCall ? undefined : page.memory.chatOf(room.self.user, this.#chatId);
    if (whispered) this.chat.restore(whispered);
    this.#hand = new RaisedHand(room, (why) => page.toasts.show(page.language.t.hall.lowered[why]));
    const publisher = new AttributePublisher((attributes) => void room.setAttributes(attributes).catch(() => {}));
    this.voice = new Voice(page, room, publisher, inCall);
    this.voice.whySilenced = () => this.whySilenced;
    this.video = new Video(page, room, () => this.people, inCall);
    this.#permission = new SpeakingPermission(page, room, this.voice, this.video);
    this.whispers = new VoiceWhispers({ page, client, room, voice: this.voice, inCall, announce: (sentence) => this.announcer.announce(sentence) });
    this.soundboard = inCall ? undefined : new Soundboard({ page, client, room: room.name, voice: this.voice, announce: (sentence) => this.announcer.announce(sentence) });
    this.captions = inCall ? undefined : new RoomCaptions(page, room.captions);
    this.idle = new IdleMonitor({
      settings: () => (client.roomSettings?.room === room.name && !inCall && this.key === undefined ? client.roomSettings : undefined),
      // Listening needs no input.
      isActive: () => this.listener || this.isSpeaking(this.self) || this.video.camera !== null || this.people.some(({ screen }) => screen),
      onWarning: (to) => {
        const { title, text } = page.language.t.idle;
        const body = text(to && page.titles.of(to));
        this.#chimes.whisper();
        this.announcer.announce(`${title} ${body}`);
        if (document.hidden) void notify({ title, body, tag: "idle", target: {} });
      },
      onIdle: dismiss,
    });
    const { voice: t } = page.language.t;
    const gone = (name: string, typed: boolean) => page.toasts.show((typed ? t.goneWhileTyping : t.gone)(name));
    this.#stops = [...this.#subscribe(publisher), keepAwake(), watchPrivateRecipient(this.chat, room, client, gone)];
    for (const part of [this.idle, this.chat, this.whispers, this.voice, this.video, this.announcer, this.#chimes, this.#hand, publisher, this.soundboard, this.captions]) this.#stops.push(() => part?.close());
    if (inCall) {
      const report = reportCallEncryption(page, (sentence) => this.announcer.announce(sentence));
      report(room.encryption);
      this.#stops.push(room.on("encryption", report));
    }
    this.#readRoster();
    this.#readSettings();
    this.#permission.sync();
    this.#capture = new CaptureNotices(page, client, room, this.#chimes);
    this.#stops.push(() => this.#capture.close());
    // Their `speaking` events fired before we subscribed.
    for (const person of this.people) if (room.isSpeaking(person.id)) this.#onSpeaking(person.id);
    this.connection = client.state;
    this.media = room.mediaState;
    this.mediaProblem = room.mediaProblem;
    this.playbackBlocked = room.playbackBlocked;
    this.locked = room.locked;
    for (const person of this.people) this.#applyVolume(person);
    if (this.listener) {
      if (!this.voice.muted) page.toasts.show(page.language.t.controls.listenerHint);
      this.voice.silence();
    }
    const { speaker } = page.preferences;
    if (speaker) void room.setSpeaker(speaker).catch(() => {});
  }

  get recording(): RunningRecording | undefined {
    return this.#capture.recording;
  }

  /** Whether the server transcribes the room, for live captions or a recording. */
  get transcribing(): boolean {
    return this.#capture.transcribing || this.recording?.transcript === true;
  }

  get broadcast(): BroadcastStatus | undefined {
    return this.#capture.broadcast;
  }

  /** See `CaptureNotices.recordingInterrupted`. Set it to false to dismiss the notice. */
  get recordingInterrupted(): boolean {
    return this.#capture.recordingInterrupted;
  }

  set recordingInterrupted(interrupted: boolean) {
    this.#capture.recordingInterrupted = interrupted;
  }

  /** See `SpeakingPermission.maySpeakNow`. Set it to false to dismiss the prompt. */
  get maySpeakNow(): boolean {
    return this.#permission.maySpeakNow;
  }

  set maySpeakNow(prompted: boolean) {
    this.#permission.maySpeakNow = prompted;
  }

  get qualityScore(): QualityScore | undefined {
    return this.quality?.score;
  }

  get mayModerate(): boolean {
    return this.self.role === "host" || this.#client.grants?.admin === true;
  }

  get mayCall(): boolean {
    return this.#client.grants?.call !== false;
  }

  get mayWhisper(): boolean {
    return this.#client.grants?.whisper !== "none";
  }

  /** False if the access token fixes the name. */
  get mayRename(): boolean {
    return this.#client.grants?.rename !== false;
  }

  /** Whether the user can create a working invite link. */
  get mayInvite(): boolean {
    return this.#isOpen || this.mayModerate || this.inviting;
  }

  /** Whether anyone with the URL can join. */
  get #isOpen(): boolean {
    const lasting = this.#client.roomList?.rooms.get(this.name)?.lasting;
    return this.#client.guests !== false && (lasting === undefined || lasting.enter === "link");
  }

  get listener(): boolean {
    return this.self.role === "listener";
  }

  /** Why the user is muted and cannot undo it; empty if that is not so. */
  get whySilenced(): string {
    const { t, when } = this.#page.language;
    const until = this.#connection.userState?.timeoutUntil;
    if (!this.self.serverMuted) return "";
    if (this.self.timedOut) return until ? t.safety.youAreTimedOut(when.end(until, Date.now())) : t.safety.inTimeout;
    return this.settings?.textOnly ? t.organize.isTextOnly : t.safety.youAreServerMuted;
  }

  person(id: string): Participant | undefined {
    void this.people; // track the roster, but use the room's map for the lookup
    return this.#room.participants.get(id);
  }

  /** The audible speakers, in the order of `people`. */
  get speakers(): Participant[] {
    const heard = [...this.speaking].flatMap((id) => this.person(id) ?? []).filter((person) => this.isSpeaking(person));
    return heard.sort((a, b) => this.#compare(a, b));
  }

  /** Whether the participant is audible. Voice activity while muted or listen-only does not count. */
  isSpeaking(person: Participant): boolean {
    if (!this.speaking.has(person.id) || person.role === "listener") return false;
    return person.id === this.self.id ? !this.voice.muted : !person.muted;
  }

  toggleHand(): Promise<void> {
    return this.#page.attempt(this.#hand.toggle());
  }

  rename(name: string): Promise<void> {
    return this.#page.attempt(this.#room.setName(name).then(() => this.#connection.renamed(name)));
  }

  /** 0 to 2. */
  volumeOf(id: string): number {
    const person = this.person(id);
    return person ? this.#page.preferences.volumeOf(person.user) : 1;
  }

  /** Sets a participant's volume and stores it per user, across rooms. */
  setVolume(id: string, volume: number): void {
    const person = this.person(id);
    if (person) this.#page.preferences.setVolume(person.user, volume);
    this.#room.setVolume(id, volume);
    this.whispers.applyPlayback();
  }

  /** Whether the user controls who may invite. If guests are allowed, everyone may. */
  get controlsInvites(): boolean {
    return this.mayModerate && this.#client.guests === false && !this.inCall;
  }

  setSoundQuality(quality: number): Promise<void> {
    return this.#page.attempt(this.#room.setSoundQuality(quality));
  }

  allowInviting(allowed: boolean): Promise<void> {
    return this.#page.attempt(this.#room.allowInviting(allowed));
  }

  lock(locked: boolean): Promise<void> {
    return this.#page.attempt(this.#room.lock(locked));
  }

  /** Whether the user may record and the server supports it. */
  get mayRecord(): boolean {
    const lasting = this.#client.roomList?.rooms.get(this.name)?.lasting;
    if (!lasting || lasting.keep === 0 || lasting.textOnly || this.inCall || !this.#client.home?.files?.recording) return false;
    if (this.mayModerate) return true;
    return !this.listener && (lasting.record === "all" || (lasting.record === "members" && this.#client.guest === undefined));
  }

  /** Starts or stops recording. */
  record(...args: Parameters<VoiceRoom["record"]>): Promise<void> {
    return this.#page.attempt(this.#room.record(...args));
  }

  /** Participants can unmute themselves afterwards. */
  muteEveryone(): Promise<void> {
    return this.#page.attempt(this.#room.muteEveryone());
  }

  moderate(id: string, action: Moderation, role?: Role): Promise<void> {
    return this.#page.attempt(this.#room.moderate(id, action, role));
  }

  /** Moves `users`, or by default everyone else, to another room. */
  move(room: string, users?: readonly string[]): Promise<void> {
    return moveUsers(this.#page, this.#client, this.people, room, users);
  }

  resumePlayback(): Promise<void> {
    return this.#page.attempt(this.#room.resumePlayback());
  }

  async leave(): Promise<void> {
    this.close();
    await this.#room.leave().catch(() => {});
  }

  /** Closes the session and returns what another page needs to resume as the same participant. */
  suspend(): SuspendedSession | undefined {
    const { name, voice, video } = this;
    const suspended = {
      room: name, key: this.key, name: this.self.name, at: Date.now(), microphone: voice.hasMicrophone, camera: video.camera !== null,
      talks: voice.talks, deafened: voice.deafened, texts: this.chat.snapshot(), whisperTo: this.whispers.to,
    };
    this.close();
    const resume = this.#client.suspend();
    return resume === undefined ? undefined : { ...suspended, resume };
  }

  /** Restores the state saved by `suspend`. */
  restore({ deafened, talks, texts, whisperTo }: SuspendedSession): void {
    this.chat.restore(texts);
    if (deafened) this.voice.restoreDeafened(talks);
    if (whisperTo) this.whispers.restore(whisperTo);
  }

  /** Unsubscribes from the room. The connection stays open. */
  close(): void {
    clearTimeout(this.#rosterTimer);
    if (this.#stops.length > 0 && !this.inCall) this.#saveChat();
    for (const stop of this.#stops.splice(0)) stop();
  }

  /**
   * Saves private messages for a later return, since the server does not store them for guests. A private draft must
   * not become the room's draft, which is shown when reading the room without joining.
   */
  #saveChat(): void {
    const { kept, target } = this.chat;
    const { draft, entries } = this.chat.snapshot();
    const whispers = entries.filter(({ kind }) => kind === "whisper");
    this.#page.memory.saveChat(this.self.user, this.#chatId, { entries: whispers, draft: kept && !target ? "" : draft, target });
    if (target) this.chat.draft = "";
  }

  /** Keeps the unsent text of an encrypted room out of a later, unencrypted one of the same name. */
  get #chatId(): string {
    return this.key === undefined ? this.name : `${this.name} encrypted`;
  }

  #subscribe(publisher: AttributePublisher): (() => void)[] {
    const room = this.#room;
    const { language } = this.#page;
    return [
      this.#client.on("state", (state, { retryAt }) => {
        if (this.connection === "reconnecting" && state === "connected") this.announcer.announce(language.t.banner.back);
        if (this.connection !== "reconnecting" && state === "reconnecting") this.announcer.announce(language.t.banner.reconnecting);
        this.connection = state;
        this.retryAt = retryAt;
      }),
      this.#client.on("ended", ({ reason }) => this.#end(reason)),
      room.on("left", (reason, why) => {
        if (reason !== "closed") this.#end(why?.locked ? "locked" : reason);
      }),
      this.#client.on("roomSettings", () => this.#readSettings()),
      this.#client.ownState.on("pushToTalk", (held) => this.voice.pushRemotely(held)),
      this.#client.ownState.on("toggle", (what) => void (what === "mute" ? this.voice.toggleMuted() : this.voice.toggleDeafened())),
      room.on("participants", () => this.#rosterChanged()),
      room.on("participantJoined", (person) => this.#applyVolume(person)),
      room.on("participantUpdated", (person, before) => {
        if (before.role === "listener" && person.role !== "listener") this.layout.promote(person.id);
      }),
      ...announceRosterChanges(this.#page, this.#client, room, this.#chimes, this),
      room.on("media", (state, problem) => {
        this.media = state;
        if (problem || state === "connected") this.mediaProblem = problem;
      }),
      room.on("speaking", (id, speaking) => {
        if (speaking) this.#onSpeaking(id);
        else this.speaking.delete(id);
        // Announcing the speaker would be noise in a one-to-one call.
        if (!this.inCall) this.announcer.speaking(this.#speakerAnnouncement());
      }),
      room.on("whispering", (id, whispering) => {
        if (whispering) this.whispering.add(id);
        else this.whispering.delete(id);
      }),
      room.on("locked", (locked) => {
        this.locked = locked;
        this.announcer.announce(locked ? language.t.room.nowLocked : language.t.room.nowUnlocked);
      }),
      room.on("encryption", (status) => (this.encryption = status)),
      room.on("playbackBlocked", (blocked) => (this.playbackBlocked = blocked)),
      room.on("quality", (quality) => {
        this.quality = quality;
        publisher.quality(quality.score);
      }),
    ];
  }

  #mentionable(): Named[] {
    const people = this.people.map(({ user, name }) => ({ id: user, name }));
    return this.mayModerate ? [{ id: "*", name: this.#page.language.t.chat.everyone }, ...people] : people;
  }

  #end(reason: RoomLeftReason | "locked"): void {
    this.close();
    this.#ended(reason);
  }

  #onSpeaking(id: string): void {
    this.speaking.add(id);
    const person = this.person(id);
    if (person && this.isSpeaking(person)) this.layout.promote(id);
  }

  #readSettings(): void {
    const settings = this.#client.roomSettings;
    this.settings = settings?.room === this.name ? settings : undefined;
    if (this.settings?.textOnly) void this.video.stopPublishing();
  }

  #applyVolume({ id, user }: Participant): void {
    const volume = this.#page.preferences.volumeOf(user);
    if (volume !== 1) this.#room.setVolume(id, volume);
  }

  #rosterChanged(): void {
    this.#permission.sync();
    if (!this.layout.active) return this.#readRoster();
    // Local changes are not throttled.
    this.self = this.#room.self;
    this.#rosterTimer ??= setTimeout(() => this.#readRoster(), rosterThrottleMs);
  }

  /** The local participant first, then in join order. */
  #compare(a: Participant, b: Participant): number {
    const own = Number(b.id === this.self.id) - Number(a.id === this.self.id);
    return own || a.joinedAt - b.joinedAt || (a.id < b.id ? -1 : 1);
  }

  #readRoster(): void {
    clearTimeout(this.#rosterTimer);
    this.#rosterTimer = undefined;
    const { self, participants, inviting, soundQuality } = this.#room;
    this.self = self;
    this.inviting = inviting;
    this.soundQuality = soundQuality;
    const others = [...participants.values()].filter((person) => person.id !== self.id);
    this.people = [self, ...others.sort((a, b) => this.#compare(a, b))];
    this.layout.update(this.people);
    void this.video.follow(this.people);
    for (const id of this.speaking) if (!participants.has(id)) this.speaking.delete(id);
  }

  #speakerAnnouncement(): string {
    const { language } = this.#page;
    const names = this.speakers.map((person) => person.name);
    return names.length === 0 ? "" : language.t.room.speaks(language.list(names.slice(0, 3)), names.length);
  }
}
