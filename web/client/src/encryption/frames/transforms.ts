import type { Source } from "../../core/protocol.js";
import type { Bytes } from "../crypto/bytes.js";
import { AudioEncryptor } from "./audio-encryptor.js";
import { FrameCipher, isVp8KeyFrame, NO_KEY_YET, type Counters, type Decrypted } from "./frame-cipher.js";
import type { KeysMessage, SlotMessage, TransformOptions } from "./messages.js";
import { ReplayWindows } from "./replay-window.js";
import { SlotState, type Origin } from "./slot-binding.js";

/** Frames that wait in one stream. Further ones are dropped, so an overloaded device does not fall behind for good. */
export const MAX_QUEUED = 64;
/** Milliseconds for which a received frame waits for its key or its slot's assignment, which travel by signaling. */
export const KEY_WAIT = 500;
const KEY_FRAME_INTERVAL = 500;

/** The parts of `RTCEncodedAudioFrame` and `RTCEncodedVideoFrame` in use. */
export interface EncodedFrame {
  data: ArrayBuffer;
  getMetadata(): { mimeType?: string; payloadType?: number; contributingSources?: number[] };
}

/** `RTCRtpScriptTransformer` (W3C WebRTC Encoded Transform), which is not in TypeScript's DOM library. */
export interface Transformer {
  readonly readable: ReadableStream<EncodedFrame>;
  readonly writable: WritableStream<EncodedFrame>;
  readonly options: TransformOptions;
  generateKeyFrame?(): Promise<unknown>;
  sendKeyFrameRequest?(): Promise<unknown>;
}

/** The worker's state: a cipher for each context, and the streams that run through them. */
export class Transforms {
  readonly #counters: Counters = {};
  readonly #ciphers = new Map<number, FrameCipher>();
  readonly #windows = new ReplayWindows();
  readonly #slots = new Map<number, SlotState>();
  /** Wakes the frames that wait for a key or a slot. */
  readonly #waiting = new Set<() => void>();
  #payloadTypesSeen: (() => void) | undefined;

  /** `payloadTypesSeen` is called for the first outgoing audio frame that has a payload type. */
  constructor(payloadTypesSeen?: () => void) {
    this.#payloadTypesSeen = payloadTypesSeen;
  }

