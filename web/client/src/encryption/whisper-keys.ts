import { HubbubError } from "../core/errors.js";
import type { Aside, User } from "../core/protocol.js";
import { nameMismatch, notHere } from "./encrypted-chat.js";
import type { FrameContext, FrameWorker } from "./frames/frame-worker.js";
import type { GroupAgreement } from "./group-agreement.js";
import type { Member } from "./keyring.js";

/** A voice whisper has one epoch: it ends when its members change. */
const EPOCH = 1;

/** The key of one voice whisper. */
export interface WhisperKey {
  readonly commit: string;
  /** The recipients' user IDs. */
  readonly to: readonly string[];
  readonly frames: FrameContext;
  /** Its sender, whatever the server says later. */
  from(): User;
  /** The name to show for one of its users. */
  nameOf(user: string): string;
  /** The key no longer fits the room's members, and has been discarded. */
  readonly outdated: Promise<void>;
  close(): void;
}

/** Makes and opens the keys of the voice whispers in an encrypted room. */
export class WhisperKeys {
  readonly #group: GroupAgreement;
  readonly #worker: FrameWorker;

  constructor(group: GroupAgreement, worker: FrameWorker) {
    this.#group = group;
    this.#worker = worker;
  }

  /** Makes a key for those of the users who are in the room. Rejects with `conflict` if there are none. */
  async create(users: readonly string[]): Promise<WhisperKey> {
    await this.#group.checked(users);
    const { keyring } = this.#group;
    const wanted = () => this.#group.members.filter(({ id, user }) => id === keyring.id || users.includes(user));
    const members = wanted();
    const self = members.find(({ id }) => id === keyring.id);
    const to = members.filter((member) => member !== self).map(({ user }) => user);
    if (!self || to.length === 0) throw new HubbubError(409, "conflict", notHere().message);
    if (members.some((member) => this.#hasFailed(member))) throw nameMismatch();
    return this.#open(await keyring.commit("voice whisper", EPOCH, members), self.user, to, wanted);
  }

  /** Opens the key of an incoming whisper. Rejects unless exactly its sender and recipients have it. */
  async open({ commit = "", from, to }: Aside): Promise<WhisperKey> {
    await this.#group.checked([from.id, ...to]);
    return this.#open(commit, from.id, to, () =>
      this.#group.members.filter(({ user }) => user === from.id || to.includes(user)),
    );
  }

  #hasFailed(member: Member): boolean {
    return member.id !== this.#group.keyring.id && this.#group.nameCheck(member) === "failed";
  }

  async #open(
    commit: string,
    from: string,
    to: readonly string[],
    members: () => readonly Member[],
  ): Promise<WhisperKey> {
    const epoch = await this.#group.keyring.openCommit(
      "voice whisper",
      EPOCH,
      commit,
      members().filter(({ user }) => user === from),
    );
    const fits = () => {
      const now = members();
      return (
        now.length === epoch?.memberIds.length &&
        now.every((member) => epoch.memberIds.includes(member.id) && !this.#hasFailed(member))
      );
    };
    if (!epoch || !fits()) throw new HubbubError(409, "conflict", "the voice whisper's key does not match its users");
    const frames = this.#worker.createContext();
    const users = new Map(members().map(({ id, user }) => [id, user]));
    const senders = epoch.memberIds.map((id, i) => (i === epoch.index ? null : { id, name: users.get(id)! }));
    frames.setKeys({
      epochs: [{ number: EPOCH, secret: epoch.secret, senders }],
      sending: { epoch: EPOCH, index: epoch.index },
    });
    let onOutdated!: () => void;
    const outdated = new Promise<void>((resolve) => (onOutdated = resolve));
    const close = () => {
      unwatch();
      frames.close();
    };
    const unwatch = this.#group.watchMembers(() => {
      if (fits()) return;
      close();
      onOutdated();
    });
    const nameOf = (user: string) => this.#group.names.ofUser(user);
    return { commit, to, frames, from: () => ({ id: from, name: nameOf(from) }), nameOf, outdated, close };
  }
}
