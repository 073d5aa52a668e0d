import { preferOpus } from "./codecs.js";
import type { Connection, Offer, Player } from "./transport/connection.js";
import type { Drain } from "./drain.js";
import { separateStreams } from "./lip-sync.js";
import type { Listening } from "./transport/listening.js";
import { announceMusic, requestStereo, limitTo } from "./opus.js";
import { Playback } from "./playback.js";
import { readCounters, type Counters } from "./quality.js";
import { preferRed } from "./redundancy.js";
import type { Slot, Source } from "../core/protocol.js";
import type { ConnectionCipher } from "../encryption/frames/frame-worker.js";
import { TrackSender } from "./track-sender.js";
import { acceptedReceivers, VideoTransceivers } from "./video-transceivers.js";

/** Milliseconds for signaling to replace or close a connection that the server has closed on purpose. */
const CUT_OFF_GRACE = 2_000;

/**
 * Wraps an RTCPeerConnection with Hubbub's m-line layout: microphone, receive-only audio slots, then optional video.
 * M-lines exist even without a track, so renegotiation is needed only for ICE restarts and to add video.
 */
export class Peer implements Connection {
  music = false;
  changed: (connection: Connection) => void;
  /** Set from leaving a room until the next one plays. It is closed with the connection. */
  drain: Drain | undefined;
  readonly cipher: ConnectionCipher | undefined;
  readonly #connection: RTCPeerConnection;
  readonly #microphone: TrackSender;
  readonly #slots: RTCRtpTransceiver[] = [];
  #video: VideoTransceivers | undefined;
  /** Video slot counts of the last offer and the last answered offer. Undefined without video. */
  #offeredSlots: number | undefined;
  #answeredSlots: number | undefined;
  /** Serializes negotiations, starting after the first answer. */
  #negotiations: Promise<unknown>;
  #unfinished = 0;
  #firstAnswered!: () => void;
  #everConnected = false;
  #cutOff = false;
  #cutOffTimer: ReturnType<typeof setTimeout> | undefined;
  /** The last draft as the browser created it. */
  #unedited = "";
  /** The server's last SDP answer. */
  #answer = "";
  /** Whether the microphone should send RED. */
  #redundant = false;

