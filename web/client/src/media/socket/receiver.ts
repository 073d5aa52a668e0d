import type { ConnectionCipher } from "../../encryption/frames/frame-worker.js";
import type { AudioReceiver } from "../transport/connection.js";
import { CipherStage } from "./cipher-stage.js";
import { RATE, type Frame } from "./playout/audio.js";
import type { Packet } from "./rtp.js";

/** Longer than any burst after a stall. A decoder with more packets waiting is stuck, and is replaced. */
const MAX_PENDING = 100;
/** Packets of DTX have no audio (RFC 7587, section 3.1.3). */
const DTX_SIZE = 2;
/** The flag of the TOC byte (RFC 6716, section 3.1). */
const STEREO = 0x04;

export interface ReceiverHandlers {
  /** Whether a frame would be played. */
  wanted: () => boolean;
  play: (frame: Frame) => void;
}

/** Decodes one slot with WebCodecs, and reports its speakers as an RTCRtpReceiver does. */
export class Receiver implements AudioReceiver {
  /** Set if the connection is end-to-end encrypted. */
  readonly cipher: CipherStage | undefined;
  /** Cumulative packet counts. */
  received = 0;
  lost = 0;
  readonly #handlers: ReceiverHandlers;
  #decoder: { codec: AudioDecoder; pending: Packet[] } | undefined;
  #sequence: number | undefined;
  #sources: RTCRtpContributingSource[] = [];

  constructor(cipher: ConnectionCipher | undefined, handlers: ReceiverHandlers) {
    this.#handlers = handlers;
    if (!cipher) return;
    this.cipher = new CipherStage((packet) => this.#decode(packet));
    cipher.decrypt(this.cipher, "audio");
  }

  receive(packet: Packet): void {
    const step = ((packet.sequence - (this.#sequence ?? packet.sequence - 1)) << 16) >> 16;
    // It was reordered on its way to the server, and its time has passed.
    if (step <= 0) return;
    this.#sequence = packet.sequence;
    this.received++;
    this.lost += step - 1;
    if (this.cipher) this.cipher.pass(packet);
    else this.#decode(packet);
  }

  /** Those of the last packet. */
  getContributingSources(): RTCRtpContributingSource[] {
    return this.#sources;
  }

  getSynchronizationSources(): RTCRtpSynchronizationSource[] {
    return [];
  }

  getStats(): Promise<RTCStatsReport> {
    return Promise.resolve(new Map());
  }

  close(): void {
    this.cipher?.close();
    this.#closeDecoder();
  }

  #decode(packet: Packet): void {
    const { csrcs, level, timestamp, payload } = packet;
    const heard = { timestamp: performance.timeOrigin + performance.now(), rtpTimestamp: timestamp };
    const audioLevel = level === undefined ? {} : { audioLevel: 10 ** (-level / 20) };
    this.#sources = csrcs.map((source) => ({ source, ...heard, ...audioLevel }));
    if (payload.length <= DTX_SIZE || !this.#handlers.wanted()) return;
    const { codec, pending } = this.#usableDecoder();
    pending.push(packet);
    codec.decode(new EncodedAudioChunk({ type: "key", timestamp: (this.received * 1e6) / 50, data: payload }));
  }

  /** A damaged packet closes a decoder (WebCodecs, "Close AudioDecoder"). Each other one yields one frame. */
  #usableDecoder(): { codec: AudioDecoder; pending: Packet[] } {
    if (this.#decoder?.codec.state === "configured" && this.#decoder.pending.length < MAX_PENDING) return this.#decoder;
    this.#closeDecoder();
    const pending: Packet[] = [];
    const codec = new AudioDecoder({ output: (audio) => this.#decoded(pending.shift(), audio), error: () => {} });
    codec.configure({ codec: "opus", sampleRate: RATE, numberOfChannels: 2 });
    return (this.#decoder = { codec, pending });
  }

  #decoded(packet: Packet | undefined, audio: AudioData): void {
    if (packet) {
      const left = planeOf(audio, 0);
      const right = packet.payload[0]! & STEREO ? planeOf(audio, 1) : left;
      // The mix of a large room is one stream, whoever speaks in it.
      const source = packet.csrcs.length === 1 ? packet.csrcs[0]! : 0;
      this.#handlers.play({ left, right, timestamp: packet.timestamp, source });
    }
    audio.close();
  }

  #closeDecoder(): void {
    if (this.#decoder?.codec.state === "configured") this.#decoder.codec.close();
    this.#decoder = undefined;
  }
}

function planeOf(audio: AudioData, planeIndex: number): Float32Array {
  const samples = new Float32Array(audio.numberOfFrames);
  audio.copyTo(samples, { planeIndex, format: "f32-planar" });
  return samples;
}
