import type { Client } from "../client.js";
import { onAbort } from "../core/abort.js";
import { HubbubError, toHubbubError } from "../core/errors.js";
import { listMicrophones, MicrophoneError, type AudioDevice, type MicrophoneProblem } from "../media/microphone.js";
import type { Room } from "../room.js";
import { continues, Credentials, type Token } from "./credentials.js";
import { rememberMicrophone } from "./chosen-microphone.js";
import type { ControlledElement, ControllerView } from "./controller-types.js";
import { EncryptedRoomMemory, encryptionOptions, watchWorker } from "./encryption-options.js";
import { refusesThisPage } from "./origin.js";
import type { BroadcastStatus } from "../core/protocol.js";
import { isUnannounced, RecordingWatch, type Capture } from "./recording-watch.js";
import { restrictionOf, type Restriction } from "./restriction.js";
import { roomIdOf, saveSession, takeSavedSession, type SavedSession } from "./saved-session.js";
import { assertCurrent, joinRoom, newClient, type Visit } from "./visit.js";
import { problemOf, problemOfError, type Problem } from "./words.js";

/** Larger rooms would flood screen readers with join and leave announcements. */
const MAX_ANNOUNCED = 25;

/** Milliseconds within which a new token function must show that the user is still the same. */
const TOKEN_TIMEOUT = 10_000;

/** The session lifecycle of `<hubbub-room>`: joins, moves, resumes and leaves as the element's properties change. */
export class RoomController {
  /** The name that the user entered. */
  enteredName = "";
  readonly #element: ControlledElement;
  readonly #view: ControllerView;
  readonly #encrypted = new EncryptedRoomMemory();
  #visit: Visit | undefined;
  #room: Room | undefined;
  #entering: Promise<Room> | undefined;
  /** Set while changes wait to be applied. */
  #pending: ReturnType<typeof setTimeout> | undefined;
  #wasRemoved = false;
  /** Outlives a visit, so that no later one starts with an open microphone. */
  #muted = false;
  /** The page has set `muted` to false, which is not applied yet. */
  #unmuting = false;
  #mutedForRecording = false;
  /** A restriction has applied since the user last spoke. */
  #wasRestricted = false;
  #watch: RecordingWatch | undefined;
  /** The `#roomId` of the room that was last known to be recorded. */
  #recordedRoomId: string | undefined;
  /** The result of the last poll, and the `#roomId` of its room. */
  #polled: (Capture & { id: string }) | undefined;
  /** Guest token, to keep the identity when rejoining that server. */
  #guest: { server: string | undefined; token: string } | undefined;
  #problem: Problem | undefined;
  #microphoneProblem: MicrophoneProblem | undefined;
  #microphones: readonly AudioDevice[] = [];

  constructor(element: ControlledElement, view: ControllerView) {
    this.#element = element;
    this.#view = view;
  }

  /** Whether a room is joined or being joined. */
  get active(): boolean {
    return this.#visit !== undefined;
  }

  get room(): Room | undefined {
    return this.#room;
  }

