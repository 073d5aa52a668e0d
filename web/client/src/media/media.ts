import type { Hint } from "../connection/environment.js";
import { isSignalingDown } from "../connection/reach.js";
import { HubbubError, toHubbubError } from "../core/errors.js";
import { sleep } from "../core/sleep.js";
import type { Connection, Offer, Player } from "./transport/connection.js";
import { Drain } from "./drain.js";
import type { ConnectionQuality, MediaProblem, MediaState, WebSocketVoice } from "./room-options.js";
import type { Gate } from "../encryption/gate.js";
import { LipSync } from "./lip-sync.js";
import type { Answered, MediaHandlers, Prepared } from "./media-handlers.js";
import { Outgoing } from "./outgoing.js";
import { Peer } from "./peer.js";
import { isAndroid } from "./platform.js";
import type { Listening } from "./transport/listening.js";
import type { NegotiateResult, Slot, Source } from "../core/protocol.js";
import { assess, type Counters } from "./quality.js";
import { Recovery } from "./recovery.js";
import { SlotTable } from "./slot-table.js";
import type { Layout } from "./transports.js";
import type { VideoTransceivers } from "./video-transceivers.js";

export type { Answered, MediaHandlers, Prepared };

/** Each adds about 3 kB to the offer, which with ten audio slots must stay well below the 64 KiB frame limit. */
const MAX_VIDEO_SLOTS = 12;
/** Milliseconds that the old connection keeps playing while its replacement connects. */
const HANDOVER_TIMEOUT = 8_000;

/** A room's `Connection` and its `Player`. Tracks and playback settings carry over to each new connection. */
export class Media {
  readonly #handlers: MediaHandlers;
  readonly #slotCount: number;
  readonly listening: Listening = { deafened: false, speaker: "" };
  readonly #recovery: Recovery;
  #peer: Connection | undefined;
  #playback: Player | undefined;
  /** A new connection's playback waits for it. */
  playbackDelay: Promise<void> | undefined;
  #state: MediaState = "none";
  #problem: MediaProblem | undefined;
  #webSocketVoice: WebSocketVoice = "unused";
  readonly #table = new SlotTable();
  /** Slot updates for a connection that is answered but not yet in use. */
  #early: Slot[] | undefined;
  readonly #lipSync = new LipSync();
  readonly #outgoing = new Outgoing();
  #music = false;
  /** The room's audio bitrate cap in kbit/s. */
  #quality: number | undefined;
  /** The highest count requested. Undefined until video is needed. */
  #videoSlots: number | undefined;
  #closed = false;
  #blocked = false;
  #counters: { peer: Connection; at: Counters } | undefined;

