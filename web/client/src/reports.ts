import { Emitter } from "./core/emitter.js";
import type { ReportsChangedEvent, ReportsResult, UserReport } from "./core/protocol.js";
import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";

export type ReportsEvents = {
  /** A report that the user may review was made or resolved. Changes during a disconnection are missed. */
  changed: (change: ReportsChangedEvent) => void;
};

/** A message by `seq`, or a `user`. Without `conversation` it is in the current room. */
export interface ReportSubject {
  conversation?: string;
  seq?: number;
  user?: string;
}

export interface ReportQuery {
  /** Hosts must name their room. */
  room?: string;
  /** Defaults to `open`. */
  state?: UserReport["state"];
  /** The `next` of the previous page. */
  before?: string;
}

/** Reports of messages and users, and their queue. The server needs a database. Methods reject with a `HubbubError`. */
export class Reports extends Emitter<ReportsEvents> {
  readonly #request: RequestFn;

  /** @internal Use `Client.reports`. */
  constructor(request: RequestFn) {
    super();
    this.#request = request;
  }

  /** Resolves to the report's ID. `reason` has 1 to 500 characters. */
  async send(subject: ReportSubject, reason: string): Promise<string> {
    return (await this.#request("report", { ...subject, reason }, { repeat: true })).id;
  }

  /** Returns up to 50 reports, newest first. For server moderators, and with `room` for its hosts. */
  list(query: ReportQuery = {}): Promise<ReportsResult> {
    return this.#request("reports", query, { repeat: true });
  }

  /** Closes a report, and does nothing else. Rejects with `conflict` if it is already resolved. */
  async resolve(report: string, outcome: NonNullable<UserReport["outcome"]>): Promise<UserReport> {
    return (await this.#request("resolve_report", { report, outcome }, { repeat: false })).report;
  }

  /** @internal Returns whether the notification was handled. */
  receive(...[method, params]: ServerNotification): boolean {
    if (method === "reports_changed") this.emit("changed", params);
    return method === "reports_changed";
  }
}
