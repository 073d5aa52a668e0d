import type { Client } from "../client.js";
import { onAbort } from "../core/abort.js";
import { HubbubError, toHubbubError } from "../core/errors.js";
import { listMicrophones, type AudioDevice, type MicrophoneError } from "../media/microphone.js";
import type { MicrophoneProblem } from "../media/microphone.js";
import type { Room } from "../room.js";
import { rememberDevice } from "../voice/chosen-devices.js";
import { chimeOnCapture } from "../voice/capture-chime.js";
import { VoiceController, type Stay } from "../voice/controller.js";
import { roomDevices } from "../voice/room-devices.js";
import type { Seat } from "../voice/seat.js";
import { CaptureNotice } from "./capture-notice.js";
import type { ControlledElement, ControllerView } from "./controller-types.js";
import { continues, Credentials, type Token } from "./credentials.js";
import { EncryptedRoomMemory, encryptionOptions } from "./encryption-options.js";
import { refusesThisPage } from "./origin.js";
import { isUnannounced } from "./recording-watch.js";
import { restrictionOf, type Restriction } from "./restriction.js";
import { forwardEvents } from "./room-events.js";
import { roomIdOf, saveSession, takeSavedSession, type SavedSession } from "./saved-session.js";
import { assertCurrent, newClient, sharedVoiceOf, updateOptions, type Visit } from "./visit.js";
import { problemOf, problemOfError, type Problem } from "./words.js";

/** Milliseconds within which a new token function must show that the user is still the same. */
const TOKEN_TIMEOUT = 10_000;

const NOTHING_SHOWN = { recorded: false, broadcast: false, transcribed: false };

/**
 * Adapts `<hubbub-room>` to the voice controller. It turns changes of the element's properties into a client and a join,
 * and shows what becomes of that seat.
 */
export class RoomController {
  /** The name that the user entered. */
  enteredName = "";
  readonly notice: CaptureNotice;
  readonly #element: ControlledElement;
  readonly #view: ControllerView;
  readonly #encrypted = new EncryptedRoomMemory();
  #visit: Visit | undefined;
  /** The room on display, and the functions that stop following it. */
  #shown: { readonly room: Room; readonly stops: (() => void)[] } | undefined;
  #entering: Promise<Room> | undefined;
  /** Set while changes wait to be applied. */
  #pending: ReturnType<typeof setTimeout> | undefined;
  #stopMirroring: (() => void) | undefined;
  #wasRemoved = false;
  /** The mute state while there is no seat, so that no later visit starts with an open microphone. */
  #muted = false;
  /** The page has set `muted` to false, which is not applied yet. */
  #unmuting = false;
  #mutedForRecording = false;
  /** A restriction has applied since the user last spoke. */
  #wasRestricted = false;
  /** Guest token, to keep the identity when rejoining that server. */
  #guest: { server: string | undefined; token: string } | undefined;
  #problem: Problem | undefined;
  #microphoneError: MicrophoneError | undefined;
  /** The seat's `microphoneError` that was last reported. */
  #reportedError: unknown;
  #microphones: readonly AudioDevice[] = [];

  constructor(element: ControlledElement, view: ControllerView) {
    this.#element = element;
    this.#view = view;
    this.notice = new CaptureNotice(element, () => this.room, view.render);
  }

  /** Whether a room is joined or being joined. */
  get active(): boolean {
    return this.#visit !== undefined;
  }

  get room(): Room | undefined {
    return this.#shown?.room;
  }

  get muted(): boolean {
    const intended = this.#seat ? !this.#seat.talks : this.#muted;
    return (this.room?.publishing.muted ?? intended) && !this.#unmuting;
  }

  /** Whether the user was muted on joining because of a recording, broadcast or transcription. */
  get mutedForRecording(): boolean {
    return this.#mutedForRecording;
  }

  /** The room that a host has moved the user to. */
  get movedTo(): string | undefined {
    return this.room?.name === this.#visit?.room ? undefined : this.room?.name;
  }

