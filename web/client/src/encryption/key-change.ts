/** Replacing an encrypted room's key while its members stay (docs/protocol/key-change.md). */
import type { RequestFn } from "../connection/rpc-types.js";
import { HubbubError } from "../core/errors.js";
import type { KeyChange, Participant } from "../core/protocol.js";
import { guardRoomKey } from "../keylink/known-keys.js";
import { decode, encode } from "./crypto/bytes.js";
import { Capability } from "./declaration.js";
import type { GroupAgreement } from "./group-agreement.js";
import { openKeyHistory, sealKeyHistory, type KeyHistory } from "./key-history.js";
import { Keyring, type Member } from "./keyring.js";

/** The epoch number in the commit of every key change. */
const EPOCH = 1;
/** How many outcomes of `follow` are remembered. A room shows one change at a time. */
const MAX_FOLLOWED = 8;

/** A participant, and whether a key change can give them the new key. */
export interface KeyRecipient {
  readonly participant: Participant;
  /**
   * Why it cannot: their client is `older` than the feature, their name is `unverified`, or they have `no_key` that
   * is valid at present.
   */
  readonly obstacle?: "older" | "unverified" | "no_key";
}

export interface ChangeKeyOptions {
  /** The ID of a participant to remove. */
  remove?: string;
  /** Who gets the new key, from `keyRecipients`. Defaults to all without an obstacle. Everyone else is removed. */
  recipients?: readonly Participant[];
}

export interface KeyChangeHandlers {
  request: RequestFn;
  room: () => {
    readonly selfId: string;
    readonly participants: readonly Participant[];
    readonly createdAt: number;
    readonly keyChange: KeyChange | undefined;
  };
  /** The `seq` of the newest message received. */
  lastSeq: () => number;
  /** `by` is the host's user ID. */
  keyChanged: (key: string, by: string) => void;
  /** The room has a new key that is not for us. */
  excluded: () => void;
}

/** Holds a room's current key and the replaced ones. It makes key changes, and follows those of others. */
export class KeyChanger {
  readonly #name: string;
  readonly #group: GroupAgreement;
  readonly #handlers: KeyChangeHandlers;
  #key: string;
  /** Every key that this client has had. It never returns to one. */
  readonly #used: Set<string>;
  #history: KeyHistory | undefined;
  /** For the keys of `#history`. */
  #earlier = new Map<string, Keyring>();
  readonly #followed = new Map<string, Promise<boolean>>();
  /** The end of the last `follow`. */
  #queue: Promise<unknown> = Promise.resolve();
  /** The key package that the server has or is getting, and the end of its request. */
  #presented: { readonly keyring: Keyring; done?: Promise<void> | undefined };
  #closed = false;

  constructor(name: string, key: string, group: GroupAgreement, handlers: KeyChangeHandlers) {
    this.#name = name;
    this.#key = key;
    this.#used = new Set([key]);
    this.#group = group;
    this.#handlers = handlers;
    this.#presented = { keyring: group.keyring };
  }

  get key(): string {
    return this.#key;
  }

