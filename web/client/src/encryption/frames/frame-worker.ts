import type { Source } from "../../core/protocol.js";
import type {
  FrameKeys,
  FramePort,
  KeySink,
  KeysMessage,
  Occupant,
  PortMessage,
  SlotMessage,
  TransformOptions,
  WorkerMessage,
} from "./messages.js";

/** Milliseconds after which a worker that is still loading is reported as failed. It may yet start. */
const START_TIMEOUT = 15_000;
/** Milliseconds after which an attempt that neither started nor failed is replaced. */
const ATTEMPT_TIMEOUT = 60_000;
/** Backoff delays between attempts. The last one repeats. */
const RETRIES = [100, 1_000, 2_000, 5_000, 10_000];
/** The number of failed attempts after which the failure is reported. */
const REPORTED_AFTER = 3;

const NOT_STARTED =
  "Hubbub's encryption worker did not start. Check the network and the worker-src of the Content Security Policy. " +
  "If your bundler emits no worker file, allow blob: there, or build @hubbub/client/worker and set encryptionWorker.";

/** Installs the transforms of one connection. Call it when a sender or receiver is created, before any frame flows. */
export interface ConnectionCipher {
  encrypt(sender: RTCRtpSender | FramePort, source: Source): void;
  decrypt(receiver: RTCRtpReceiver | FramePort, kind: "audio" | "video"): void;
  /** Says whose frames a receiver from `decrypt` may pass. Undefined: its slot is free. */
  setOccupant(receiver: RTCRtpReceiver | FramePort, occupant: Occupant | undefined): void;
  /** Whether a sender may switch to RED. False until it has sent some audio. */
  encryptsRed(): boolean;
  /** Whether its worker never started. It may then lack transforms, so it must get no track, and be replaced. */
  isStale(): boolean;
}

/** The keys of one room, call or voice whisper in the worker. */
export interface FrameContext extends KeySink {
  connection(): ConnectionCipher;
  close(): void;
}

/**
 * The page's side of the encryption worker. It retries until a worker starts. Only that one gets keys, and it is never
 * replaced: it holds the frame counters, which must not restart under the same key.
 */
export class FrameWorker {
  readonly #create: (attempt: number) => Worker;
  readonly #changed: () => void;
  /** The current keys, by context. */
  readonly #keys = new Map<number, FrameKeys>();
  readonly #startTimer: ReturnType<typeof setTimeout>;
  #state: "loading" | "ready" | "failed" = "loading";
  #worker: Worker | undefined;
  #attemptTimer: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;
  #lastId = 0;
  #hasPayloadTypes = false;

  /** `create` gets the number of failed attempts. `changed` reports a new `state`, but never during this call. */
  constructor(create: (attempt: number) => Worker, changed: () => void) {
    this.#create = create;
    this.#changed = changed;
    this.#startTimer = setTimeout(() => this.#setState("failed"), START_TIMEOUT);
    this.#start();
  }

  /** `failed` may still become `ready`, which is final. */
  get state(): "loading" | "ready" | "failed" {
    return this.#state;
  }

  createContext(): FrameContext {
    const context = ++this.#lastId;
    return {
      setKeys: (keys: FrameKeys) => {
        if (JSON.stringify(keys) === JSON.stringify(this.#keys.get(context))) return;
        this.#keys.set(context, keys);
        this.#post({ context, keys });
      },
      close: () => {
        this.#keys.delete(context);
        this.#post({ context });
      },
      connection: () => this.#connection(context),
    };
  }

  close(): void {
    this.#stopTimers();
    this.#terminate();
  }

  #connection(context: number): ConnectionCipher {
    const connection = ++this.#lastId;
    let worker = this.#worker;
    const slots = new WeakMap<RTCRtpReceiver | FramePort, number>();
    const isStale = () => worker === undefined || worker !== this.#worker;
    const install = (target: RTCRtpSender | RTCRtpReceiver | FramePort, options: TransformOptions) => {
      try {
        if (!worker || isStale()) return;
        if ("port" in target) worker.postMessage({ port: target.port, options } satisfies PortMessage, [target.port]);
        else target.transform = new RTCRtpScriptTransform(worker, options);
      } catch (error) {
        if (this.#state === "ready") throw error;
        worker = undefined; // Firefox throws for a worker that has ended
      }
    };
    return {
      encrypt: (sender, send) => install(sender, { context, send }),
      decrypt: (receiver, receive) => {
        const slot = ++this.#lastId;
        slots.set(receiver, slot);
        install(receiver, { context, receive, connection, slot });
        if (isStale() && "track" in receiver) receiver.track.enabled = false;
      },
      setOccupant: (receiver, occupant) => {
        const slot = slots.get(receiver);
        if (slot !== undefined) worker?.postMessage({ slot, ...(occupant && { occupant }) } satisfies SlotMessage);
      },
      encryptsRed: () => this.#hasPayloadTypes,
      isStale,
    };
  }

  #post(message: KeysMessage): void {
    if (this.#state === "ready") this.#worker?.postMessage(message);
  }

  #start(): void {
    try {
      this.#worker = this.#create(this.#failures);
    } catch {
      return this.#retry();
    }
    this.#worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => this.#receive(data);
    this.#worker.onerror = () => this.#state !== "ready" && this.#retry();
    this.#attemptTimer = setTimeout(() => this.#retry(), ATTEMPT_TIMEOUT);
  }

  #receive(message: WorkerMessage): void {
    this.#hasPayloadTypes ||= message === "payloadTypes";
    if (this.#state === "ready") return;
    this.#stopTimers();
    for (const [context, keys] of this.#keys) this.#worker?.postMessage({ context, keys } satisfies KeysMessage);
    this.#setState("ready");
  }

  #retry(): void {
    this.#terminate();
    clearTimeout(this.#attemptTimer);
    this.#attemptTimer = setTimeout(() => this.#start(), RETRIES[Math.min(this.#failures, RETRIES.length - 1)]);
    if (++this.#failures >= REPORTED_AFTER) this.#setState("failed");
  }

  #terminate(): void {
    if (!this.#worker) return;
    this.#worker.onmessage = this.#worker.onerror = null;
    this.#worker.terminate();
    this.#worker = undefined;
  }

  #stopTimers(): void {
    clearTimeout(this.#startTimer);
    clearTimeout(this.#attemptTimer);
  }

  #setState(state: "ready" | "failed"): void {
    if (state === this.#state) return;
    this.#state = state;
    if (state === "failed") console.warn(NOT_STARTED);
    this.#changed();
  }
}
