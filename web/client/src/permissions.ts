import type { Permissions, PermissionScope, Person } from "./core/protocol.js";

/** An action of the access policy; see docs/protocol/permissions.md. */
export type Action = PermissionScope["actions"][number];

/** What an action applies to. */
export interface ActionTarget {
  /** Needed for an action in a room. Only the current room and those that the user hosts or moderates are known. */
  readonly room?: string | undefined;
  /** The server role of the user whom the action restricts. */
  readonly against?: Person["role"] | undefined;
}

/**
 * The actions that the server allows the user at one moment. Use it to select the controls to show. A request can still
 * be refused for its target, such as a user who has blocked the caller.
 */
export class PermissionSet {
  readonly #server: PermissionScope;
  readonly #room: PermissionScope | undefined;
  readonly #hosted: ReadonlyMap<string, PermissionScope>;

  /** @internal Use `Client.permissions`. `before` has the hosted rooms that a notification leaves out. */
  constructor({ server, room, hosted }: Permissions, before?: PermissionSet) {
    this.#server = server;
    this.#room = room;
    this.#hosted =
      !hosted && before
        ? before.#hosted
        : new Map(hosted?.flatMap((scope) => scope.rooms?.map((name) => [name, scope] as const) ?? []));
  }

  may(action: Action, { room, against }: ActionTarget = {}): boolean {
    const list = against === "owner" ? "againstOwners" : against === "moderator" ? "againstModerators" : "actions";
    const scopes = [this.#server, room === undefined ? undefined : (this.#joined(room) ?? this.#hosted.get(room))];
    return scopes.some((scope) => scope?.[list]?.some((allowed) => allowed === action));
  }

  /** @internal A new session is in no room until it has rejoined, and the room's controls must not vanish meanwhile. */
  static resumed(next: Permissions, before: PermissionSet | undefined, room: string | undefined): PermissionSet {
    const kept = before && room !== undefined ? before.#joined(room) : undefined;
    return new PermissionSet({ ...(kept && { room: kept }), ...next });
  }

  /** @internal A session that fails to rejoin gets no notification about that. */
  without(room: string): PermissionSet {
    return this.#joined(room) ? new PermissionSet({ server: this.#server }, this) : this;
  }

  #joined(room: string): PermissionScope | undefined {
    return this.#room?.rooms?.includes(room) ? this.#room : undefined;
  }
}