  constructor(slots: number, videoSlots: number | undefined, handlers: MediaHandlers) {
    this.#slotCount = slots;
    this.#videoSlots = videoSlots === undefined ? undefined : bounded(videoSlots);
    this.#handlers = handlers;
    this.#recovery = new Recovery(handlers, {
      state: () => this.#state,
      setState: (state, problem) => this.#setState(state, problem),
      isOutdated: () => this.#peer !== undefined && this.#outgoing.gate.rejects(this.#peer.cipher),
      isAdopting: () => this.#early !== undefined,
      prepare: () => this.prepare(),
      adopt: (peer, answered) => this.adopt(peer, answered),
      openWebRTC: async () => this.#withMusic(await handlers.transports.openWebRTC(this.#layout)),
      restartIce: (peer) => this.#restartIce(peer),
    });
  }

  get state(): MediaState {
    return this.#state;
  }

  get problem(): MediaProblem | undefined {
    return this.#problem;
  }

  get webSocketVoice(): WebSocketVoice {
    return this.#webSocketVoice;
  }

  get slots(): readonly Slot[] {
    return this.#table.slots;
  }

  get playbackBlocked(): boolean {
    return this.#blocked;
  }

  /** The video m-lines of the current connection. */
  get videoTransceivers(): VideoTransceivers | undefined {
    return this.#webRTC?.video;
  }

  /** Whether the server rejected video. */
  get videoRejected(): boolean {
    return this.#webRTC?.videoRejected ?? false;
  }

  /** Whether the connection is reusable after signaling resumes, so that `join` needs no offer. */
  get alive(): boolean {
    return (
      this.#peer !== undefined &&
      this.#peer.state !== "failed" &&
      this.#peer.state !== "closed" &&
      this.#state !== "failed"
    );
  }

  /** Creates a connection and its offer, or undefined without a transport. The caller closes `peer` if unused. */
  async prepare(): Promise<Prepared | undefined> {
    let peer: Connection | undefined;
    try {
      peer = this.#withMusic(await this.#handlers.transports.open(this.#layout));
      return { peer, description: await peer.offer() };
    } catch {
      peer?.close();
      this.#setState("none", "unsupported");
      return undefined;
    }
  }

  /**
   * Switches to the answered connection. The old one plays until the new one connects or fails, at which point this
   * resolves.
   */
  async adopt(peer: Connection, { answer, keptMedia, room, slots }: Answered): Promise<void> {
    const old = { peer: this.#peer, playback: this.#playback };
    if (this.#closed) return peer.close();
    const early: Slot[] = (this.#early = []);
    if (keptMedia) {
      if (!old.peer) this.#setState("connecting", undefined);
      await sleep(0); // the caller of `join` may yet mute or deafen
      if (this.#closed) return peer.close();
      peer.changed = (changed) => this.#recovery.peerChanged(changed);
    }
    peer.setOccupants(slots);
    this.#use(peer);
    this.#recovery.expect(peer);
    this.#setState(this.#state === "connected" ? "connected" : "connecting", undefined);
    try {
      if (keptMedia) this.#recovery.peerChanged(peer);
      else if (answer === undefined) throw new Error("server sent no SDP answer");
      else await peer.accept(answer);
    } catch {
      if (peer === this.#peer) {
        this.#use(undefined);
        this.#early = undefined;
      }
      peer.close();
      if (old.peer && !this.#closed) this.#use(old.peer);
      return this.#recovery.failed("rejected");
    }
    void this.#send().catch(() => undefined); // already reported to the caller of setTrack
    this.#limitAudioBitrate();
    // Music mode changed during negotiation.
    if (peer.music !== this.#music) void this.#negotiateMusic(peer).catch(() => undefined);
    if (this.#videoSlots !== undefined) void this.showVideo(this.#videoSlots).catch(() => undefined);
    if (this.playbackDelay) await this.playbackDelay;
    const playback = peer.play(this.listening, () => this.#blockedChanged());
    if (old.peer?.state === "connected") await peer.settled(HANDOVER_TIMEOUT);
    if (peer instanceof Peer && peer.drain) {
      await peer.drain.finish(room?.participants ?? []);
      peer.drain?.close();
      peer.drain = undefined;
    }
    if (this.#closed || this.#peer !== peer) playback.close();
    else {
      this.#playback = playback;
      this.#early = undefined;
      this.#handlers.receivers(peer.receivers);
      this.#handlers.videoReceivers(this.#webRTC?.videoReceivers ?? new Map());
      this.#table.retain(slots);
      this.setSlots([...slots, ...early]); // updates are newer than the answer
      playback.start();
    }
    old.playback?.close();
    old.peer?.close();
    if (this.#closed) peer.close();
    else void this.#recovery.replaceIfOutdated();
  }

  /** Before `close`: gives up the connection if another room can use it, and resolves with it once it is silent. */
  release(): Promise<Peer | undefined> | undefined {
    const peer = this.#webRTC;
    if (!peer?.isReusable || this.#recovery.isRunning || this.#early) return undefined;
    this.#use(undefined);
    peer.drain = new Drain(peer.receivers);
    return this.#outgoing.remove(peer).then(
      () => peer,
      () => void peer.close(),
    );
  }

  /** Applies the gate immediately, and replaces a connection that it rejects. */
  protect(gate: Gate): void {
    this.#outgoing.gate = gate;
    this.listening.undecipherable = gate.isUndecipherable;
    this.#playback?.apply();
    void this.#send().catch(() => undefined); // already reported to the caller of setTrack
    if (gate.isOpen) void this.#recovery.replaceIfOutdated();
  }

  /** Applies a full or partial `slots` update. */
  setSlots(changed: readonly Slot[]): void {
    this.#early?.push(...changed);
    this.#table.update(changed);
    this.#peer?.setOccupants(changed);
    for (const slot of changed) if (slot.mix) this.#playback?.setVolume(slot.mid, 1);
    this.applyVolumes();
    this.#synchronize();
    this.#handlers.slots(this.slots);
  }

  /** Records a slot's occupant from RTP, which unlike `slots` is synchronized with the audio. */
  setOccupant(mid: string, participant: string): void {
    if (!this.#table.setOccupant(mid, participant)) return;
    this.applyVolumes();
    this.#synchronize();
  }

  applyVolumes(): void {
    for (const { mid, participant, source } of this.#table.occupied) {
      const isVoice = source !== "screen_audio";
      this.#playback?.setVolume(
        mid,
        this.#handlers.volume(participant, isVoice ? "microphone" : "screen_audio"),
        isVoice ? this.#handlers.pan?.(participant) : 0,
      );
    }
  }

  /** Connects media after a `join` without an offer. */
  start(): Promise<void> {
    return this.#recovery.run({ replace: true });
  }

  /** Sets a source's track for this and all later connections. */
  async setTrack(source: Source, track: MediaStreamTrack | null): Promise<void> {
    const opensMicrophone = source === "microphone" && track !== null && !this.#outgoing.tracks.microphone;
    // Chromium for Android treats an output as a call's, with echo cancellation and its volume keys, only if a microphone
    // is open when it starts (`MakeLowLatencyOutputStream` in audio_manager_android.cc).
    if (opensMicrophone && isAndroid()) this.#playback?.reopen();
    this.#outgoing.tracks[source] = track;
    await this.#outgoing.send([source]);
  }

  /** Stops sending the microphone, and the screen's audio unless that is separate. */
  async setMuted(muted: boolean, separateScreenAudio = false): Promise<void> {
    Object.assign(this.#outgoing, { muted, separateScreenAudio });
    await this.#send();
  }

  /** Withholds the microphone regardless of mute. Screen audio is unaffected. */
  async setHeldBack(heldBack: boolean): Promise<void> {
    this.#outgoing.heldBack = heldBack;
    await this.#send();
  }

  /**
   * Music mode sends stereo, if available, at the room's maximum bitrate. It renegotiates without a gap, or applies to
   * the next connection.
   */
  async setMusic(music: boolean): Promise<void> {
    this.#music = music;
    if (this.#peer && this.#peer.music !== music) await this.#negotiateMusic(this.#peer);
  }

  get music(): boolean {
    return this.#music;
  }

  /** Applies the room's bitrate cap. */
  setQuality(quality: number): void {
    if (quality === this.#quality) return;
    this.#quality = quality;
    this.#limitAudioBitrate();
  }

  /**
   * Ensures at least this many video slots, renegotiating if needed. Rejects if the server refuses. While disconnected,
   * or on a WebSocket, it applies to the next connection.
   */
  async showVideo(slots: number): Promise<void> {
    const before = this.#videoSlots;
    const wanted = (this.#videoSlots = Math.max(bounded(slots), before ?? 0));
    for (let peer = this.#webRTC; peer && !peer.hasVideo(wanted); peer = this.#webRTC) {
      try {
        await peer.negotiate((offer) => this.#negotiate(offer), { videoSlots: wanted });
        if (peer !== this.#peer) continue;
        this.#handlers.videoReceivers(peer.videoReceivers);
        this.#synchronize();
        await this.#send();
      } catch (cause) {
        if (this.#closed) throw new HubbubError(0, "closed", "not in the room");
        if (peer !== this.#peer) continue;
        if (isSignalingDown(cause)) {
          await this.#handlers.ready();
          continue;
        }
        // The offer cannot be rolled back, so replace the connection.
        this.#videoSlots = before;
        await this.#recovery.run({ replace: true });
        throw toHubbubError(cause);
      }
    }
  }

  /** Ducks remote audio. */
  setLowered(lowered: boolean): void {
    this.listening.lowered = lowered;
    this.#playback?.apply();
  }

  setDeafened(deafened: boolean): void {
    this.listening.deafened = deafened;
    this.#playback?.apply();
  }

  async setSpeaker(deviceId: string): Promise<void> {
    const before = this.listening.speaker;
    this.listening.speaker = deviceId;
    try {
      await this.#playback?.applySpeaker();
    } catch (error) {
      this.listening.speaker = before;
      throw error;
    }
  }

  resumePlayback(): void {
    this.#playback?.resume();
  }

  /** Call it after a rejoin without an offer. */
  recoverIfNeeded(): void {
    this.#recovery.resume();
  }

  hint(hint: Hint): void {
    this.#recovery.hint(hint);
  }

  /** Returns statistics since the last call. `shown` holds the IDs of video tracks in use. */
  async quality(signalling: number | undefined, shown: ReadonlySet<string>): Promise<ConnectionQuality | undefined> {
    const peer = this.#peer;
    if (!peer) return undefined;
    const before = this.#counters?.peer === peer ? this.#counters.at : undefined;
    const at = await peer.counters(before);
    this.#counters = { peer, at };
    return assess(before, at, { connected: peer.state === "connected", signalling, shown });
  }

  close(): void {
    this.#closed = true;
    this.#recovery.close();
    this.#lipSync.close();
    this.#playback?.close();
    this.#peer?.close();
    this.#playback = undefined;
    this.#use(undefined);
    this.#state = "none";
  }

  get #webRTC(): Peer | undefined {
    return this.#peer instanceof Peer ? this.#peer : undefined;
  }

  get #layout(): Layout {
    return {
      slots: this.#slotCount,
      videoSlots: this.#videoSlots,
      newCipher: () => this.#outgoing.gate.newCipher(),
      changed: (changed) => this.#recovery.peerChanged(changed),
    };
  }

  #withMusic<C extends Connection>(peer: C): C {
    peer.music = this.#music;
    return peer;
  }

  #use(peer: Connection | undefined): void {
    this.#peer = peer;
    if (peer) this.#outgoing.add(peer);
    this.#recovery.follow(peer);
  }

  #synchronize(): void {
    this.#lipSync.update(
      this.#table.occupied,
      (mid) => this.#webRTC?.receivers.get(mid) ?? this.#webRTC?.videoReceivers.get(mid),
    );
  }

  #send(): Promise<void> {
    return this.#outgoing.send();
  }

  async #negotiateMusic(peer: Connection): Promise<void> {
    peer.music = this.#music;
    try {
      await peer.negotiate((offer) => this.#negotiate(offer));
    } catch (cause) {
      if (this.#closed || peer !== this.#peer) return;
      if (!isSignalingDown(cause)) throw toHubbubError(cause);
      this.#recovery.isDeferred = true;
    }
  }

  /** Errors are ignored: the connection may have closed. */
  #limitAudioBitrate(): void {
    if (this.#quality !== undefined) this.#peer?.limitAudioBitrate(this.#quality).catch(() => undefined);
  }

  async #negotiate(offer: Offer): Promise<NegotiateResult> {
    const answered = await this.#handlers.negotiate(offer);
    this.setSlots(answered.slots);
    return answered;
  }

  async #restartIce(peer: Peer): Promise<void> {
    peer.configure(await this.#handlers.transports.configuration());
    await peer.negotiate((offer) => this.#negotiate(offer), { iceRestart: true, videoSlots: this.#videoSlots });
    if (peer !== this.#peer) return;
    this.#handlers.videoReceivers(peer.videoReceivers);
    void this.#send().catch(() => undefined);
  }

  #blockedChanged(): void {
    const blocked = this.#playback?.blocked ?? false;
    if (blocked === this.#blocked) return;
    this.#blocked = blocked;
    this.#handlers.playbackBlocked(blocked);
  }

  #setState(state: MediaState, problem: MediaProblem | undefined): void {
    const usesWebSocket = this.#peer !== undefined && !this.#webRTC;
    const lacksWebSocket = problem !== undefined && this.#handlers.transports.unsupported;
    const webSocketVoice = usesWebSocket ? "active" : lacksWebSocket ? "unsupported" : "unused";
    const isSame = state === this.#state && problem === this.#problem && webSocketVoice === this.#webSocketVoice;
    if (this.#closed || isSame) return;
    this.#webSocketVoice = webSocketVoice;
    this.#state = state;
    this.#problem = problem;
    this.#handlers.state(state, problem);
  }
}

function bounded(slots: number): number {
  return Math.max(0, Math.min(MAX_VIDEO_SLOTS, Math.floor(slots)));
}
