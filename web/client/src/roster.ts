import type { LeaveReason, Participant, ParticipantsEvent, RoomInfo, RoomSnapshot } from "./core/protocol.js";
import type { ServerNotification } from "./connection/rpc-types.js";

export interface RosterHandlers {
  /** May substitute a participant received from the server. */
  arriving: (participant: Participant) => Participant;
  joined: (participant: Participant) => void;
  updated: (participant: Participant, before: Participant) => void;
  left: (participant: Participant, reason: LeaveReason) => void;
  /** Called after any of the above, and after a snapshot. */
  changed: () => void;
  /** An event was missed and a snapshot is needed. Events are ignored until `reset`. */
  gap: () => void;
}

/**
 * The room's participants, kept in sync by server events. Each event increments the version, so a missed one is
 * detected as a gap. A snapshot then resynchronizes, and its differences are reported through the same handlers.
 */
export class Roster {
  readonly #handlers: RosterHandlers;
  #info: RoomInfo;
  #version: number;
  #participants: ReadonlyMap<string, Participant>;
  #awaitingSnapshot = false;

  constructor(snapshot: RoomSnapshot, handlers: RosterHandlers) {
    this.#handlers = handlers;
    this.#info = infoOf(snapshot);
    this.#version = snapshot.version;
    this.#participants = this.#mapOf(snapshot);
  }

  get info(): RoomInfo {
    return this.#info;
  }

  /** A new map after each change, in order of joining. */
  get participants(): ReadonlyMap<string, Participant> {
    return this.#participants;
  }

  /** Applies a room state notification. Ignores versions already seen. */
  apply(...notification: ServerNotification): void {
    if (!isVersioned(notification)) return;
    const [method, params] = notification;
    const { version } = params;
    if (this.#awaitingSnapshot || version <= this.#version) return;
    const after = method === "participants" ? params.after : version - 1;
    if (after > this.#version) {
      this.#awaitingSnapshot = true;
      this.#handlers.gap();
      return;
    }
    this.#version = version;
    switch (method) {
      case "participant_joined":
      case "participant_updated":
        this.#put(this.#handlers.arriving(params.participant));
        break;
      case "participant_left":
        this.#remove(params.id, params.reason);
        break;
      case "participants":
        this.#applyBatch(params);
        break;
      case "room_updated": {
        // The update omits what is not in progress or not set.
        const { recording, broadcast, captions, keyChange, merges, language, vocabulary, ...known } = this.#info;
        this.#info = { ...known, ...params.room };
        break;
      }
    }
    this.#handlers.changed();
  }

  /**
   * Replaces the state, regardless of version. `recreated`: the room was recreated and participant ids changed, so joins and
   * leaves are not reported.
   */
  reset(snapshot: RoomSnapshot, recreated = false): void {
    this.#awaitingSnapshot = false;
    this.#info = infoOf(snapshot);
    this.#version = snapshot.version;
    const participants = this.#mapOf(snapshot);
    const before = this.#participants;
    this.#participants = participants;
    if (recreated) return this.#handlers.changed();
    for (const participant of before.values()) {
      // The actual reason was in a missed event.
      if (!this.#participants.has(participant.id)) this.#handlers.left(participant, "left");
    }
    for (const participant of this.#participants.values()) {
      const old = before.get(participant.id);
      if (!old) this.#handlers.joined(participant);
      else if (differ(old, participant)) this.#handlers.updated(participant, old);
    }
    this.#handlers.changed();
  }

  /** The snapshot request failed. The next event may trigger `gap` again. */
  snapshotFailed(): void {
    this.#awaitingSnapshot = false;
  }

  /** Updates a participant optimistically. */
  patch(id: string, change: Partial<Participant>): void {
    const old = this.#participants.get(id);
    if (!old) return;
    this.#put({ ...old, ...change });
    this.#handlers.changed();
  }

  #put(participant: Participant): void {
    this.#putAll([participant]);
  }

  /** Copies the map once per batch, which matters in large rooms. */
  #putAll(participants: Participant[]): void {
    const before = this.#participants;
    const now = new Map(before);
    for (const participant of participants) now.set(participant.id, participant);
    this.#participants = now;
    for (const participant of participants) {
      const old = before.get(participant.id);
      if (!old) this.#handlers.joined(participant);
      else if (differ(old, participant)) this.#handlers.updated(participant, old);
    }
  }

  /** The batch may overlap a snapshot taken in the meantime. */
  #applyBatch({ joined, updated, left }: ParticipantsEvent): void {
    this.#putAll([...joined, ...updated].map((participant) => this.#handlers.arriving(participant)));
    const gone = left.filter(({ id }) => this.#participants.has(id));
    if (gone.length === 0) return;
    const before = this.#participants;
    const now = new Map(before);
    for (const { id } of gone) now.delete(id);
    this.#participants = now;
    for (const { id, reason } of gone) this.#handlers.left(before.get(id)!, reason);
  }

  #remove(id: string, reason: LeaveReason): void {
    const old = this.#participants.get(id);
    if (!old) return;
    const participants = new Map(this.#participants);
    participants.delete(id);
    this.#participants = participants;
    this.#handlers.left(old, reason);
  }

  /** In order of joining. */
  #mapOf({ participants }: RoomSnapshot): ReadonlyMap<string, Participant> {
    const sorted = [...participants].sort((a, b) => a.joinedAt - b.joinedAt);
    return new Map(sorted.map((p) => [p.id, this.#handlers.arriving(p)]));
  }
}

/** Also true for an unknown notification with a version, which must advance ours so that it leaves no gap. */
function isVersioned(
  notification: ServerNotification,
): notification is Extract<ServerNotification, [string, { version: number }]> {
  const [, params] = notification;
  return "version" in params && typeof params.version === "number";
}

function infoOf({ participants, version, ...info }: RoomSnapshot): RoomInfo {
  return info;
}

function differ(a: Participant, b: Participant): boolean {
  return JSON.stringify(a) !== JSON.stringify(b);
}