  /** What keeps the user from speaking, or `lifted` from its end until they unmute. */
  get restriction(): Restriction | "lifted" | undefined {
    if (!this.room) return undefined;
    const lifted = this.#wasRestricted && this.muted ? "lifted" : undefined;
    return restrictionOf(this.room.self, this.#visit?.client?.ownState.current) ?? lifted;
  }

  get reconnecting(): boolean {
    return this.#visit?.client?.state === "reconnecting";
  }

  /** Why the last join failed or the last session ended. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  get microphoneProblem(): MicrophoneProblem | undefined {
    return this.#microphoneError?.reason;
  }

  get microphones(): readonly AudioDevice[] {
    return this.#microphones;
  }

  join(): Promise<Room> {
    if (this.#pending !== undefined) this.#apply();
    if (!this.#visit || !this.#entering) this.#entering = this.#enter();
    return this.movedTo !== undefined && this.room ? Promise.resolve(this.room) : this.#entering;
  }

  async leave(): Promise<void> {
    const [visit, seat, room] = [this.#visit, this.#seat, this.room];
    this.#forget();
    await (visit?.borrowed ? seat?.leave() : visit?.client?.close());
    if (room) this.#view.emit("left", "left");
  }

  /** Mutes immediately, or unmutes with the other pending changes. Outside a room, defers to the `muted` attribute. */
  setMuted(muted: boolean): void {
    if (!this.#visit) this.#muted = false;
    else if (muted) {
      this.#muted = true;
      this.#unmuting = false;
      void this.#attempt(this.#seat?.setMuted(true));
    } else if (this.muted) {
      this.#unmuting = true;
      this.changed();
    }
  }

  selectMicrophone(deviceId: string): void {
    void this.#attempt(this.room?.acquireMicrophone({ deviceId }).then(() => rememberDevice("microphone", deviceId)));
  }

  async refreshMicrophones(): Promise<void> {
    this.#microphones = this.room?.microphone ? await listMicrophones().catch(() => []) : [];
    this.#view.render();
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

  /** Disconnects and saves the session, so that the tab's next page can resume it. */
  suspend(): void {
    const [visit, room] = [this.#visit, this.room];
    if (!visit?.client || visit.borrowed || !room) return;
    const { subject } = visit.credentials;
    const saved = {
      at: Date.now(),
      name: this.#element.name,
      movedTo: this.movedTo,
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

  get #seat(): Seat<Room> | undefined {
    return this.#visit?.stay?.seat;
  }

  get #roomId(): string {
    return roomIdOf(this.#element.server, this.#element.room);
  }

  /** Brings the session in line with the attributes and properties. */
  #apply(): void {
    clearTimeout(this.#pending);
    this.#pending = undefined;
    const [visit, element] = [this.#visit, this.#element];
    const removed = this.#wasRemoved && !element.isConnected;
    this.#wasRemoved = false;
    const isOtherRoom = visit?.room !== element.room || visit.server !== element.server;
    const isUnwanted = removed || !element.room || visit?.borrowed !== element.client;
    if (!visit) this.#resume();
    else if (visit.isMirror && (isUnwanted || isOtherRoom || visit.key !== element.roomKey)) this.#forget();
    else if (isUnwanted) void this.leave();
    else if (visit.credentials.excludes(element.token)) this.#userChanged();
    else if (isOtherRoom) this.#move(visit);
    // An open microphone must not go on in the same room without encryption.
    else if (visit.key !== element.roomKey) void (element.roomKey === undefined ? this.leave() : this.#move(visit));
    else if (visit.checking) return;
    else if (visit.token !== element.token) void this.#replaceToken(visit, element.token);
    else if (this.room) this.#applyInRoom(visit);
    if (this.room && this.room.captions.enabled !== element.captions) this.#applyCaptions(this.room);
    this.#mirrorHooks();
    this.notice.poll(!this.#visit);
  }

  #applyInRoom(visit: Visit): void {
    updateOptions(visit, this.#element);
    if (!this.#unmuting) return;
    this.#unmuting = false;
    void this.#attempt(this.#seat?.setMuted(false));
  }

  #applyCaptions(room: Room): void {
    const wanted = this.#element.captions;
    room.captions.setEnabled(wanted).catch((cause: unknown) => {
      if (!wanted || room !== this.room) return;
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
    this.notice.noteRecording(this.#roomId, saved.recorded);
    this.#entering = this.#enter({ saved, muted: saved.muted });
    this.#entering.catch(() => undefined); // it is shown
  }

  /** Shows the element's room whenever the hooks of its React provider have joined it. */
  #mirrorHooks(): void {
    const voice = this.#element.isConnected ? sharedVoiceOf(this.#element.client) : undefined;
    const mirror = () => {
      const { stay, room } = voice ?? {};
      const isOurs = room && room === stay?.seat.room && room.name === this.#element.room;
      if (!voice || !isOurs || this.#visit || room.key !== this.#element.roomKey) return;
      const visit = this.#begin(new Credentials(undefined, () => {}));
      Object.assign(visit, { isMirror: true, client: visit.borrowed });
      if (room.captions.enabled) this.#element.captions = true;
      this.#entering = Promise.resolve(room);
      this.#followStay(visit, voice, stay);
    };
    this.#stopMirroring?.();
    this.#stopMirroring = voice?.on("changed", mirror);
    mirror();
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
    if (visit.isMirror) return; // the provider renews its session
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

  #begin(credentials: Credentials): Visit {
    const { server, room, roomKey: key, token, client: borrowed } = this.#element;
    const visit = { server, room, key, token, credentials, borrowed, over: new AbortController() };
    this.#visit = visit;
    this.#problem = this.#microphoneError = undefined;
    this.notice.poll(false);
    return visit;
  }

  /** `credentials`: of the visit that this one continues in another room. */
  async #enter({
    saved,
    muted = this.#element.muted,
    credentials,
  }: { saved?: SavedSession; muted?: boolean; credentials?: Credentials } = {}): Promise<Room> {
    const own: Credentials =
      credentials ?? new Credentials(saved?.subject, () => own === this.#visit?.credentials && this.#userChanged());
    const visit = this.#begin(own);
    const requestedAt = Date.now();
    const name = saved?.movedTo ?? visit.room;
    const mutesIn = this.#mutesUnannounced(name, saved !== undefined);
    this.#muted = muted;
    this.#view.render();
    try {
      const client = await this.#connect(visit, saved);
      assertCurrent(visit);
      const encryptionWorker = this.#view.workerFactory?.();
      const encryption = {
        ...encryptionOptions(name, visit.key, saved),
        ...(encryptionWorker && { encryptionWorker }),
      };
      this.#encrypted.check(this.#roomId, visit.key);
      const voice = this.#voiceOf(visit, client);
      const request = { devices: roomDevices(), muted: this.#muted, claim: saved?.claim, requestedAt, mutesIn };
      const stay = voice.join(name, { ...encryption, ...request, seated: chimeOnCapture });
      const { seat } = stay;
      this.#followStay(visit, voice, stay);
      await seat.settled();
      if (!seat.room && seat.error) throw seat.error;
      assertCurrent(visit);
      return seat.room!;
    } catch (cause) {
      const error = toHubbubError(cause);
      // Else it was left meanwhile.
      if (visit === this.#visit) this.#fail(error);
      throw error;
    }
  }

  async #connect(visit: Visit, saved: SavedSession | undefined): Promise<Client> {
    const isSameUser = await visit.credentials.adopt(visit.token, { prefetch: true });
    if (!isSameUser && visit === this.#visit) this.#userChanged();
    assertCurrent(visit);
    const guest = this.#guest?.server === visit.server ? this.#guest?.token : undefined;
    visit.client = visit.borrowed ?? newClient(visit, this.#element, this.#view, { guest, resume: saved?.resume });
    await visit.client.connect();
    return visit.client;
  }

  #voiceOf(visit: Visit, client: Client): VoiceController<Room> {
    const shared = sharedVoiceOf(client);
    const voice = shared ?? new VoiceController<Room>(client);
    if (!shared) onAbort(visit.over.signal, () => voice.close());
    const stopMoves = client.on("moved", (move) => this.#element.followMoves && voice.follow(move));
    onAbort(visit.over.signal, stopMoves);
    return voice;
  }

  /** Returns whether a room captures audio that the user was not shown now. A resumed session has shown it all. */
  #mutesUnannounced(name: string, isResumed: boolean): (room: Room) => boolean {
    const { recorded, broadcast, transcribing } = this.notice;
    const shown = { recorded, broadcast: isResumed || broadcast !== undefined, transcribed: isResumed || transcribing };
    return (room) => {
      this.#mutedForRecording = isUnannounced(room, room.name === name ? shown : NOTHING_SHOWN);
      if (this.#mutedForRecording) this.#unmuting = false;
      return this.#mutedForRecording;
    };
  }

  #followStay(visit: Visit, voice: VoiceController<Room>, stay: Stay<Room>): void {
    visit.stay = stay;
    const update = () => visit === this.#visit && this.#seatChanged(visit, stay);
    onAbort(visit.over.signal, voice.on("changed", update));
    update();
  }

  #seatChanged(visit: Visit, stay: Stay<Room>): void {
    const { seat } = stay;
    if (seat.state === "closed") return this.#seatClosed(visit, seat);
    if (this.room && this.room !== seat.room) {
      this.#hide();
      this.#view.emit("left", "left");
    }
    if (seat.microphoneError !== this.#reportedError) {
      this.#reportedError = seat.microphoneError;
      this.#reportMicrophone(seat.microphoneError);
    }
    const hasArrived = visit === this.#visit && seat.state === "seated" && !this.room;
    if (hasArrived && seat.room) this.#show(visit, stay, seat.room);
    this.#view.render();
  }

  #seatClosed(visit: Visit, { departure, error }: Seat<Room>): void {
    if (error && !departure) return this.#fail(toHubbubError(error));
    const { reason = "left", why } = departure ?? {};
    const wasShown = this.room !== undefined;
    this.#problem = why?.locked ? "locked" : problemOf(why?.encryption ?? why?.cause ?? reason);
    this.#forget();
    if (!visit.borrowed) void visit.client?.close();
    if (wasShown) this.#view.emit("left", reason);
  }

  #show(visit: Visit, { move, refusal }: Stay<Room>, room: Room): void {
    const { server, client } = visit;
    const render = () => this.#view.render();
    const noteKey = (key: string) => this.#view.keyChanged((visit.key = key));
    const noteRecording = () => this.notice.noteRecording(roomIdOf(server, room.name), room.recording !== undefined);
    const noteRestriction = () => (this.#wasRestricted ||= restrictionOf(room.self, undefined) !== undefined);
    const noteState = () => {
      if (client?.guest !== undefined) this.#guest = { server, token: client.guest };
      render();
    };
    const stops = [
      ...(client ? [client.ownState.on("changed", render), client.on("state", noteState)] : []),
      room.on("key", noteKey),
      room.on("recording", noteRecording),
      room.on("participants", noteRestriction),
      room.on("muted", (muted) => {
        this.#unmuting = this.#mutedForRecording = false;
        this.#wasRestricted &&= muted || room.self.serverMuted === true;
      }),
      room.on("microphone", (track) => {
        if (track) this.#microphoneError = undefined;
        void this.refreshMicrophones();
      }),
    ];
    this.#shown = { room, stops };
    stops.push(...forwardEvents(room, this.#element, this.#view));
    // A resumed participant may still have the choice of the previous page.
    if (room.captions.status) this.#applyCaptions(room);
    void this.refreshMicrophones();
    noteState();
    noteRecording();
    noteRestriction();
    this.changed();
    if (room.key !== undefined && room.key !== visit.key) noteKey(room.key); // changed while joining
    this.#view.emit("joined", room);
    if (move) this.#view.emit("moved", move);
    if (refusal) this.#view.emit("failed", toHubbubError(refusal));
    if (this.#mutedForRecording) this.#view.emit("muted", true);
    this.#view.emit("people", this.#element.people);
  }

  #hide(): void {
    for (const stop of this.#shown?.stops ?? []) stop();
    this.#shown = undefined;
    this.#unmuting = this.#mutedForRecording = this.#wasRestricted = false;
  }

  #forget(): void {
    if (!this.#visit) return;
    if (this.#seat) this.#muted = !this.#seat.talks;
    this.#visit.over.abort();
    this.#visit = undefined;
    this.#hide();
    this.changed();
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

  /** By name, because a page's client may be of another copy of the library. */
  #reportMicrophone(error: unknown): void {
    if (!(error instanceof Error) || error.name !== "MicrophoneError") return;
    this.#microphoneError = error as MicrophoneError;
    this.#view.render();
    this.#view.emit("failed", this.#microphoneError);
  }

  /** Awaits an action, and reports a `MicrophoneError` from it. */
  async #attempt(action: Promise<void> | undefined): Promise<void> {
    await action?.catch((error: unknown) => this.#reportMicrophone(error));
    this.#view.render();
  }
}