  setKeys({ context, keys }: KeysMessage): void {
    const cipher = this.#ciphers.get(context) ?? new FrameCipher(this.#counters, this.#windows);
    cipher.setKeys(keys ?? { epochs: [] });
    if (keys) this.#ciphers.set(context, cipher);
    else this.#ciphers.delete(context);
    for (const wake of this.#waiting) wake();
  }

  setSlot({ slot, occupant }: SlotMessage): void {
    this.#slot(slot).set(occupant);
    for (const wake of this.#waiting) wake();
  }

  /** Transforms the frames of one sender or receiver, in order, until its stream ends. */
  async run(transformer: Transformer): Promise<void> {
    try {
      await this.#run(transformer);
    } finally {
      if ("slot" in transformer.options) this.#slots.delete(transformer.options.slot);
    }
  }

  #slot(id: number): SlotState {
    const slot = this.#slots.get(id) ?? new SlotState();
    this.#slots.set(id, slot);
    return slot;
  }

  async #run(transformer: Transformer): Promise<void> {
    const { options } = transformer;
    const [reader, writer] = [transformer.readable.getReader(), transformer.writable.getWriter()];
    const isVideo =
      "send" in options ? options.send === "camera" || options.send === "screen" : options.receive === "video";
    const recovery = isVideo
      ? new KeyFrameRecovery(() =>
          "send" in options ? transformer.generateKeyFrame?.() : transformer.sendKeyFrameRequest?.(),
        )
      : undefined;
    const transform =
      "send" in options
        ? this.#encryptor(options.context, options.send, isVideo)
        : (frame: EncodedFrame, data: Bytes, deadline: number) => this.#decrypt(options, frame, data, deadline);
    let queued = 0;
    let last = Promise.resolve();
    const forward = async (frame: EncodedFrame, deadline: number) => {
      const data = new Uint8Array(frame.data);
      // Browsers pass empty frames during silence, and send nothing for them.
      const result = data.length === 0 ? data : await transform(frame, data, deadline);
      if (!result) return recovery?.dropped();
      if (result.length > 0) recovery?.passed(result);
      frame.data = result.byteLength === result.buffer.byteLength ? result.buffer : result.slice().buffer;
      await writer.write(frame);
    };
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      const [frame, deadline] = [next.value, performance.now() + KEY_WAIT];
      if (queued >= MAX_QUEUED) {
        recovery?.dropped();
        continue;
      }
      queued++;
      // Writing fails once the connection has closed.
      last = last
        .then(() => forward(frame, deadline))
        .catch(() => undefined)
        .then(() => void queued--);
    }
    await last;
  }

  #encryptor(
    context: number,
    source: Source,
    isVideo: boolean,
  ): (frame: EncodedFrame, data: Bytes) => Promise<Bytes | undefined> {
    const encrypt = async (data: Bytes) => this.#ciphers.get(context)?.encrypt(source, data);
    if (isVideo) return (_, data) => encrypt(data);
    const audio = new AudioEncryptor(encrypt);
    return (frame, data) => {
      const { payloadType } = frame.getMetadata();
      if (payloadType !== undefined) {
        this.#payloadTypesSeen?.();
        this.#payloadTypesSeen = undefined;
      }
      return audio.encrypt(payloadType, data);
    };
  }

  async #decrypt(
    options: Extract<TransformOptions, { receive: string }>,
    frame: EncodedFrame,
    data: Bytes,
    deadline: number,
  ): Promise<Bytes | undefined> {
    const { context, receive, connection, slot } = options;
    const { mimeType, contributingSources } = frame.getMetadata();
    const origin: Origin = { connection, slot: this.#slot(slot), csrcs: contributingSources };
    for (;;) {
      const cipher = this.#ciphers.get(context);
      const result = !cipher
        ? NO_KEY_YET
        : receive === "video"
          ? await cipher.decryptVideo(origin, data)
          : await decryptAudio(cipher, origin, mimeType, data);
      if (result !== NO_KEY_YET) return result;
      if (performance.now() >= deadline) return undefined;
      await this.#keysChanged(deadline);
    }
  }

  #keysChanged(deadline: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.#waiting.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.ceil(deadline - performance.now()));
      this.#waiting.add(wake);
    });
  }
}

/** Older browsers do not name a frame's codec. Only the right reading of the payload is authentic, so both are tried. */
async function decryptAudio(
  cipher: FrameCipher,
  origin: Origin,
  mimeType: string | undefined,
  data: Bytes,
): Promise<Decrypted> {
  if (mimeType)
    return mimeType.toLowerCase() === "audio/red" ? cipher.decryptRed(origin, data) : cipher.decryptOpus(origin, data);
  const opus = await cipher.decryptOpus(origin, data);
  return opus instanceof Uint8Array ? opus : ((await cipher.decryptRed(origin, data)) ?? opus);
}

/** Asks for a key frame when video passes again after a drop, since the frames in between cannot be decoded. */
class KeyFrameRecovery {
  readonly #request: () => Promise<unknown> | undefined;
  #broken = false;
  #requestedAt = -Infinity;

  constructor(request: () => Promise<unknown> | undefined) {
    this.#request = request;
  }

  dropped(): void {
    this.#broken = true;
  }

  passed(frame: Bytes): void {
    if (isVp8KeyFrame(frame)) this.#broken = false;
    if (!this.#broken || performance.now() - this.#requestedAt < KEY_FRAME_INTERVAL) return;
    this.#requestedAt = performance.now();
    this.#request()?.catch(() => undefined); // the decoder also asks by itself, later
  }
}
