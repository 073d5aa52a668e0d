import { HubbubError } from "../core/errors.js";
import type { JoinResult } from "../core/protocol.js";
import type { EncryptionStatus, EncryptionOptions } from "./options.js";
import { CallAgreement } from "./call-agreement.js";
import { EncryptedChat } from "./encrypted-chat.js";
import { createWorker } from "./frames/create-worker.js";
import { FrameWorker, type FrameContext } from "./frames/frame-worker.js";
import { GroupAgreement } from "./group-agreement.js";
import type { AgreementHandlers, KeyAgreement } from "./key-agreement.js";
import { Keyring } from "./keyring.js";
import { canEncrypt, isRoomKey } from "./room-key.js";
import { WhisperKeys } from "./whisper-keys.js";

const CALL_PREFIX = "call:";

export const NOT_ENCRYPTED: EncryptionStatus = { state: "off", withoutKey: [] };

export interface EncryptionHandlers extends Pick<AgreementHandlers, "room" | "request"> {
  changed: (status: EncryptionStatus) => void;
  /** A call goes on without encryption. */
  downgrade: () => void;
}

/** Validates the encryption options of a join, and returns whether it starts with encryption. */
export function wantsEncryption(name: string, { key, encryption }: EncryptionOptions): boolean {
  const isCall = name.startsWith(CALL_PREFIX);
  const invalid = (message: string) => new HubbubError(400, "invalid", message);
  if (key !== undefined && (isCall || encryption === "off"))
    throw invalid(isCall ? "a call needs no key" : 'a key contradicts encryption: "off"');
  if (key !== undefined && !isRoomKey(key))
    throw invalid("key must be 22 base64url characters, as from generateRoomKey()");
  if (key === undefined && !isCall && encryption === "required")
    throw invalid("an end-to-end encrypted room needs a key");
  if (canEncrypt()) return key !== undefined || (isCall && encryption !== "off");
  if (key === undefined && encryption !== "required") return false;
  throw new HubbubError(0, "unsupported", "end-to-end encryption needs HTTPS and a browser with RTCRtpScriptTransform");
}

/** The end-to-end encryption of one joined room or call: its key agreement, its worker and the resulting status. */
export class RoomEncryption {
  /** The key of an encrypted room. Undefined in a call. */
  readonly key: string | undefined;
  /** Undefined in a call. */
  readonly chat: EncryptedChat | undefined;
  readonly whispers: WhisperKeys | undefined;
  readonly frames: FrameContext;
  readonly #worker: FrameWorker;
  readonly #agreement: KeyAgreement;
  readonly #changed: (status: EncryptionStatus) => void;
  #status: EncryptionStatus = { state: "pending", withoutKey: [] };
  #broken = false;
  #closed = false;

  /** `keyring` is that of `options.key`, if there is one. */
  constructor(name: string, options: EncryptionOptions, keyring: Keyring | undefined, handlers: EncryptionHandlers) {
    this.key = options.key;
    this.#changed = handlers.changed;
    const worker = (this.#worker = new FrameWorker(options.encryptionWorker ?? createWorker));
    this.frames = worker.createContext();
    const common = { ...handlers, status: (status: EncryptionStatus) => this.#setStatus(status) };
    if (!keyring) {
      const downgrade = () => {
        worker.close();
        handlers.downgrade();
      };
      this.#agreement = new CallAgreement(name, options.encryption === "required", this.frames, {
        ...common,
        ready: worker.ready,
        downgrade,
      });
      return;
    }
    const group = (this.#agreement = new GroupAgreement(keyring, this.frames, common));
    this.chat = new EncryptedChat(group);
    this.whispers = new WhisperKeys(group, worker);
    void worker.ready.then((ready) => {
      this.#broken = !ready;
      this.#setStatus(this.#status);
    });
  }

  static keyringFor(name: string, { key }: EncryptionOptions): Promise<Keyring> | undefined {
    return key === undefined ? undefined : Keyring.create(key, name);
  }

  get status(): EncryptionStatus {
    return this.#status;
  }

  joinParams(user: string): ReturnType<KeyAgreement["joinParams"]> {
    return this.#agreement.joinParams(user);
  }

  /** Returns the error for a join result that ignored our key, as one from an older server does. */
  refusal({ room }: JoinResult): HubbubError | undefined {
    if (this.key === undefined || room.encrypted) return undefined;
    return new HubbubError(409, "conflict", "the server did not create an end-to-end encrypted room", {
      encryption: "not_encrypted",
    });
  }

  roomChanged(): void {
    this.#agreement.roomChanged();
  }

  close(): void {
    this.#closed = true;
    this.#agreement.close();
    this.#worker.close();
  }

  #setStatus(reported: EncryptionStatus): void {
    const status: EncryptionStatus = this.#broken ? { ...reported, state: "failed" } : reported;
    if (this.#closed || JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.#changed(status);
  }
}
