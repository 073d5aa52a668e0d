import { LONG_ABSENCE } from "../connection/absence.js";
import { Emitter } from "../core/emitter.js";
import { HubbubError } from "../core/errors.js";
import { omit } from "../core/omit.js";
import type { JoinOptions } from "../media/room-options.js";
import { startsMuted, type MuteMemory } from "./kept-mute.js";
import { showOnLockScreen } from "./lock-screen.js";
import { assertUnrestricted, restrictionOf } from "./restriction.js";
import { SeatMute } from "./seat-mute.js";
import type { Departure, Devices, Failure, SeatClient, SeatOptions, SeatRoom } from "./types.js";

/** Milliseconds that a seat waits for the microphone. After that, a permission prompt is probably open. */
const MICROPHONE_WAIT = 1_000;

const NOT_FOR_THE_CLIENT = [
  "microphone",
  "camera",
  "devices",
  "memory",
  "ready",
  "waitsForServer",
  "mutesIn",
  "seated",
  "title",
] as const;

/** A seat's states, in their order. Only `waiting` leads back. */
export type SeatState =
  /** The join is under way. No device has been requested. */
  | "joining"
  /** The join has failed for want of a connection, and is repeated once there is one. */
  | "waiting"
  /** The server has admitted a user who may speak, and their microphone is being opened. Nothing is sent or played. */
  | "opening"
  /** The user is in the room and hears it. A microphone that is still behind a prompt is added when it opens. */
  | "seated"
  /** The join has failed or was cancelled, or the room was left. Its devices are released. */
  | "closed";

/** `SeatOptions`, and how the front end takes part. */
export interface SeatRequest<R extends SeatRoom> extends SeatOptions {
  readonly devices: Devices<R>;
  /** Instead of the controller's. */
  readonly memory?: MuteMemory;
  /** The join waits for it, and fails if it rejects. */
  readonly ready?: Promise<unknown>;
  /** A join that fails for want of a connection is repeated once the client has one. */
  readonly waitsForServer?: boolean;
  /** Whether the user must begin muted in this room. It is called before anything is sent. */
  readonly mutesIn?: (room: R) => boolean;
  /** What a phone's lock screen shows. By default, it is the room's name. */
  readonly title?: (room: R) => string;
  /** Called when the seat becomes `seated`, before anything is heard or the camera is opened. */
  readonly seated?: (seat: Seat<R>, room: R) => void;
}

export interface SeatParts<R extends SeatRoom> {
  readonly client: SeatClient<R>;
  readonly join: SeatClient<R>["join"];
  readonly memory: MuteMemory;
  readonly place: "room" | "call";
}

/** One stay in a room or call, from the user's request until its end. It opens the devices that their role allows. */
export class Seat<R extends SeatRoom> extends Emitter<{ changed: () => void }> {
  /** As requested, so it may be the link of an encrypted room. */
  readonly name: string;
  readonly request: SeatRequest<R>;
  readonly place: "room" | "call";
  /** Why the join has failed, or why the user was taken out of the room. */
  error: Failure | undefined;
  /** Why the user has no microphone. */
  microphoneError: Failure | undefined;
  /** Why the camera that was asked for is off. */
  cameraError: Failure | undefined;
  /** Set if the room's `left` event has closed the seat. */
  departure: Departure | undefined;
  readonly #parts: SeatParts<R>;
  readonly #mute: SeatMute;
  readonly #requestedAt: number;
  readonly #cancel = new AbortController();
  #state: SeatState = "joining";
  #room: R | undefined;
  #stops: (() => void)[] = [];
  #openingMicrophone: Promise<void> | undefined;
  #startPlayback = (): void => {};

  constructor(name: string, request: SeatRequest<R>, parts: SeatParts<R>) {
    super();
    this.name = name;
    this.request = request;
    this.place = parts.place;
    this.#parts = parts;
    this.#requestedAt = request.requestedAt ?? Date.now();
    const isMuted = (request.muted ?? request.microphone === false) || startsMuted(parts.memory.kept, parts.place);
    this.#mute = new SeatMute(!isMuted, parts.memory);
  }

  get state(): SeatState {
    return this.#state;
  }

  /** Set from `opening` on, and also after the seat has closed. */
  get room(): R | undefined {
    return this.#room;
  }

  /** A group call has no `OwnCall`. Leaving its seat hangs up. */
  get isGroupCall(): boolean {
    return this.request.groupCall === true || this.#room?.isGroupCall === true;
  }

