import type { AuditEntry, DataCheck, LiveRoom, ServerStatus } from "./core/protocol.js";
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
  /** Only entries from this Unix time in milliseconds on. */
  since?: number;
  /** Only entries before this Unix time in milliseconds. */
  until?: number;
}

const read = { repeat: true };

/** The server's state, its audit log and data requests. All methods require the owner role. */
export class Admin {
  readonly #request: RequestFn;
  readonly #erased: () => void;

  /** @internal Use `Client.admin`. */
  constructor(request: RequestFn, erased: () => void = () => {}) {
    this.#request = request;
    this.#erased = erased;
  }

  /** Returns the nodes with their load in the last hour, the storage, the webhook backlog and the last backup. */
  status(): Promise<ServerStatus> {
    return this.#request("server_status", {}, read);
  }

  /** Returns the latest results of the checks of `hubbub doctor`. With `start`, it begins a run unless one is in progress. */
  checkData(params: { start?: boolean } = {}): Promise<DataCheck> {
    return this.#request("check_data", params, read);
  }

  /** Returns up to 50 rooms with participants, the worst connections first. `total` counts all that match. */
  liveRooms(search = ""): Promise<{ readonly rooms: readonly LiveRoom[]; readonly total: number }> {
    return this.#request("live_rooms", search ? { search } : {}, read);
  }

  /** Returns up to 100 entries, newest first, and how long they are retained, in milliseconds. */
  auditLog(query: AuditQuery = {}): Promise<{ readonly entries: readonly AuditEntry[]; readonly retention: number }> {
    return this.#request("audit_log", query, read);
  }

  /** Returns the path on the server that downloads all entries that match. It needs the cookie or the device token. */
  auditLogPath(format: "csv" | "jsonl", query: Omit<AuditQuery, "before"> = {}): string {
    const search = new URLSearchParams({ format });
    for (const [name, value] of Object.entries(query)) if (value) search.set(name, String(value));
    return `/v1/audit-log/export?${search.toString()}`;
  }

  /**
   * Returns the path on the server of a ZIP with another account's data and files. It works for 5 minutes on this
   * device. `current` is the caller's own password, or empty if they have none.
   */
  async exportAccount(user: string, current: string): Promise<string> {
    return `${(await this.#request("export_account", { user, current }, read)).path}&files=true`;
  }

  /** Deletes another account and its data. `current` is as for `exportAccount`. */
  async removeAccount(user: string, current: string): Promise<void> {
    await this.#request("remove_account", { user, current }, { repeat: false });
    this.#erased();
  }

  /** Counts what a `retentionDays` in `Accounts.changeServer` would delete immediately. */
  previewRetention(
    days: number,
  ): Promise<{ readonly messages: number; readonly files: number; readonly bytes: number }> {
    return this.#request("preview_retention", { days }, read);
  }
}
