import type { ConnectionCipher } from "../../encryption/frames/frame-worker.js";
import { CipherStage } from "./cipher-stage.js";
import { SSRCS } from "./description.js";
import { RATE } from "./playout/audio.js";
import { SILENCE, type Packet } from "./rtp.js";
import { FRAMES_PER_SECOND, type Captured, type Input } from "./worklet-messages.js";

/** Transparent bitrate for speech, in kbit/s. */
const VOICE_BITRATE = 32;
/** The level, in dB below full scale, at which a voice is not sent. Music is sent unless it is digital silence. */
const INAUDIBLE = 70;
/** Frames that are still sent after the last audible one. */
const HANGOVER = 20;
/** An encoder with more frames waiting is overloaded. */
const MAX_PENDING = 15;

type Header = Omit<Packet, "payload">;

/** Encodes one source with WebCodecs. */
export class Sender {
  /** Stereo at the room's bitrate. */
  music: boolean;
  /** The room's bitrate cap in kbit/s. */
  quality = 128;
  readonly #ssrc: number;
  readonly #send: (packet: Packet) => void;
  readonly #cipher: CipherStage | undefined;
  #track: MediaStreamTrack | null = null;
  #encoder: { codec: AudioEncoder; settings: string; pending: Header[] } | undefined;
  #sequence = 0;
  #lastAudible = -Infinity;
  #lastEncoded = -Infinity;

  constructor(input: Input, cipher: ConnectionCipher | undefined, send: (packet: Packet) => void) {
    this.music = input === "screen_audio";
    this.#ssrc = SSRCS[input];
    // The last gate: nothing that is still in the encoder or the worker leaves after a mute.
    this.#send = (packet) => this.#track && send(packet);
    if (!cipher) return;
    this.#cipher = new CipherStage(this.#send);
    cipher.encrypt(this.#cipher, input);
  }

  get track(): MediaStreamTrack | null {
    return this.#track;
  }

  /** Null stops packets at once. */
  setTrack(track: MediaStreamTrack | null): void {
    this.#track = track;
    if (!track) this.#closeEncoder();
  }

  encode({ number, channels, samples }: Captured, rate: number): void {
    if (!this.#track) return;
    const data = this.music ? toStereo(samples, channels) : toMono(samples, channels);
    const level = levelOf(data);
    if (level < (this.music ? SILENCE : INAUDIBLE)) this.#lastAudible = number;
    if (number - this.#lastAudible > HANGOVER) return;
    const numberOfChannels = this.music ? 2 : 1;
    const { codec, pending } = this.#encoderFor(rate, numberOfChannels);
    if (codec.encodeQueueSize > MAX_PENDING) return;
    pending.push({
      ssrc: this.#ssrc,
      sequence: this.#sequence++ & 0xffff,
      timestamp: ((number * RATE) / FRAMES_PER_SECOND) >>> 0,
      marker: number !== this.#lastEncoded + 1,
      level,
      csrcs: [],
    });
    this.#lastEncoded = number;
    const audio = new AudioData({
      format: "f32-planar",
      sampleRate: rate,
      numberOfChannels,
      numberOfFrames: data.length / numberOfChannels,
      // Without gaps, for which encoders would insert silence or flush.
      timestamp: (this.#sequence * 1e6) / FRAMES_PER_SECOND,
      data,
    });
    codec.encode(audio);
    audio.close();
  }

  close(): void {
    this.setTrack(null);
    this.#cipher?.close();
  }

  /** Each frame yields one packet, since DTX is off. An encoder that has failed is closed, and replaced here. */
  #encoderFor(sampleRate: number, numberOfChannels: number): { codec: AudioEncoder; pending: Header[] } {
    const bitrate = 1_000 * (this.music ? this.quality : Math.min(VOICE_BITRATE, this.quality));
    const settings = `${sampleRate} ${numberOfChannels} ${bitrate}`;
    if (this.#encoder?.settings === settings && this.#encoder.codec.state === "configured") return this.#encoder;
    this.#closeEncoder();
    const pending: Header[] = [];
    const codec = new AudioEncoder({ output: (chunk) => this.#encoded(pending.shift(), chunk), error: () => {} });
    // Listeners with WebRTC may still lose packets, which in-band FEC conceals.
    const opus = this.music ? {} : { application: "voip", useinbandfec: true, packetlossperc: 2, complexity: 7 };
    codec.configure({ codec: "opus", sampleRate, numberOfChannels, bitrate, opus });
    this.#encoder = { codec, settings, pending };
    return this.#encoder;
  }

  #encoded(header: Header | undefined, chunk: EncodedAudioChunk): void {
    if (!header) return;
    const payload = new Uint8Array(chunk.byteLength);
    chunk.copyTo(payload);
    if (this.#cipher) this.#cipher.pass({ ...header, payload });
    else this.#send({ ...header, payload });
  }

  #closeEncoder(): void {
    if (this.#encoder?.codec.state === "configured") this.#encoder.codec.close();
    this.#encoder = undefined;
  }
}

type Samples = Float32Array<ArrayBuffer>;

function toMono(samples: Samples, channels: number): Samples {
  if (channels === 1) return samples;
  const length = samples.length / 2;
  return samples.subarray(0, length).map((left, i) => (left + samples[length + i]!) / 2);
}

function toStereo(samples: Samples, channels: number): Samples {
  if (channels === 2) return samples;
  const stereo = new Float32Array(2 * samples.length);
  stereo.set(samples);
  stereo.set(samples, samples.length);
  return stereo;
}

/** The RMS level in dB below full scale (RFC 6464, section 3). */
function levelOf(samples: Samples): number {
  let squares = 0;
  for (const sample of samples) squares += sample * sample;
  return Math.max(0, Math.min(SILENCE, Math.round(-10 * Math.log10(squares / samples.length))));
}