  /** The user is unmuted, or will be once the room is joined and the microphone is open. */
  get talks(): boolean {
    return this.#mute.talks;
  }

  get isOpeningMicrophone(): boolean {
    return this.#openingMicrophone !== undefined;
  }

  get mutedByHost(): boolean {
    return this.#mute.byHost;
  }

  /** Resolves once the user is in the room, or the join has failed. */
  entered(): Promise<void> {
    return this.#until(() => this.#state !== "joining" && this.#state !== "opening");
  }

  /** Like `entered`, and also waits for the microphone, which takes as long as a permission prompt. */
  async settled(): Promise<void> {
    await this.entered();
    await this.#until(() => this.#state !== "seated" || !this.isOpeningMicrophone);
  }

  /** The user's mute or unmute. An unmute opens the microphone if need be, and rejects if they may not speak. */
  async setMuted(muted: boolean): Promise<void> {
    if (this.#state === "closed") return;
    const room = this.#room;
    if (room && !muted) assertUnrestricted(room.self, "microphone");
    this.#mute.choose(muted);
    if (!room) return;
    if (!muted && !room.microphone) await this.#openMicrophone(room);
    const isStillWanted = muted || this.#mute.talks;
    if (isStillWanted && this.state !== "closed") await room.setMuted(muted);
  }

  /** Rejects if the user may not send video, or the camera does not open. */
  async openCamera(): Promise<void> {
    const room = this.#room;
    if (!room || this.#state === "closed") throw new HubbubError(0, "closed", "not in a room");
    assertUnrestricted(room.self, "video");
    await this.request.devices.openCamera(room);
  }

  /** Leaves the room, or cancels the join. The devices stop immediately, and it resolves when the server has responded. */
  async leave(): Promise<void> {
    if (this.#state === "closed") return;
    this.#release();
    const left = this.#room?.leave();
    this.#become("closed");
    await left?.catch(() => undefined);
  }

  /** For the controller: joins, or tries again. */
  async start(): Promise<void> {
    this.error = undefined;
    this.#become("joining");
    const { signal } = this.#cancel;
    try {
      if (this.request.ready) await this.request.ready;
      signal.throwIfAborted();
      const options = this.#joinOptions();
      const room = await this.#parts.join(this.name, options);
      if (signal.aborted) return void room.leave();
      this.admit(room, options.muted === true);
    } catch (cause) {
      if (!signal.aborted) this.#fail(cause as Failure);
    }
  }

  /** For the controller: takes over a room that has been joined. */
  admit(room: R, joinedMuted: boolean): void {
    this.#room = room;
    if (room.hasLeft) return this.#departed({ reason: "left" });
    this.#stops.push(
      ...this.#mute.follow(room, joinedMuted),
      room.on("left", (reason, why) => this.#departed({ reason, why })),
      room.on("microphone", (_, error) => this.#microphoneChanged(room, error)),
      room.on("participants", () => stopRefusedVideo(room)),
      room.on("camera", (track) => this.#cameraChanged(room, track)),
      room.on("screen", () => stopRefusedVideo(room)),
    );
    const isListener = room.self.role === "listener";
    if (isListener) this.#closePreview(room);
    if (!isListener && this.#wantsMicrophone && !room.microphone) this.#waitForMicrophone(room);
    else this.#seat(room);
  }

  /** For the controller: closes the seat without leaving, because another one has its room now. */
  handOver(): void {
    if (this.#state === "closed") return;
    this.#release();
    this.#become("closed");
  }

  get #wantsMicrophone(): boolean {
    return this.request.microphone === undefined || this.request.microphone === true;
  }

  #joinOptions(): JoinOptions {
    const { client, memory, place } = this.#parts;
    const { microphone, devices } = this.request;
    const options = omit(this.request, NOT_FOR_THE_CLIENT);
    const track = typeof microphone === "object" ? microphone : this.#wantsMicrophone && devices.preview?.track;
    // A guess that only saves an audience one request each. The role that the join returns decides.
    const isLikelyListener =
      place === "room" && client.grants?.role === "listener" && options.token === undefined && memory.kept === "unset";
    return {
      ...options,
      ...(track && { microphone: track }),
      muted: !this.#mute.talks || isLikelyListener,
      requestedAt: this.#requestedAt,
      signal: this.#cancel.signal,
      // Many Android phones cancel an output's echo only if it opens after the microphone
      // (`MakeLowLatencyOutputStream` in Chromium's audio_manager_android.cc).
      playbackDelay: new Promise((resolve) => (this.#startPlayback = resolve)),
    };
  }

  #fail(error: Failure): void {
    const { client } = this.#parts;
    this.error = error;
    const waits = this.request.waitsForServer && client.state !== "connected" && error.reason !== "closed";
    if (!waits || this.#room) return void this.leave();
    const stop = client.on("state", (state) => {
      if (state !== "connected") return;
      stop();
      if (this.#state !== "waiting") return;
      if (Date.now() - this.#requestedAt > LONG_ABSENCE) this.#mute.silence();
      void this.start();
    });
    this.#stops.push(stop);
    this.#become("waiting");
  }

  #closePreview(room: R): void {
    const { preview } = this.request.devices;
    if (!preview) return;
    if (room.microphone) room.setMicrophone(null).catch(() => undefined); // it fails only once the room is left
    preview.close();
  }

  #waitForMicrophone(room: R): void {
    const timer = setTimeout(() => {
      if (this.#state !== "opening") return;
      this.#mute.pause();
      this.#seat(room);
    }, MICROPHONE_WAIT);
    this.#stops.push(() => clearTimeout(timer));
    this.#become("opening");
    if (this.#state !== "opening") return;
    this.#openMicrophone(room).catch((error: Failure) => {
      if (this.#state === "closed") return;
      if (this.request.microphone === true) return this.#fail(error);
      this.microphoneError = error;
      if (this.#state === "opening") this.#seat(room);
      else this.emit("changed");
    });
  }

  #openMicrophone(room: R): Promise<void> {
    this.#openingMicrophone ??= this.request.devices
      .openMicrophone(room, this.request.microphoneId)
      .catch((error: unknown) => {
        if (!room.microphone) this.#mute.silence();
        throw error;
      })
      .finally(() => {
        this.#openingMicrophone = undefined;
        this.emit("changed");
      });
    return this.#openingMicrophone;
  }

  #microphoneChanged(room: R, error: Failure | undefined): void {
    this.microphoneError = error;
    if (this.#state === "opening" && room.microphone) return this.#seat(room);
    this.#mute.resume();
    // Browsers allow a page to play while it captures (developer.chrome.com/blog/autoplay, webkit.org/blog/7763).
    if (room.microphone && room.playbackBlocked) void room.resumePlayback();
    this.emit("changed");
  }

  #cameraChanged(room: R, track: MediaStreamTrack | null): void {
    stopRefusedVideo(room); // the role may have changed during a prompt
    if (!track || !this.cameraError) return;
    this.cameraError = undefined;
    this.emit("changed");
  }

  #seat(room: R): void {
    if (this.#mute.talks && this.request.mutesIn?.(room)) this.#mute.silence();
    this.#mute.resume();
    this.#state = "seated";
    this.#showOnLockScreen(room);
    this.request.seated?.(this, room);
    if (this.state === "closed") return;
    this.emit("changed");
    this.#startPlayback();
    const opensCamera = this.request.camera && !restrictionOf(room.self, "video") && !room.publishing.afterAbsence;
    if (!opensCamera) return;
    this.openCamera().catch((error: Failure) => {
      if (this.#state === "closed") return;
      this.cameraError = error;
      this.emit("changed");
    });
  }

  #showOnLockScreen(room: R): void {
    const stop = showOnLockScreen(room, {
      title: this.request.title?.(room) ?? room.name,
      setMuted: (muted) => void this.setMuted(muted).catch(() => undefined), // the button keeps showing the real state
      hangUp: () => void this.leave(),
    });
    this.#stops.push(stop);
  }

  #departed(departure: Departure): void {
    const { why } = departure;
    this.departure = departure;
    this.error = why && new HubbubError(why.code, why.reason, why.message);
    this.handOver();
  }

  #release(): void {
    for (const stop of this.#stops.splice(0)) stop();
    this.#cancel.abort();
    this.#startPlayback();
  }

  #become(state: SeatState): void {
    this.#state = state;
    this.emit("changed");
  }

  #until(isDone: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      if (isDone()) return resolve();
      const stop = this.on("changed", () => {
        if (!isDone()) return;
        stop();
        resolve();
      });
    });
  }
}

/** A promotion or the end of a timeout must not show the camera or the screen again. */
function stopRefusedVideo(room: SeatRoom): void {
  if (!restrictionOf(room.self, "video")) return;
  // These fail only once the room is left.
  if (room.camera) room.setCamera(null).catch(() => undefined);
  if (room.screen) room.stopScreen().catch(() => undefined);
}