  /**
   * Throws if WebRTC is unsupported. An undefined `videoSlots` starts without video. With a `cipher`, every m-line is
   * end-to-end encrypted for the connection's lifetime.
   */
  constructor(
    configuration: RTCConfiguration,
    slots: number,
    videoSlots: number | undefined,
    changed: (connection: Connection) => void,
    cipher?: ConnectionCipher,
  ) {
    this.changed = changed;
    this.cipher = cipher;
    this.#connection = new RTCPeerConnection({ ...configuration, bundlePolicy: "max-bundle" });
    this.#connection.onconnectionstatechange = () => {
      if (this.state === "connected") this.#everConnected = true;
      this.changed(this);
    };
    this.#negotiations = new Promise<void>((resolve) => (this.#firstAnswered = resolve));
    this.#microphone = new TrackSender(
      "microphone",
      this.#connection.addTransceiver("audio", { direction: "sendonly" }),
    );
    for (let i = 0; i < slots; i++)
      this.#slots.push(this.#connection.addTransceiver("audio", { direction: "recvonly" }));
    for (const transceiver of [this.#microphone.transceiver, ...this.#slots]) preferOpus(transceiver, true);
    cipher?.encrypt(this.#microphone.transceiver.sender, "microphone");
    for (const { receiver } of this.#slots) cipher?.decrypt(receiver, "audio");
    if (videoSlots !== undefined) this.#addVideo(videoSlots);
  }

  get state(): RTCPeerConnectionState {
    const state = this.#connection.connectionState;
    return this.#cutOff && state !== "closed" ? "failed" : state;
  }

  /**
   * Whether the server has closed DTLS, which no ICE restart repairs. `state` is then `failed`, although a closed
   * transport counts as connected for the browser (WebRTC, `RTCPeerConnectionState`).
   */
  get cutOff(): boolean {
    return this.#cutOff;
  }

  /** Whether ICE has found a path, on which DTLS may still be under way. */
  get hasPath(): boolean {
    return (
      this.state === "connected" || (this.state === "connecting" && this.#connection.iceConnectionState === "connected")
    );
  }

  get everConnected(): boolean {
    return this.#everConnected;
  }

  /** The number of audio slots offered. */
  get slots(): number {
    return this.#slots.length;
  }

  /** Whether it can carry another room: it is connected, unencrypted, for speech only, and not negotiating. */
  get isReusable(): boolean {
    const settled = this.#unfinished === 0 && this.#connection.signalingState === "stable";
    return settled && this.state === "connected" && !this.cipher && !this.#video && !this.music;
  }

  get receivers(): ReadonlyMap<string, RTCRtpReceiver> {
    return acceptedReceivers(this.#slots);
  }

  /** The video slots that the server accepted, by mid. */
  get videoReceivers(): ReadonlyMap<string, RTCRtpReceiver> {
    return this.#video?.receivers ?? new Map();
  }

  /** The video m-lines, or undefined until video is needed. */
  get video(): VideoTransceivers | undefined {
    return this.#video;
  }

  /** Whether an offer with at least this many video slots was answered, even if they were rejected. */
  hasVideo(slots: number): boolean {
    return this.#answeredSlots !== undefined && this.#answeredSlots >= slots;
  }

  /** Whether the answer rejected the camera m-line. */
  get videoRejected(): boolean {
    return this.hasVideo(0) && !this.#video?.sending[0]?.accepted;
  }

  /** Creates the SDP of an offer, which `offer` then applies. */
  async draft(iceRestart = false): Promise<string> {
    this.#unedited = (await this.#connection.createOffer({ iceRestart })).sdp ?? "";
    return requestStereo(this.#unedited);
  }

  /**
   * Creates an offer without waiting for candidates: an ICE-lite server learns them from connectivity checks (RFC 8445,
   * section 2.5).
   */
  async offer({ iceRestart = false, draft }: { iceRestart?: boolean; draft?: string } = {}): Promise<Offer> {
    await this.#connection
      .setLocalDescription({ type: "offer", sdp: draft ?? (await this.draft(iceRestart)) })
      // libwebrtc plans to refuse all edits (issues.webrtc.org/414284082). Playback is then mono.
      .catch(() => this.#connection.setLocalDescription({ type: "offer", sdp: this.#unedited }));
    this.#offeredSlots = this.#video?.slots;
    const sources: Record<string, Source> = {};
    for (const { source, transceiver } of this.#sending) {
      if (transceiver.mid !== null) sources[transceiver.mid] = source;
    }
    const music = Object.keys(sources).filter(
      (mid) => sources[mid] === "screen_audio" || (this.music && sources[mid] === "microphone"),
    );
    return { offer: announceMusic(this.#connection.localDescription?.sdp ?? "", music), sources };
  }

  /** Sets the configuration for the next ICE restart. */
  configure(configuration: RTCConfiguration): void {
    this.#connection.setConfiguration({ ...this.#connection.getConfiguration(), ...configuration });
  }

  async accept(answer: string): Promise<void> {
    const sdp = separateStreams(this.#redundant ? preferRed(answer, this.#microphone.transceiver.mid) : answer);
    await this.#connection.setRemoteDescription({ type: "answer", sdp });
    this.#watchTransport();
    this.#video?.retune();
    this.#answer = answer;
    this.#answeredSlots = this.#offeredSlots;
    this.#firstAnswered();
  }

  setOccupants(slots: readonly Pick<Slot, "mid" | "participant" | "source">[]): void {
    if (!this.cipher) return;
    const byMid = new Map(slots.map((slot) => [slot.mid, slot]));
    for (const { mid, receiver } of this.#connection.getTransceivers()) {
      const slot = byMid.get(mid ?? "");
      if (!slot) continue;
      const { participant: sender, source } = slot;
      this.cipher.setOccupant(receiver, sender === null ? undefined : { sender, source });
    }
  }

  /** Renegotiates for an ICE restart, or to add m-lines if `videoSlots` exceeds the current count. */
  negotiate(
    signal: (offer: Offer) => Promise<{ answer: string }>,
    { iceRestart = false, videoSlots }: { iceRestart?: boolean; videoSlots?: number | undefined } = {},
  ): Promise<void> {
    return this.#enqueue(async () => {
      if (!iceRestart && videoSlots !== undefined && this.hasVideo(videoSlots)) return;
      if (videoSlots !== undefined) this.#addVideo(videoSlots);
      const { answer } = await signal(await this.offer({ iceRestart }));
      await this.accept(answer);
    });
  }

  /** Caps the audio bitrate at `quality` kbit/s by renegotiating locally, without the server. */
  limitAudioBitrate(quality: number): Promise<void> {
    return this.#renegotiateLocally(() => {
      const answer = limitTo(quality, this.#answer);
      return answer === this.#answer ? undefined : answer;
    });
  }

  /** Turns the microphone's RED on or off, without the server. Does nothing unless both ends support it. */
  async setRedundancy(redundant: boolean): Promise<void> {
    if (redundant === this.#redundant || this.cipher?.encryptsRed() === false) return;
    if (preferRed(this.#answer, this.#microphone.transceiver.mid) === this.#answer) return;
    this.#redundant = redundant;
    await this.#renegotiateLocally(() => this.#answer);
  }

  /** Sets or clears the track of a source. Does nothing if its m-line does not exist yet. */
  async send(source: Source, track: MediaStreamTrack | null): Promise<void> {
    await this.#sending.find((sending) => sending.source === source)?.send(track);
  }

  /** While false, all slots deliver silence or black frames (Media Capture and Streams, `enabled`). */
  setReceiving(receiving: boolean): void {
    for (const { track } of [...this.receivers.values(), ...this.videoReceivers.values()]) track.enabled = receiving;
  }

  settled(timeout: number): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        clearTimeout(timer);
        this.#connection.removeEventListener("connectionstatechange", check);
        resolve();
      };
      const check = () => {
        if (["connected", "failed", "closed"].includes(this.state)) done();
      };
      const timer = setTimeout(done, timeout);
      this.#connection.addEventListener("connectionstatechange", check);
      check();
    });
  }

  play(listening: Listening, blockedChanged: () => void): Player {
    return new Playback(this.receivers, listening, blockedChanged);
  }

  async counters(before: Counters | undefined): Promise<Counters> {
    return readCounters(await this.stats(), before);
  }

  stats(): Promise<RTCStatsReport> {
    return this.#connection.getStats();
  }

  microphoneStats(): Promise<RTCStatsReport> {
    return this.#microphone.transceiver.sender.getStats();
  }

  close(): void {
    this.#connection.onconnectionstatechange = null;
    clearTimeout(this.#cutOffTimer);
    this.drain?.close();
    this.#connection.close();
    // Unblock queued negotiations so that they fail.
    this.#firstAnswered();
  }

  get #sending(): readonly TrackSender[] {
    return [this.#microphone, ...(this.#video?.sending ?? [])];
  }

  /** All m-lines are bundled on the microphone's transport. */
  #watchTransport(): void {
    const { transport } = this.#microphone.transceiver.sender;
    if (!transport) return;
    transport.onstatechange = () => {
      if (transport.state !== "closed" || this.state === "closed") return;
      this.#cutOffTimer ??= setTimeout(() => {
        this.#cutOff = true;
        this.#connection.onconnectionstatechange = null;
        this.changed(this);
      }, CUT_OFF_GRACE);
    };
  }

  /** Applies the answer that `rewrite` returns, if any, after the negotiations in progress. */
  #renegotiateLocally(rewrite: () => string | undefined): Promise<void> {
    return this.#enqueue(async () => {
      const answer = rewrite();
      // The old answer does not fit an offer that went unanswered. The next answer brings the change.
      if (answer === undefined || this.#connection.signalingState !== "stable") return;
      await this.offer();
      await this.accept(answer);
    });
  }

  #enqueue(negotiation: () => Promise<void>): Promise<void> {
    this.#unfinished++;
    const done = this.#negotiations.then(negotiation);
    this.#negotiations = done.catch(() => undefined).then(() => this.#unfinished--);
    return done;
  }

  #addVideo(slots: number): void {
    this.#video ??= new VideoTransceivers(this.#connection, this.cipher);
    this.#video.grow(slots);
  }
}
