import { HubbubError } from "../../src/core/errors.js";
import type { Participant, RoomKeys } from "../../src/core/protocol.js";
import type { RequestFn } from "../../src/connection/rpc-types.js";
import type { FrameKeys, KeySink } from "../../src/encryption/frames/messages.js";
import type { AgreementHandlers, KeyAgreement } from "../../src/encryption/key-agreement.js";
import type { EncryptionStatus } from "../../src/encryption/options.js";
import { participant } from "../fakes/server.js";

/** One client's key agreement, with what it has reported. */
export class Side<A extends KeyAgreement = KeyAgreement> implements KeySink {
  agreement!: A;
  keys: FrameKeys = { epochs: [] };
  status: EncryptionStatus = { state: "pending", withoutKey: [] };
  /** What the server shows to this client instead of the roster. */
  alter = (participants: readonly Participant[]) => participants;
  readonly handlers: AgreementHandlers;

  constructor(
    readonly user: string,
    readonly room: FakeRoom,
  ) {
    this.handlers = {
      room: () => ({ selfId: user, participants: this.alter(room.participants), keys: room.keys }),
      request: (async (method: string, params: never) => room.handle(user, method, params)) as unknown as RequestFn,
      status: (status) => (this.status = status),
    };
  }

  setKeys(keys: FrameKeys): void {
    this.keys = keys;
  }

  /** The secret that it sends with. */
  get secret(): string | undefined {
    return this.keys.epochs.find(({ number }) => number === this.keys.sending?.epoch)?.secret.join();
  }

  hears(other: Side): boolean {
    return this.knows(other.secret);
  }

  knows(wanted: string | undefined): boolean {
    return this.keys.epochs.some(({ secret }) => secret.join() === wanted);
  }
}

/** The server's part of the key agreement. Tests change its state directly to play a malicious server. */
export class FakeRoom {
  participants: Participant[] = [];
  keys: RoomKeys | undefined;
  /** Users whose `rotate_keys` is refused. */
  readonly blocked = new Set<string>();
  readonly rotations: string[] = [];
  readonly #sides = new Map<string, Side>();
  #lastCsrc = 0;

  /** Joins, or replaces the user's earlier client as a reload does. */
  async join(side: Side): Promise<void> {
    const { keyPackage } = await side.agreement.joinParams(side.user);
    this.#sides.get(side.user)?.agreement.close();
    this.#sides.set(side.user, side);
    this.put(side.user, keyPackage);
  }

  put(user: string, keyPackage: string | null | undefined): void {
    const known = this.participants.find(({ id }) => id === user);
    const entry = participant(user, {
      user,
      csrc: known?.csrc ?? ++this.#lastCsrc,
      attributes: known?.attributes ?? {},
      ...(keyPackage && { keyPackage }),
    });
    this.participants = known
      ? this.participants.map((other) => (other.id === user ? entry : other))
      : [...this.participants, entry];
    this.changed();
  }

  /** Changes a participant for everybody. */
  patch(user: string, change: Partial<Participant>): void {
    this.participants = this.participants.map((other) => (other.id === user ? { ...other, ...change } : other));
    this.changed();
  }

  leave(user: string): void {
    this.#sides.get(user)?.agreement.close();
    this.participants = this.participants.filter(({ id }) => id !== user);
    this.changed();
  }

  changed(): void {
    for (const side of this.#sides.values()) side.agreement.roomChanged();
  }

  handle(
    user: string,
    method: string,
    params: RoomKeys & Pick<Participant, "keyPackage" | "name" | "attributes">,
  ): object {
    if (method === "update" && params.attributes) this.patch(user, params);
    else if (method === "update") this.put(user, params.keyPackage);
    else if (this.blocked.has(user)) throw new HubbubError(503, "unavailable", "blocked");
    else if (params.epoch !== (this.keys?.epoch ?? 0) + 1) throw new HubbubError(409, "conflict", "stale");
    else {
      this.keys = params;
      this.rotations.push(user);
      this.changed();
    }
    return {};
  }
}

/** Returns a repeatable source of integers from 0 to below `limit`. */
export function seeded(seed: number): (limit: number) => number {
  let state = seed * 7_919;
  return (limit) => (state = (state * 48_271) % 0x7fff_ffff) % limit;
}