  /** All other participants, in join order. */
  async recipients(): Promise<KeyRecipient[]> {
    await this.#queue;
    await this.#group.checked();
    const { selfId, participants } = this.#handlers.room();
    return participants
      .filter(({ id }) => id !== selfId)
      .map((participant) => {
        const member = this.#memberOf(participant);
        if (!member) return { participant, obstacle: "no_key" };
        if (this.#group.can(member, Capability.keyChange)) return { participant };
        return { participant, obstacle: this.#group.nameCheck(member) === "failed" ? "unverified" : "older" };
      });
  }

  /** Resolves to the new key. */
  async change({ remove, recipients }: ChangeKeyOptions): Promise<string> {
    const { keyring } = this.#group;
    const able = (await this.recipients()).filter(({ obstacle }) => !obstacle).map(({ participant }) => participant);
    // The key package counts too, so that the key goes only to the client that the host has seen.
    const chosen = able.filter(
      ({ id, keyPackage }) =>
        id !== remove && (recipients?.some((other) => other.id === id && other.keyPackage === keyPackage) ?? true),
    );
    const self = this.#group.members.find(({ id }) => id === keyring.id);
    if (!self) throw outdatedKey();
    const members = [self, ...chosen.flatMap((participant) => this.#memberOf(participant) ?? [])];
    const { createdAt } = this.#handlers.room();
    const keys = [{ key: this.#key, lastSeq: this.#handlers.lastSeq() }, ...this.#replacedKeys()];
    const commit = await keyring.commit("key change", EPOCH, members);
    const key = encode((await keyring.openCommit("key change", EPOCH, commit, [self]))!.secret);
    const next = await Keyring.create(key, this.#name);
    const history = await sealKeyHistory(next, { createdAt, keys });
    const keyPackage = encode(await keyring.keyPackage(self.user));
    await this.#handlers.request(
      "change_key",
      {
        keyId: keyring.keyId,
        newKeyId: next.keyId,
        commit,
        history,
        recipients: chosen.map(({ id }) => id),
        ...(remove !== undefined && { participant: remove }),
      },
      { repeat: true },
    );
    // Whatever the server shows afterwards, the host does not stay on a key that they believe replaced.
    if (!(await this.follow({ by: self.user, keyPackage, commit, history }))) throw outdatedKey();
    this.#present();
    return key;
  }

  /** Call it after each change of the room. */
  roomChanged(): void {
    const { keyChange } = this.#handlers.room();
    if (!keyChange) return;
    void this.follow(keyChange).then((hasKey) => {
      if (this.#closed) return;
      const { selfId, participants } = this.#handlers.room();
      if (hasKey) this.#present();
      // Otherwise the server has removed us, and names the cause as it closes the connection.
      else if (participants.some(({ id }) => id === selfId)) this.#handlers.excluded();
    });
  }

  /** Resolves to whether we have the key that the change has set, after taking it from the change if necessary. */
  follow(change: KeyChange): Promise<boolean> {
    const name = `${change.commit} ${change.history}`;
    const known = this.#followed.get(name);
    if (known) return known;
    const followed = this.#queue.then(() => this.#follow(change)).catch(() => false);
    this.#queue = followed;
    this.#followed.set(name, followed);
    if (this.#followed.size > MAX_FOLLOWED) this.#followed.delete(this.#followed.keys().next().value!);
    return followed;
  }

  /** Resolves when the known changes have been followed, and the server has our key package. */
  async settled(): Promise<void> {
    await this.#queue;
    await this.#presented.done;
  }

  /** The keyrings that may open a message which arrives at this moment. A replaced key is good for its own time only. */
  async keyringsFor(seq: number): Promise<Keyring[]> {
    await this.#queue;
    const earlier = this.#replacedKeys().filter(({ lastSeq }) => seq <= lastSeq);
    return [this.#group.keyring, ...earlier.flatMap(({ key }) => this.#earlier.get(key) ?? [])];
  }

  close(): void {
    this.#closed = true;
  }

  async #follow(change: KeyChange): Promise<boolean> {
    const { keyring } = this.#group;
    const current = await openKeyHistory(keyring, change.history);
    if (current) {
      await this.#setHistory(current);
      return true;
    }
    const author = await keyring.verify(change.by, decode(change.keyPackage));
    const opened = author && (await keyring.openCommit("key change", EPOCH, change.commit, [author]));
    const key = opened && encode(opened.secret);
    if (key === undefined || this.#used.has(key)) return false;
    const next = await Keyring.create(key, this.#name);
    const history = await openKeyHistory(next, change.history);
    if (!history) return false;
    await this.#setHistory(history);
    // With its key pair, which text whispers need.
    this.#earlier.set(this.#key, keyring);
    if (this.#closed) return false;
    guardRoomKey(key);
    this.#used.add(key);
    this.#key = key;
    this.#group.setKeyring(next);
    this.#handlers.keyChanged(key, change.by);
    return true;
  }

  async #setHistory(history: KeyHistory): Promise<void> {
    const keyrings = history.keys.map(
      async ({ key }) => [key, this.#earlier.get(key) ?? (await Keyring.create(key, this.#name))] as const,
    );
    this.#earlier = new Map(await Promise.all(keyrings));
    this.#history = history;
    for (const { key } of history.keys) this.#used.add(key);
  }

  /** A room that was opened again numbers its messages from 1. */
  #replacedKeys(): KeyHistory["keys"] {
    return this.#history?.createdAt === this.#handlers.room().createdAt ? this.#history.keys : [];
  }

  /** Sends our key package if it is new, or if the server has voided it. */
  #present(): void {
    const { keyring } = this.#group;
    const { selfId, participants } = this.#handlers.room();
    const self = participants.find(({ id }) => id === selfId);
    if (!self || (this.#presented.keyring === keyring && (this.#presented.done || self.keyPackage))) return;
    const presented = (this.#presented = { keyring, done: undefined as Promise<void> | undefined });
    presented.done = keyring
      .keyPackage(self.user)
      .then((own) => this.#handlers.request("update", { keyPackage: encode(own) }, { repeat: false }))
      .catch(() => undefined) // the next `join` has it, and the next change of the room tries again
      .then(() => (presented.done = undefined));
  }

  #memberOf({ user, keyPackage = "" }: Participant): Member | undefined {
    const own = decode(keyPackage);
    return this.#group.members.find(
      (member) => member.user === user && member.publicKey.every((byte, i) => byte === own[i]),
    );
  }
}

export function outdatedKey(): HubbubError {
  return new HubbubError(409, "conflict", "the room's link was changed in the meantime", {
    encryption: "wrong_key",
    keyChanged: true,
  });
}
