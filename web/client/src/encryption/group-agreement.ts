import { toHubbubError } from "../core/errors.js";
import type { Participant, RoomKeys } from "../core/protocol.js";
import { decode, encode } from "./crypto/bytes.js";
import type { KeySink } from "./frames/messages.js";
import type { AgreementHandlers, KeyAgreement } from "./key-agreement.js";
import type { Epoch, Keyring, Member } from "./keyring.js";
import { Reconciler } from "./reconciler.js";

/** Milliseconds between the turns of two members to rotate the keys, and before a retry. */
const TURN = 1_000;
/** The minimum time between our own rotations, which bounds the effect of a member whose commits are invalid. */
const ROTATION_INTERVAL = 200;
/** How long the others get to receive a new epoch before we send under it. */
const SWITCH_DELAY = 500;
/** How long a replaced epoch is decrypted, and how long we send under one that includes a departed member. */
const GRACE = 10_000;
const MAX_EPOCHS = 32;

interface KnownEpoch extends Epoch {
  readonly receivedAt: number;
  replacedAt?: number;
  /** When one of its members was first found missing from the room. */
  exposedAt?: number;
}

/**
 * The key agreement of an encrypted room. It compares the room's commit with its participants after each change, so
 * missed events, reconnects and failover need no handling of their own.
 */
