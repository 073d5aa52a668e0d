import type { Params } from "../../src/connection/rpc-types.js";
import type { KeyChange, Message, Participant } from "../../src/core/protocol.js";
import { FakeServer, participant, type Connection, type MethodResponse, type Request } from "../fakes/server.js";

const KEY_CHANGED = { reason: "forbidden", encryption: "wrong_key", keyChanged: true };

/** A server with one encrypted room for several clients. A client's name is also its user and participant ID. */
export class KeyedServer extends FakeServer {
  /** Participants whom a key change does not remove, as on a server that colludes with them. */
  readonly keeps = new Set<string>();
  lastChange: KeyChange | undefined;
  #keyId: unknown;
  readonly #messages: Message[] = [];
  readonly #users = new Map<Connection, string>();
  readonly #seated = new Map<string, Connection>();

  constructor() {
    super();
    this.room = { ...this.room, encrypted: true, participants: [] };
  }

  override answer(request: Request, connection: Connection): MethodResponse {
    const { method, params } = request;
    const user = this.#users.get(connection) ?? String(params["name"]);
    if (this.answers[method]) return super.answer(request, connection);
    switch (method) {
      case "connect":
        this.#users.set(connection, user);
        return { result: { ...this.welcome(false), user: { id: user, name: user } } };
      case "join":
        return this.#join(user, connection, params as Params<"join">);
      case "update":
        return { result: { participant: this.put(user, params) } };
      case "rotate_keys":
        if (params["epoch"] !== (this.room.keys?.epoch ?? 0) + 1) return { error: { code: 409, message: "stale" } };
        this.#change({ keys: params as Params<"rotate_keys"> });
        return { result: {} };
      case "change_key":
        return this.#changeKey(user, params as Params<"change_key">);
      case "chat":
        if (!this.#find(user)?.keyPackage) return { error: { code: 409, message: "outdated", data: KEY_CHANGED } };
        return { result: this.post(user, params["text"] as string) };
      case "history":
        return { result: { messages: this.#messages.filter(({ seq }) => seq > Number(params["after"] ?? 0)) } };
      default:
        return super.answer(request, connection);
    }
  }

  /** Adds or changes a participant. */
  put(user: string, change: Partial<Participant>): Participant {
    const known = this.#find(user);
    const entry = { ...(known ?? participant(user, { user, csrc: this.room.version })), ...change };
    const participants = known
      ? this.room.participants.map((other) => (other === known ? entry : other))
      : [...this.room.participants, entry];
    this.#emit(known ? "participant_updated" : "participant_joined", { participant: entry }, { participants });
    return entry;
  }

  post(user: string, text: string): Message {
    const seq = this.#messages.length + 1;
    const message = { id: `m${seq}`, seq, participant: user, user: { id: user, name: user }, text, time: seq };
    this.#messages.push(message);
    for (const [other, connection] of this.#seated) if (other !== user) connection.notify("chat", message);
    return message;
  }

  /** Puts another side's message first, as the merge of a partition may. */
  merge(text: string): void {
    const all = [{ ...this.#messages[0]!, id: "other side", text }, ...this.#messages.splice(0)];
    this.#messages.push(...all.map((message, i) => ({ ...message, seq: i + 1 })));
    this.room = { ...this.room, version: this.room.version + 1 };
    this.#change({ merges: 1 });
  }

  /** Sets the `keyChange` that clients see. */
  show(keyChange: KeyChange | undefined): void {
    Reflect.deleteProperty(this.room, "keyChange");
    this.#change(keyChange ? { keyChange } : {});
  }

  /** Breaks a connection, and refuses new ones until `reachable` is set. */
  disconnect(user: string): void {
    this.reachable = false;
    this.#seated.get(user)?.close(1006);
    this.#seated.delete(user);
    this.put(user, { state: "reconnecting" });
  }

  #join(user: string, connection: Connection, { keyId, keyPackage }: Params<"join">): MethodResponse {
    if (keyId !== (this.#keyId ??= keyId))
      return { error: { code: 403, message: "changed", data: { ...KEY_CHANGED, keyChange: this.lastChange } } };
    this.#seated.delete(user);
    const own = this.put(user, { keyPackage: keyPackage ?? "", state: "active" });
    this.#seated.set(user, connection);
    return { result: { room: this.room, participant: own, slots: [] } };
  }

  #changeKey(by: string, { keyId, newKeyId, commit, history, recipients }: Params<"change_key">): MethodResponse {
    if (keyId !== this.#keyId) return { error: { code: 409, message: "outdated", data: KEY_CHANGED } };
    this.#keyId = newKeyId;
    for (const { id } of this.room.participants) {
      if (id === by || recipients.includes(id) || this.keeps.has(id)) continue;
      const participants = this.room.participants.filter((other) => other.id !== id);
      this.#emit("participant_left", { id, reason: "removed" }, { participants });
    }
    this.show((this.lastChange = { by, keyPackage: this.#find(by)!.keyPackage!, commit, history }));
    for (const { id } of this.room.participants) this.put(id, { keyPackage: "" });
    return { result: {} };
  }

  #find(user: string): Participant | undefined {
    return this.room.participants.find(({ id }) => id === user);
  }

  #change(change: Partial<FakeServer["room"]>): void {
    const room = { ...this.room, ...change, participants: undefined, version: undefined };
    this.#emit("room_updated", { room }, change);
  }

  #emit(method: string, params: object, change: Partial<FakeServer["room"]>): void {
    this.room = { ...this.room, ...change, version: this.room.version + 1 };
    for (const connection of this.#seated.values())
      connection.notify(method, { ...params, version: this.room.version });
  }
}
