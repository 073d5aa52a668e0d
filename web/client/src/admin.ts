import type { AuditEntry, LiveRoom, ServerStatus } from "./core/protocol.js";
import type { RequestFn } from "./connection/rpc-types.js";

/** Selects entries of the audit log. */
export interface AuditQuery {
  /** The `id` of the last entry of the previous page. */
  before?: number;
  /** An action such as `sign_in.failed`, or a group such as `sign_in`. */
  action?: string;
  /** A user ID, as the actor or the target. */
  user?: string;
  room?: string;
}

const read = { repeat: true };

/** The server's state and audit log. All methods require the owner role. */
export class Admin {
  readonly #request: RequestFn;

  /** @internal Use `Client.admin`. */
  constructor(request: RequestFn) {
    this.#request = request;
  }

  /** Returns the nodes with their load in the last hour, the storage, the webhook backlog and the last backup. */
  status(): Promise<ServerStatus> {
    return this.#request("server_status", {}, read);
  }

  /** Returns up to 50 rooms with participants, the worst connections first. `total` counts all that match. */
  liveRooms(search = ""): Promise<{ readonly rooms: readonly LiveRoom[]; readonly total: number }> {
    return this.#request("live_rooms", search ? { search } : {}, read);
  }

  /** Returns up to 100 entries, newest first, and how long they are retained, in milliseconds. */
  auditLog(query: AuditQuery = {}): Promise<{ readonly entries: readonly AuditEntry[]; readonly retention: number }> {
    return this.#request("audit_log", query, read);
  }
}