export class GroupAgreement implements KeyAgreement {
  readonly keyring: Keyring;
  readonly #frames: KeySink;
  readonly #handlers: AgreementHandlers;
  readonly #reconciler: Reconciler;
  readonly #listeners = new Set<() => void>();
  /** The results of `Keyring.verify` for the current participants. */
  #verified = new Map<string, Promise<Member | undefined>>();
  /** By participant ID, in join order. */
  #members: ReadonlyMap<string, Member> = new Map();
  /** The room's commit, its epoch if we could decrypt it, and since when it has not matched the members. */
  #current: { keys: RoomKeys | undefined; epoch?: KnownEpoch | undefined; outdatedAt?: number | undefined } = {
    keys: undefined,
  };
  /** Oldest first. */
  #epochs: KnownEpoch[] = [];
  #sending: KnownEpoch | undefined;
  #rotating = false;
  #nextRotationAt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closed = false;

  constructor(keyring: Keyring, frames: KeySink, handlers: AgreementHandlers) {
    this.keyring = keyring;
    this.#frames = frames;
    this.#handlers = handlers;
    this.#reconciler = new Reconciler(
      () => this.#reconcile(),
      () => {
        frames.setKeys({ epochs: [] });
        handlers.status({ state: "failed", withoutKey: [] });
      },
    );
  }

  async joinParams(user: string): Promise<{ keyId: string; keyPackage: string }> {
    return { keyId: this.keyring.keyId, keyPackage: encode(await this.keyring.keyPackage(user)) };
  }

  roomChanged(): void {
    this.#reconciler.request();
  }

  /** The participants who have the room key, including us. Empty once closed. */
  get members(): readonly Member[] {
    return [...this.#members.values()];
  }

  /** Resolves when `members` reflects all changes so far. */
  settled(): Promise<void> {
    return this.#reconciler.settled();
  }

  /** Calls `listener` whenever `members` may have changed, until the returned function is called. */
  watchMembers(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    this.#closed = true;
    this.#reconciler.close();
    clearTimeout(this.#timer);
    this.#setMembers(new Map());
  }

  async #reconcile(): Promise<void> {
    const { participants, keys } = this.#handlers.room();
    const members = await this.#verify(participants);
    const isNew = keys?.epoch !== this.#current.keys?.epoch || keys?.commit !== this.#current.keys?.commit;
    const opened =
      isNew && keys ? await this.keyring.openCommit("room", keys.epoch, keys.commit, [...members.values()]) : undefined;
    if (this.#closed) return;
    const now = performance.now();
    if (isNew) this.#receive(keys, opened, now);
    this.#setMembers(members);
    const present = new Set(this.members.map(({ id }) => id));
    const deadlines = [
      this.#chooseSendingEpoch(present, now),
      this.#expireEpochs(now),
      this.#rotateIfDue(participants, present, now),
    ];
    const sending = this.#sending && { epoch: this.#sending.number, index: this.#sending.index };
    this.#frames.setKeys({
      epochs: this.#epochs.map(({ number, secret }) => ({ number, secret })),
      ...(sending && { sending }),
    });
    clearTimeout(this.#timer);
    const next = Math.min(...deadlines);
    if (next < Infinity) this.#timer = setTimeout(() => this.roomChanged(), Math.ceil(next - now));
    this.#handlers.status({
      state: sending ? "on" : "pending",
      withoutKey: participants.filter(({ id }) => !members.has(id)).map(({ id }) => id),
    });
  }

  async #verify(participants: readonly Participant[]): Promise<Map<string, Member>> {
    const before = this.#verified;
    this.#verified = new Map();
    const found = await Promise.all(
      participants.map(({ user, keyPackage = "" }) => {
        const name = `${keyPackage} ${user}`;
        // The server could list one member twice.
        if (this.#verified.has(name)) return undefined;
        const member = before.get(name) ?? this.keyring.verify(user, decode(keyPackage));
        this.#verified.set(name, member);
        return member;
      }),
    );
    return new Map(participants.flatMap(({ id }, i) => (found[i] ? [[id, found[i]] as const] : [])));
  }

  #setMembers(members: ReadonlyMap<string, Member>): void {
    this.#members = members;
    for (const listener of [...this.#listeners]) listener();
  }

  #receive(keys: RoomKeys | undefined, opened: Epoch | undefined, now: number): void {
    if (this.#current.epoch) this.#current.epoch.replacedAt = now;
    const epoch = opened && { ...opened, receivedAt: now };
    this.#current = { keys, epoch };
    if (!epoch) return;
    // Frames name an epoch by its low byte, and a recreated room counts from 1 again.
    this.#epochs = [...this.#epochs.filter(({ number }) => number % 256 !== epoch.number % 256), epoch].slice(
      -MAX_EPOCHS,
    );
    if (this.#sending && !this.#epochs.includes(this.#sending)) this.#sending = undefined;
  }

  /** Returns when the choice changes next. */
  #chooseSendingEpoch(present: ReadonlySet<string>, now: number): number {
    const isPrivate = ({ memberIds }: Epoch) => memberIds.every((id) => present.has(id));
    const { epoch: latest } = this.#current;
    let deadline = Infinity;
    if (latest && latest !== this.#sending && isPrivate(latest)) {
      const before = new Set(this.#sending?.memberIds);
      const switchAt = latest.memberIds.every((id) => before.has(id)) ? latest.receivedAt + SWITCH_DELAY : now;
      if (now >= switchAt) this.#sending = latest;
      else deadline = switchAt;
    }
    if (!this.#sending || isPrivate(this.#sending)) return deadline;
    const stopAt = (this.#sending.exposedAt ??= now) + GRACE;
    if (now < stopAt) return Math.min(deadline, stopAt);
    this.#sending = undefined;
    return deadline;
  }

  /** Returns when the next one expires. */
  #expireEpochs(now: number): number {
    const expiry = (epoch: KnownEpoch) => (epoch === this.#sending ? Infinity : (epoch.replacedAt ?? Infinity) + GRACE);
    this.#epochs = this.#epochs.filter((epoch) => now < expiry(epoch));
    return Math.min(...this.#epochs.map(expiry));
  }

  /**
   * A member who lacks the current secret rotates at once. The others take turns in join order, so that usually one
   * commit is made. Returns when our turn comes.
   */
  #rotateIfDue(participants: readonly Participant[], present: ReadonlySet<string>, now: number): number {
    const { keys, epoch } = this.#current;
    const committed = new Set(epoch?.memberIds);
    const hasNewcomer = [...present].some((id) => !committed.has(id));
    if (!hasNewcomer && committed.size === present.size) this.#current.outdatedAt = undefined;
    else if (present.has(this.keyring.id) && !this.#rotating) {
      const active = participants.filter(({ id, state }) => state === "active" && this.#members.has(id));
      const rank = Math.max(
        0,
        active.findIndex(({ id }) => this.#members.get(id)?.id === this.keyring.id),
      );
      const delay = epoch ? (rank + Number(hasNewcomer)) * TURN : 0;
      const due = Math.max((this.#current.outdatedAt ??= now) + delay, this.#nextRotationAt);
      if (now < due) return due;
      void this.#rotate((keys?.epoch ?? 0) + 1);
    }
    return Infinity;
  }

  async #rotate(epoch: number): Promise<void> {
    this.#rotating = true;
    let pause = ROTATION_INTERVAL;
    try {
      await this.#handlers.request(
        "rotate_keys",
        { epoch, commit: await this.keyring.commit("room", epoch, this.members) },
        { repeat: false },
      );
    } catch (cause) {
      // 409: another member was first.
      const error = toHubbubError(cause);
      if (error.code !== 409) pause = error.retryAfter ?? TURN;
    }
    this.#rotating = false;
    this.#nextRotationAt = performance.now() + pause;
    this.roomChanged();
  }
}
