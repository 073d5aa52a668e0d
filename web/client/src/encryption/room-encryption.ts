import type { Credentials } from "../core/credentials.js";
import { HubbubError } from "../core/errors.js";
import type { JoinResult, Participant } from "../core/protocol.js";
import { Gate } from "./gate.js";
import type { EncryptionMemory, EncryptionOptions, EncryptionStatus } from "./options.js";
import { CallAgreement } from "./call-agreement.js";
import { CallCaptions } from "./call-captions.js";
import { NO_MEMORY, recallCall, storeCall } from "./call-memory.js";
import { readSignal, type PeerSignal } from "./call-signal.js";
import { EncryptedChat } from "./encrypted-chat.js";
import { createWorker } from "./frames/create-worker.js";
import { FrameWorker, type FrameContext } from "./frames/frame-worker.js";
import { GroupAgreement } from "./group-agreement.js";
import { GroupCallAgreement } from "./group-call-agreement.js";
import { decideForGroup, rememberForGroup, type GroupFacts } from "./group-sending.js";
import type { AgreementHandlers, KeyAgreement } from "./key-agreement.js";
import { KeyChanger, type KeyChangeHandlers } from "./key-change.js";
import type { InheritedKey } from "./key-handover.js";
import { Keyring } from "./keyring.js";
import { OwnName } from "./own-name.js";
import { canEncrypt, isRoomKey } from "./room-key.js";
import { decide, remember, sendingOf, type Facts, type Policy } from "./sending.js";
import { WhisperKeys } from "./whisper-keys.js";

export const CALL_PREFIX = "call:";
/** Followed by the ID of the group chat whose call the room is. */
export const GROUP_CHAT_PREFIX = "call:chat:";

export const NOT_ENCRYPTED: EncryptionStatus = { state: "off", withoutKey: [] };

export interface EncryptionHandlers extends Pick<AgreementHandlers, "room" | "request"> {
  credentials?: () => Credentials;
  /** Needed in a room. */
  keyChanges?: Omit<KeyChangeHandlers, "request">;
  /** `status` and `gate` have changed. */
  changed: (status: EncryptionStatus) => void;
  /** The call has become a group call. */
  grown?: () => void;
  isWithBot?: () => boolean;
}

/** Validates the encryption options of a join, and returns whether it needs a `RoomEncryption`. */
export function wantsEncryption(name: string, { key, encryption, refuseUnencrypted }: EncryptionOptions): boolean {
  const isCall = name.startsWith(CALL_PREFIX);
  const invalid = (message: string) => new HubbubError(400, "invalid", message);
  if (key !== undefined && (isCall || encryption === "off"))
    throw invalid(isCall ? "a call needs no key" : 'a key contradicts encryption: "off"');
  if (key !== undefined && !isRoomKey(key))
    throw invalid("key must be 22 base64url characters, as from generateRoomKey()");
  if (key === undefined && !isCall && (encryption === "required" || encryption === "ask" || refuseUnencrypted))
    throw invalid("an end-to-end encrypted room needs a key");
  if (canEncrypt() || (key === undefined && encryption !== "required")) return key !== undefined || isCall;
  throw new HubbubError(0, "unsupported", "end-to-end encryption needs HTTPS and a browser with RTCRtpScriptTransform");
}

/**
 * The end-to-end encryption of one joined room or call. It collects the facts from its worker, its key agreement and
 * the user, and lets `decide` turn them into the status and the gate.
 */
export class RoomEncryption {
  /** Undefined in a call. */
  readonly keys: KeyChanger | undefined;
  readonly chat: EncryptedChat | undefined;
  readonly whispers: WhisperKeys | undefined;
  /** Undefined in a room, whose captions `chat` encrypts. */
  readonly callCaptions: CallCaptions | undefined;
  readonly #name: string;
  readonly #handlers: EncryptionHandlers;
  readonly #policy: Policy;
  /** Undefined in a call that this side does not encrypt. */
  readonly #worker: FrameWorker | undefined;
  readonly #frames: FrameContext | undefined;
  #agreement: KeyAgreement;
  /** What the key agreement reported last. */
  #agreed: EncryptionStatus = { state: "pending", withoutKey: [] };
  #peer: { readonly id: string; readonly signal: PeerSignal } | undefined;
  #memory = NO_MEMORY;
  #refusesUnencrypted: boolean;
  #joined = false;
  #status: EncryptionStatus = { state: "pending", withoutKey: [] };
  #closed = false;

