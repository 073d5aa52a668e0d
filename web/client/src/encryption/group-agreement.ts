import { HubbubError, toHubbubError } from "../core/errors.js";
import type { Params } from "../connection/rpc-types.js";
import type { Participant, RoomKeys } from "../core/protocol.js";
import { decode, encode } from "./crypto/bytes.js";
import { Declarer } from "./declarer.js";
import type { KeySink } from "./frames/messages.js";
import type { AgreementHandlers, KeyAgreement } from "./key-agreement.js";
import type { Epoch, Keyring, Member } from "./keyring.js";
import { MemberNames, type NameCheck } from "./member-names.js";
import { OwnName } from "./own-name.js";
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
/** Turns after this many get ever shorter, so that all of them come within twice as many, well before `GRACE`. */
const FULL_TURNS = 4;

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
  readonly names = new MemberNames();
  readonly #ownName: OwnName;
  readonly #declarer: Declarer;
  #keyring: Keyring;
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

  constructor(keyring: Keyring, frames: KeySink, handlers: AgreementHandlers, ownName = new OwnName()) {
    this.#keyring = keyring;
    this.#ownName = ownName;
    this.#declarer = new Declarer(ownName, {
      keyring: () => this.keyring,
      self: () => this.#announcedSelf(),
      request: handlers.request,
      done: () => this.roomChanged(),
    });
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

  /** Read it at each use: `setKeyring` replaces it. */
  get keyring(): Keyring {
    return this.#keyring;
  }

  /** Continues as a newcomer under another room key. The keyring must have a new key pair. */
  setKeyring(keyring: Keyring): void {
    this.#keyring = keyring;
    this.#verified = new Map();
    this.#current = { keys: undefined };
    this.#epochs = [];
    this.#sending = undefined;
    this.#frames.setKeys({ epochs: [] });
    this.#setMembers(new Map());
    this.#handlers.status({ state: "pending", withoutKey: [] });
    this.roomChanged();
  }

  async joinParams(user: string): Promise<{ keyId: string; keyPackage: string }> {
    const { keyring } = this;
    return { keyId: keyring.keyId, keyPackage: encode(await keyring.keyPackage(user)) };
  }

  /** The name that we vouch for. */
  get ownName(): string {
    const self = this.#announcedSelf();
    if (!self) throw new HubbubError(0, "closed", "not in the room");
    return this.#ownName.resolve(self.name);
  }

  /** Sends an `update` that has a name or attributes. */
  update(change: Params<"update">): Promise<void> {
    return this.#declarer.update(change);
  }

  nameCheck(member: Member): NameCheck {
    return this.names.check(member);
  }

  /** Whether the member has declared this `Capability`, and its name is verified. */
  can(member: Member, capability: number): boolean {
    return this.nameCheck(member) === "verified" && (this.names.capabilities(member) & capability) !== 0;
  }

  /** Resolves when the names of these users, or of all members, are no longer `checking`. */
  async checked(users?: readonly string[]): Promise<void> {
    const isChecking = (member: Member) =>
      (users?.includes(member.user) ?? true) && this.nameCheck(member) === "checking";
    for (await this.settled(); this.members.some(isChecking); await this.settled()) {
      let unwatch!: () => void;
      await new Promise<void>((resolve) => (unwatch = this.watchMembers(resolve)));
      unwatch();
    }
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
    const { keyring } = this;
    const { selfId, participants: shown, keys } = this.#handlers.room();
    this.names.retain(shown);
    const participants = shown.map((participant) => this.names.announced(participant));
    const members = await this.#verify(participants);
    const isNew = keys?.epoch !== this.#current.keys?.epoch || keys?.commit !== this.#current.keys?.commit;
    const opened =
      isNew && keys ? await keyring.openCommit("room", keys.epoch, keys.commit, [...members.values()]) : undefined;
    const names = await this.names.examine(keyring, participants, members);
    const latest = isNew ? opened : this.#current.epoch;
    const memberList = latest && (await names.hash(latest.memberIds));
    const code = latest && memberList && (await keyring.code(latest, memberList));
    const self = participants.find(({ id }) => id === selfId);
    const ownName = self && this.#ownName.resolve(self.name);
    const isDeclared = members.get(selfId)?.id !== keyring.id || (await names.declares(selfId, ownName));
    if (this.#closed || keyring !== this.keyring) return;
    const now = performance.now();
    if (isNew) this.#receive(keys, opened, now);
    names.apply();
    this.#setMembers(members);
    const present = new Set(this.members.map(({ id }) => id));
    const deadlines = [
      this.#chooseSendingEpoch(present, now),
      this.#expireEpochs(now),
      this.#rotateIfDue(participants, present, now),
      names.deadline,
      self && ownName !== undefined && !isDeclared ? this.#declarer.publish(self, ownName, now) : Infinity,
    ];
    const sending = this.#sending && { epoch: this.#sending.number, index: this.#sending.index };
    const senders = new Map([...members].map(([name, { id }]) => [id, id === keyring.id ? null : { id, name }]));
    this.#frames.setKeys({
      epochs: this.#epochs.map(({ number, secret, memberIds }) => ({
        number,
        secret,
        senders: memberIds.map((id) => senders.get(id) ?? null),
      })),
      csrcs: ownersOfCsrcs(participants),
      ...(sending && { sending }),
    });
    clearTimeout(this.#timer);
    const next = Math.min(...deadlines);
    if (next < Infinity) this.#timer = setTimeout(() => this.roomChanged(), Math.ceil(next - now));
    const others = (check: NameCheck) => names.having(check).filter((id) => id !== selfId);
    const [older, unverified] = [others("older"), others("failed")];
    this.#handlers.status({
      state: sending ? "on" : "pending",
      withoutKey: participants.filter(({ id }) => !members.has(id)).map(({ id }) => id),
      ...(sending && code && { code }),
      ...(older.length > 0 && { older }),
      ...(unverified.length > 0 && { unverified }),
      ...(self && self.name !== ownName && !this.#ownName.hasChosen(self.name) && { renamedTo: self.name }),
    });
    this.names.onchange();
  }

  #announcedSelf(): Participant | undefined {
    const { selfId, participants } = this.#handlers.room();
    const self = participants.find(({ id }) => id === selfId);
    return self && this.names.announced(self);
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
      const delay = epoch ? waitForTurn(rank + Number(hasNewcomer)) : 0;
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

function waitForTurn(turn: number): number {
  return (turn <= FULL_TURNS ? turn : 2 * FULL_TURNS - FULL_TURNS ** 2 / turn) * TURN;
}

/** A CSRC that the server gave to two participants belongs to neither. */
function ownersOfCsrcs(participants: readonly Participant[]): Record<number, string | null> {
  const owners: Record<number, string | null> = {};
  for (const { id, csrc } of participants) owners[csrc] = csrc in owners ? null : id;
  return owners;
}
