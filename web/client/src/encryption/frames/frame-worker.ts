import type { Source } from "../../core/protocol.js";
import type { FrameKeys, KeySink, KeysMessage, TransformOptions, WorkerMessage } from "./messages.js";

/** Milliseconds for the worker's script to load. */
const START_TIMEOUT = 15_000;

/** Installs the transforms of one RTCPeerConnection. Call it when a transceiver is created, before any frame flows. */
export interface ConnectionCipher {
  encrypt(sender: RTCRtpSender, source: Source): void;
  decrypt(receiver: RTCRtpReceiver, kind: "audio" | "video"): void;
  /** Whether a sender may switch to RED. False until it has sent some audio. */
  encryptsRed(): boolean;
}

/** The keys of one room, call or voice whisper in the worker. */
export interface FrameContext extends KeySink {
  connection(): ConnectionCipher;
  close(): void;
}

/** The page's side of the encryption worker. If the worker does not start, no frame passes its transforms. */
export class FrameWorker {
  /** Resolves to whether the worker has started. */
  readonly ready: Promise<boolean>;
  #worker: Worker | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #lastId = 0;
  #hasPayloadTypes = false;

  constructor(create: () => Worker) {
    this.ready = new Promise<boolean>((resolve) => {
      const worker = (this.#worker = create());
      worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => {
        this.#hasPayloadTypes ||= data === "payloadTypes";
        resolve(true);
      };
      worker.onerror = () => resolve(false);
      this.#timer = setTimeout(resolve, START_TIMEOUT, false);
    }).catch(() => false);
  }

  createContext(): FrameContext {
    const context = ++this.#lastId;
    const post = (message: KeysMessage) => this.#worker?.postMessage(message);
    const transform = (options: TransformOptions) => {
      if (!this.#worker) throw new Error("the encryption worker did not start");
      return new RTCRtpScriptTransform(this.#worker, options);
    };
    let posted = "";
    return {
      setKeys: (keys: FrameKeys) => {
        const text = JSON.stringify(keys);
        if (text !== posted) post({ context, keys });
        posted = text;
      },
      close: () => post({ context }),
      connection: () => {
        const connection = ++this.#lastId;
        return {
          encrypt: (sender, send) => void (sender.transform = transform({ context, send })),
          decrypt: (receiver, receive) => void (receiver.transform = transform({ context, receive, connection })),
          encryptsRed: () => this.#hasPayloadTypes,
        };
      },
    };
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#worker?.terminate();
  }
}