  /** `keyring` is that of `options.key`, if there is one. */
  constructor(name: string, options: EncryptionOptions, keyring: Keyring | undefined, handlers: EncryptionHandlers) {
    this.#name = name;
    this.#handlers = handlers;
    this.#policy = keyring ? "required" : (options.encryption ?? "automatic");
    this.#refusesUnencrypted = options.refuseUnencrypted === true;
    const common = this.#agreementHandlers;
    const startWorker = () => new FrameWorker(options.encryptionWorker ?? createWorker, () => this.#update());
    if (keyring) {
      this.#worker = startWorker();
      this.#frames = this.#worker.createContext();
      const group = new GroupAgreement(keyring, this.#frames, common, new OwnName(handlers.credentials));
      this.#agreement = group;
      this.keys = new KeyChanger(name, options.key!, group, { request: handlers.request, ...handlers.keyChanges! });
      this.chat = new EncryptedChat(group, this.keys);
      this.whispers = new WhisperKeys(group, this.#worker);
    } else {
      this.#memory = recallCall(name, options.encryptionMemory);
      this.#worker = canEncrypt() && this.#policy !== "off" ? startWorker() : undefined;
      this.#frames = this.#worker?.createContext();
      this.#agreement = options.groupCall ? this.#newGroupCall() : new CallAgreement(name, this.#frames, common);
      this.callCaptions = new CallCaptions({
        sending: () => sendingOf(this.#status),
        keys: (speaker) => this.#groupCall?.captionKeys(speaker) ?? this.#call?.captionKeys,
        room: handlers.room,
      });
    }
    this.#status = this.#decide();
  }

  static keyringFor(name: string, { key }: EncryptionOptions): Promise<Keyring> | undefined {
    return key === undefined ? undefined : Keyring.create(key, name);
  }

  /** The current key of an encrypted room. Undefined in a call. */
  get key(): string | undefined {
    return this.keys?.key;
  }

  /** The members and their names, in an encrypted room or group call. */
  get group(): GroupAgreement | undefined {
    return this.#agreement instanceof GroupAgreement ? this.#agreement : this.#groupCall?.group;
  }

  get isGroupCall(): boolean {
    return this.#groupCall !== undefined;
  }

  get status(): EncryptionStatus {
    return this.#status;
  }

  get gate(): Gate {
    const sending = sendingOf(this.#status);
    // Bots rarely encrypt, and a connection with a cipher would be replaced during their greeting. Until the call's state
    // is known, one without a cipher sends and plays nothing.
    const expectsPlaintext = sending === "nothing" && !this.#memory.offered && this.#handlers.isWithBot?.();
    return new Gate(sending, expectsPlaintext ? undefined : this.#frames);
  }

  /** Undefined in a room. */
  get memory(): EncryptionMemory | undefined {
    return this.callCaptions && this.#memory;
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
    this.#joined = true;
    if (this.#call && this.#showsGroupCall) return this.grow();
    if (this.#call) {
      const [peer] = this.#others;
      // A peer who is missing, as during a failover, changes nothing.
      if (peer) this.#peer = { id: peer.id, signal: readSignal(peer.keyPackage) };
    }
    this.#update();
    this.keys?.roomChanged();
    this.#agreement.roomChanged();
  }

  /** Continues a call between two users as a group call. */
  grow(): void {
    const key = this.#call?.key;
    if (!this.#call || this.#closed) return;
    this.#call.close();
    const groupCall = this.#newGroupCall(key && this.#peer && { ...key, peer: this.#peer.id });
    this.#agreement = groupCall;
    this.#agreed = groupCall.status;
    this.roomChanged();
    this.#handlers.grown?.();
  }

  /** Records the user's consent, if it is being asked for. */
  allowUnencrypted(): void {
    if (this.#status.fallback !== "ask") return;
    this.#setMemory({ ...this.#memory, consented: true });
    this.#update();
  }

  setRefuseUnencrypted(refuses: boolean): void {
    this.#refusesUnencrypted = refuses;
    this.#update();
  }

  close(): void {
    this.#closed = true;
    this.keys?.close();
    this.#agreement.close();
    this.#worker?.close();
  }

  get #call(): CallAgreement | undefined {
    return this.#agreement instanceof CallAgreement ? this.#agreement : undefined;
  }

  get #groupCall(): GroupCallAgreement | undefined {
    return this.#agreement instanceof GroupCallAgreement ? this.#agreement : undefined;
  }

  get #agreementHandlers(): AgreementHandlers {
    return { ...this.#handlers, status: (status) => this.#agreementChanged(status) };
  }

  get #others(): readonly Participant[] {
    if (!this.#joined) return [];
    const { selfId, participants } = this.#handlers.room();
    return participants.filter(({ id }) => id !== selfId);
  }

  /** The room can show it before the call's notification arrives, and a reloaded page gets none. */
  get #showsGroupCall(): boolean {
    const others = this.#others;
    const users = new Set(others.map(({ user }) => user));
    return users.size > 1 || others.some(({ keyPackage }) => readSignal(keyPackage).kind === "member");
  }

  #newGroupCall(inherited?: InheritedKey): GroupCallAgreement {
    const ownName = new OwnName(this.#handlers.credentials);
    const handlers = this.#agreementHandlers;
    return new GroupCallAgreement({ room: this.#name, frames: this.#frames, handlers, ownName, inherited });
  }

  get #groupFacts(): GroupFacts {
    const others = this.#others.map(({ keyPackage }) => readSignal(keyPackage));
    return { ...this.#facts, others, isPlain: this.#status.state === "off" };
  }

  get #facts(): Facts {
    return {
      policy: this.#refusesUnencrypted ? "required" : this.#policy,
      cipher: this.#worker?.state ?? "unsupported",
      keys: this.#agreed.state,
      joined: this.#joined,
      peer: this.#peer?.signal,
      memory: this.#memory,
    };
  }

  #agreementChanged(status: EncryptionStatus): void {
    this.#agreed = status;
    this.#update();
  }

  #update(): void {
    if (this.#closed) return;
    if (this.#call) this.#setMemory(remember(this.#facts));
    if (this.#groupCall) this.#setMemory(rememberForGroup(this.#groupFacts));
    const status = this.#decide();
    if (JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.#handlers.changed(status);
  }

  #decide(): EncryptionStatus {
    if (this.#groupCall) return this.#decideForGroup(this.#groupCall);
    const { status, signal } = decide(this.#facts);
    const { code, ...agreed } = this.#agreed;
    const details = { ...agreed, ...(status.state === "on" && code !== undefined && { code }) };
    if (!this.#call) return { ...details, state: status.state, ...(status.cause && { cause: status.cause }) };
    this.#call.show(signal, this.#worker?.state === "ready");
    return { ...details, ...status, withoutKey: this.#peer?.signal.cannot ? [this.#peer.id] : [] };
  }

  #decideForGroup(groupCall: GroupCallAgreement): EncryptionStatus {
    const { status, signal } = decideForGroup(this.#groupFacts);
    groupCall.show(signal);
    const outsiders = this.#others.filter(({ keyPackage }) => readSignal(keyPackage).cannot);
    const withoutKey = outsiders.map(({ id }) => id);
    return { ...(status.state === "on" && this.#agreed), ...status, withoutKey };
  }

  #setMemory(memory: EncryptionMemory): void {
    if (JSON.stringify(memory) === JSON.stringify(this.#memory)) return;
    this.#memory = memory;
    storeCall(this.#name, memory);
  }
}
