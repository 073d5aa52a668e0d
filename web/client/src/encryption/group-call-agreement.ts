import { deriveCaptionKeys, type CaptionKeys } from "./call-captions.js";
import { encodeFlags } from "./call-signal.js";
import { concat, decode, encode } from "./crypto/bytes.js";
import type { KeySink } from "./frames/messages.js";
import { GroupAgreement } from "./group-agreement.js";
import type { GroupSignal } from "./group-sending.js";
import type { AgreementHandlers, KeyAgreement } from "./key-agreement.js";
import { KeyHandover, type InheritedKey } from "./key-handover.js";
import { KeyPackagePublisher } from "./key-package-publisher.js";
import { Keyring } from "./keyring.js";
import type { EncryptionStatus } from "./options.js";
import type { OwnName } from "./own-name.js";

export interface GroupCallParts {
  readonly room: string;
  /** Undefined if this side does not encrypt. */
  readonly frames: KeySink | undefined;
  readonly handlers: AgreementHandlers;
  readonly ownName: OwnName;
  readonly inherited: InheritedKey | undefined;
}

/**
 * The key agreement of a group call: that of an encrypted room, under a room key that is no secret. So every participant
 * is a member, and the verification code shows who they are. Only the secrets of the commits protect anything, which is
 * why nothing here uses the chat key. See docs/protocol/encryption.md, "Group calls".
 */
export class GroupCallAgreement implements KeyAgreement {
  readonly #parts: GroupCallParts;
  readonly #handover: KeyHandover | undefined;
  readonly #publisher: KeyPackagePublisher;
  readonly #created: Promise<void>;
  #group: GroupAgreement | undefined;
  #agreed: EncryptionStatus = { state: "pending", withoutKey: [] };
  #signal: GroupSignal = "none";
  #user = "";
  #joined = false;
  #closed = false;

  constructor(parts: GroupCallParts) {
    this.#parts = parts;
    this.#handover = parts.frames && new KeyHandover(parts.frames, parts.inherited, () => this.#report());
    this.#publisher = new KeyPackagePublisher(
      parts.handlers,
      () => this.#keyPackage(),
      () => this.roomChanged(),
    );
    this.#created = this.#createGroup().catch(() => {
      this.#agreed = { state: "failed", withoutKey: [] };
      this.#report();
    });
  }

  /** Undefined until the key pair exists, and if this side does not encrypt. */
  get group(): GroupAgreement | undefined {
    return this.#group;
  }

  get status(): EncryptionStatus {
    return this.#handover?.isSendingInherited ? { state: "on", withoutKey: [] } : this.#agreed;
  }

  /** The caption keys of the epoch that we send with. */
  async captionKeys(speaker: string): Promise<CaptionKeys | undefined> {
    const { epochs = [], sending } = this.#handover?.keys ?? {};
    const epoch = epochs.find(({ number }) => number === sending?.epoch);
    if (!epoch || !sending) return undefined;
    const isOwn = speaker === this.#parts.handlers.room().selfId;
    const index = isOwn ? sending.index : (epoch.senders?.findIndex((sender) => sender?.name === speaker) ?? -1);
    return index < 0 ? undefined : deriveCaptionKeys(epoch.secret, sending.index, index);
  }

  /** Sets what the others see. */
  show(signal: GroupSignal): void {
    if (JSON.stringify(signal) === JSON.stringify(this.#signal)) return;
    this.#signal = signal;
    if (this.#joined) void this.#publisher.sync();
  }

  async joinParams(user: string): Promise<{ keyPackage?: string }> {
    this.#user = user;
    const keyPackage = await this.#keyPackage();
    return keyPackage === "" ? {} : { keyPackage };
  }

  roomChanged(): void {
    const { selfId, participants } = this.#parts.handlers.room();
    this.#user = participants.find(({ id }) => id === selfId)?.user ?? this.#user;
    this.#joined = true;
    this.#group?.roomChanged();
    void this.#publisher.sync();
  }

  close(): void {
    this.#closed = true;
    this.#group?.close();
    this.#handover?.close();
    this.#publisher.close();
  }

  async #createGroup(): Promise<void> {
    if (!this.#handover) return;
    const { room, handlers, ownName } = this.#parts;
    const keyring = await Keyring.forGroupCall(room);
    if (this.#closed) return;
    const status = (agreed: EncryptionStatus) => {
      this.#agreed = agreed;
      this.#report();
    };
    this.#group = new GroupAgreement(keyring, this.#handover, { ...handlers, status }, ownName);
    if (this.#joined) this.#group.roomChanged();
  }

  #report(): void {
    if (!this.#closed) this.#parts.handlers.status(this.status);
  }

  async #keyPackage(): Promise<string> {
    await this.#created;
    const signal = this.#signal;
    if (signal === "none") return "";
    const flags = encodeFlags(signal.flags);
    if (!signal.member || !this.#group) return flags;
    return encode(concat(await this.#group.keyring.keyPackage(this.#user), decode(flags)));
  }
}