  get muted(): boolean {
    return (this.#room?.publishing.muted ?? this.#muted) && !this.#unmuting;
  }

  /** Whether the user was muted on joining because of a recording, broadcast or transcription. */
  get mutedForRecording(): boolean {
    return this.#mutedForRecording;
  }

  /** What keeps the user from speaking, or `lifted` from its end until they unmute. */
  get restriction(): Restriction | "lifted" | undefined {
    if (!this.#room) return undefined;
    const lifted = this.#wasRestricted && this.muted ? "lifted" : undefined;
    return restrictionOf(this.#room.self, this.#visit?.client?.ownState.current) ?? lifted;
  }

  /** The broadcast of the joined room, or else of the element's room. */
  get broadcast(): BroadcastStatus | undefined {
    if (this.#room) return this.#room.broadcast;
    return this.#polled?.id === this.#roomId ? this.#polled.broadcast : undefined;
  }

  /** Whether the server transcribes the joined room, or else the element's room. */
  get transcribing(): boolean {
    if (this.#room)
      return this.#room.captions.status?.transcribing === true || this.#room.recording?.transcript === true;
    return this.#polled?.id === this.#roomId && this.#polled.transcribing === true;
  }

  /** Whether the joined room, or else the element's room, is being recorded. */
  get recorded(): boolean {
    return this.#room ? this.#room.recording !== undefined : this.#recordedRoomId === this.#roomId;
  }

  get reconnecting(): boolean {
    return this.#visit?.client?.state === "reconnecting";
  }

  /** Why the last join failed or the last session ended. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  get microphoneProblem(): MicrophoneProblem | undefined {
    return this.#microphoneProblem;
  }

  get microphones(): readonly AudioDevice[] {
    return this.#microphones;
  }

  join(): Promise<Room> {
    if (this.#pending !== undefined) this.#apply();
    if (!this.#visit || !this.#entering) this.#entering = this.#enter();
    return this.#entering;
  }

  async leave(): Promise<void> {
    const [visit, room] = [this.#visit, this.#room];
    this.#forget();
    this.#view.render();
    await (visit?.borrowed ? room?.leave() : visit?.client?.close());
    if (room) this.#view.emit("left", "left");
  }

  /** Mutes immediately, or unmutes with the other pending changes. Outside a room, defers to the `muted` attribute. */
  setMuted(muted: boolean): void {
    if (!this.#visit) this.#muted = false;
    else if (muted) this.#mute();
    else if (this.muted) {
      this.#unmuting = true;
      this.changed();
    }
  }

  selectMicrophone(deviceId: string): void {
    void this.#acquire((room) => room.acquireMicrophone({ deviceId }).then(() => rememberMicrophone(deviceId)));
  }

  /** Leaves after the current task, unless the element was only moved within the page. */
  detached(): void {
    this.#wasRemoved = true;
    this.changed();
  }

  /** Renders now, and applies the element's attributes and properties after the current task. */
  changed(): void {
    this.#view.render();
    // Not a microtask: frameworks spread one update over several.
    this.#pending ??= setTimeout(() => this.#apply());
  }

  /** Brings the session in line with the attributes and properties. */
  #apply(): void {
    clearTimeout(this.#pending);
    this.#pending = undefined;
    const [visit, token, removed] = [this.#visit, this.#element.token, this.#wasRemoved && !this.#element.isConnected];
    this.#wasRemoved = false;
    if (!visit) this.#resume();
    else if (removed || !this.#element.room) void this.leave();
    else if (visit.borrowed !== this.#element.client) void this.leave();
    else if (visit.credentials.excludes(token)) this.#userChanged();
    else if (visit.room !== this.#element.room || visit.server !== this.#element.server) this.#move(visit);
    // An open microphone must not go on in the same room without encryption.
    else if (visit.key !== this.#element.roomKey)
      void (this.#element.roomKey === undefined ? this.leave() : this.#move(visit));
    else if (visit.checking) return;
    else if (visit.token !== token) void this.#replaceToken(visit, token);
    else if (this.#unmuting && this.#room) {
      this.#unmuting = false;
      void this.#acquire((room) => room.setMuted(false));
    }
    if (this.#room && this.#room.captions.enabled !== this.#element.captions) this.#applyCaptions(this.#room);
    this.#watchRecording();
  }

  #applyCaptions(room: Room): void {
    const wanted = this.#element.captions;
    room.captions.setEnabled(wanted).catch((cause: unknown) => {
      if (!wanted || room !== this.#room) return;
      this.#element.captions = false;
      this.#view.emit("failed", toHubbubError(cause));
    });
  }

  /** Continues the session that the same user had before a reload. The token and the key may be set late. */
  #resume(): void {
    const { token, roomKey } = this.#element;
    const fits = ({ subject, encrypted = false }: SavedSession) =>
      encrypted === (roomKey !== undefined) && (typeof token === "function" || continues(subject, token));
    const mayResume = this.#element.isConnected && !this.#entering && !this.#element.client;
    const saved = mayResume ? takeSavedSession(this.#roomId, fits) : undefined;
    if (!saved) return;
    this.enteredName = saved.name;
    if (saved.captions) this.#element.captions = true;
    if (saved.recorded) this.#recordedRoomId = this.#roomId;
    this.#entering = this.#enter({ saved, muted: saved.muted });
    this.#entering.catch(() => undefined); // it is shown
  }

  #move({ credentials }: Visit): void {
    const { muted } = this.#element;
    void this.leave();
    this.#entering = this.#enter({ credentials, muted });
    this.#entering.catch(() => undefined); // it is shown
  }

  /** Ends the session unless the token is shown to be the same user's. */
  async #replaceToken(visit: Visit, token: Token): Promise<void> {
    const { credentials } = visit;
    visit.token = token;
    visit.checking = true;
    const before = credentials.token;
    const failed = (error: HubbubError) => visit === this.#visit && this.#fail(error);
    const timer = setTimeout(failed, TOKEN_TIMEOUT, new HubbubError(0, "timeout", "the token function timed out"));
    const same = await credentials.adopt(token).catch((cause: unknown) => void failed(toHubbubError(cause)));
    clearTimeout(timer);
    visit.checking = false;
    if (visit !== this.#visit) return;
    if (!same) return this.#userChanged();
    if (credentials.token !== undefined && credentials.token !== before) visit.client?.setToken(credentials.token);
    this.changed();
  }

  #userChanged(): void {
    this.#guest = undefined;
    this.#view.userChanged?.();
    void this.leave();
  }

  #mute(): void {
    this.#muted = true;
    this.#unmuting = false;
    void this.#acquire((room) => room.setMuted(true));
  }

  /** `credentials`: of the visit that this one continues in another room. */
  async #enter({
    saved,
    muted = this.#element.muted,
    credentials,
  }: { saved?: SavedSession; muted?: boolean; credentials?: Credentials } = {}): Promise<Room> {
    const own: Credentials =
      credentials ?? new Credentials(saved?.subject, () => own === this.#visit?.credentials && this.#userChanged());
    const visit: Visit = (this.#visit = {
      server: this.#element.server,
      room: this.#element.room,
      key: this.#element.roomKey,
      token: this.#element.token,
      credentials: own,
      borrowed: this.#element.client,
      over: new AbortController(),
    });
    // A resumed session has shown the broadcast and the transcription before the reload.
    const shown = {
      recorded: this.recorded,
      broadcast: !!(saved ?? this.broadcast),
      transcribed: !!saved || this.transcribing,
    };
    this.#muted = muted;
    this.#problem = this.#microphoneProblem = undefined;
    this.#watchRecording();
    this.#view.render();
    try {
      if (!(await own.adopt(visit.token, { prefetch: true })) && visit === this.#visit) this.#userChanged();
      assertCurrent(visit);
      const guest = this.#guest?.server === visit.server ? this.#guest?.token : undefined;
      const client = visit.borrowed ?? newClient(visit, this.#element, this.#view, { guest, resume: saved?.resume });
      visit.client = client;
      const room = await this.#joinRoom(visit, client, saved);
      assertCurrent(visit);
      // No audio has been sent yet: the media connection is still being set up.
      this.#mutedForRecording = isUnannounced(room, shown) && !room.muted && !this.#muted;
      if (this.#mutedForRecording) this.#unmuting = false;
      if ((this.#muted || this.#mutedForRecording) && !room.muted) room.setMuted(true).catch(() => undefined);
      this.#follow(visit, client, room);
      return room;
    } catch (cause) {
      const error = toHubbubError(cause);
      // Else it was left meanwhile.
      if (visit === this.#visit) this.#fail(error);
      throw error;
    }
  }

  async #joinRoom(visit: Visit, client: Client, saved: SavedSession | undefined): Promise<Room> {
    await client.connect();
    assertCurrent(visit);
    const encryptionWorker = this.#view.workerFactory?.();
    const options = {
      ...encryptionOptions(visit.room, visit.key, saved),
      ...(encryptionWorker && { encryptionWorker }),
      muted: this.#muted,
      claim: saved?.claim,
    };
    this.#encrypted.check(this.#roomId, visit.key);
    return joinRoom(visit, client, options, (error) => this.#noMicrophone(error));
  }

  #follow(visit: Visit, client: Client, room: Room): void {
    const { server, room: name } = visit;
    const noteKey = (key: string) => this.#view.keyChanged((visit.key = key));
    this.#room = room;
    this.#muted = room.muted;
    const show = () => this.#view.render();
    const noteState = () => {
      if (client.guest !== undefined && room === this.#room) this.#guest = { server, token: client.guest };
      show();
    };
    const noteRecording = () => {
      this.#recordedRoomId = room.recording && roomIdOf(server, name);
      show();
    };
    // A listener has no mute button, and a promotion must not open the microphone.
    const muteListener = () => {
      this.#wasRestricted ||= restrictionOf(room.self, undefined) !== undefined;
      if (room.self.role === "listener" && !room.muted) this.#mute();
    };
    onAbort(visit.over.signal, client.ownState.on("changed", show));
    onAbort(visit.over.signal, client.on("state", noteState));
    room.on("key", noteKey);
    room.on("recording", noteRecording);
    room.on("broadcast", () => this.#view.render());
    room.captions.on("change", show);
    room.captions.on("entries", show);
    room.captions.on("caption", (caption) => this.#view.emit("caption", caption));
    // A resumed participant may still have the choice of the previous page.
    if (room.captions.status) this.#applyCaptions(room);
    room.on("participants", () => {
      muteListener();
      show();
      this.#view.emit("people", this.#element.people);
    });
    const announce = (event: "joined" | "left", name: string) =>
      room.participants.size <= MAX_ANNOUNCED && this.#view.announce(event, name);
    room.on("participantJoined", ({ name }) => announce("joined", name));
    room.on("participantLeft", ({ name }) => announce("left", name));
    room.on("speaking", (id, speaking) => {
      const participant = room.participants.get(id);
      if (!participant) return;
      show();
      this.#view.emit("speaking", { participant, speaking });
    });
    room.on("muted", (muted) => {
      this.#muted = muted;
      this.#unmuting = this.#mutedForRecording = false;
      this.#wasRestricted &&= muted || room.self.serverMuted === true;
      show();
      this.#view.emit("muted", muted);
    });
    room.on("microphone", (track, error) => {
      if (track) this.#microphoneProblem = undefined;
      if (error) this.#noMicrophone(error);
      void this.refreshMicrophones();
    });
    for (const event of ["media", "playbackBlocked", "publishing"] as const) room.on(event, show);
    watchWorker(room, (error) => this.#view.emit("failed", error));
    room.on("left", (reason, why) => {
      if (room !== this.#room) return; // by `leave`
      this.#forget();
      this.#problem = why?.locked ? "locked" : problemOf(why?.encryption ?? why?.cause ?? reason);
      if (!visit.borrowed) void client.close();
      show();
      this.#view.emit("left", reason);
    });
    void this.refreshMicrophones();
    noteState();
    noteRecording();
    muteListener();
    this.changed();
    if (room.key !== undefined && room.key !== visit.key) noteKey(room.key); // changed while joining
    this.#view.emit("joined", room);
    if (this.#mutedForRecording) this.#view.emit("muted", true);
    this.#view.emit("people", this.#element.people);
  }

  #fail(error: HubbubError): void {
    const server = this.#visit?.server;
    void this.leave();
    this.#problem = problemOfError(error);
    this.#view.render();
    this.#view.emit("failed", error);
    if (error.reason === "unreachable") void this.#explainUnreachable(server);
  }

  async #explainUnreachable(server: string | undefined): Promise<void> {
    if (!(await refusesThisPage(server)) || this.#problem !== "unreachable") return;
    this.#problem = "refused";
    this.#view.render();
  }

  #forget(): void {
    if (!this.#visit) return;
    this.#visit.over.abort();
    this.#visit = this.#room = undefined;
    this.#unmuting = this.#mutedForRecording = this.#wasRestricted = false;
    // Only to watch for a recording again.
    this.changed();
  }

  /** Outside a room, keeps the recording notice current. */
  #watchRecording(): void {
    const target = { server: this.#element.server, room: this.#element.room, token: this.#element.token };
    const wanted = this.#element.isConnected && !this.#visit && target.room !== "";
    if (wanted && this.#watch?.update(target)) return;
    this.#watch?.close();
    this.#watch = undefined;
    if (!wanted) return;
    this.#watch = new RecordingWatch(this.#element, target, (capture) => {
      this.#polled = { ...capture, id: roomIdOf(target.server, target.room) };
      this.#recordedRoomId = capture.recorded ? roomIdOf(target.server, target.room) : undefined;
      this.#view.render();
    });
  }

  #noMicrophone(error: MicrophoneError): void {
    this.#microphoneProblem = error.reason;
    this.#view.render();
    this.#view.emit("failed", error);
  }

  /** Runs an action and reports a `MicrophoneError` from it. */
  async #acquire(action: (room: Room) => Promise<void>): Promise<void> {
    if (!this.#room) return;
    try {
      await action(this.#room);
    } catch (error) {
      if (error instanceof MicrophoneError) this.#noMicrophone(error);
    }
    this.#view.render();
  }

  async refreshMicrophones(): Promise<void> {
    this.#microphones = this.#room?.microphone ? await listMicrophones().catch(() => []) : [];
    this.#view.render();
  }

  /** Disconnects and saves the session, so that the tab's next page can resume it. */
  suspend(): void {
    const [visit, room] = [this.#visit, this.#room];
    if (!visit?.client || visit.borrowed || !room) return;
    const { subject } = visit.credentials;
    const saved = {
      at: Date.now(),
      name: this.#element.name,
      claim: room.claim,
      muted: room.muted,
      recorded: room.recording !== undefined,
      encrypted: visit.key !== undefined,
      encryptionMemory: room.encryptionMemory,
      captions: room.captions.enabled,
    };
    this.#forget();
    const resume = visit.client.suspend();
    if (resume !== undefined && subject !== undefined)
      saveSession(roomIdOf(visit.server, visit.room), { ...saved, resume, subject });
  }

  get #roomId(): string {
    return roomIdOf(this.#element.server, this.#element.room);
  }
}
