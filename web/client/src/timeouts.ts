import type { Timeout } from "./core/protocol.js";
import type { RequestFn } from "./connection/rpc-types.js";

/** Server-wide timeouts, for server moderators. Methods reject with a `HubbubError`. */
export class Timeouts {
  readonly #request: RequestFn;

  /** @internal Use `Client.timeouts`. */
  constructor(request: RequestFn) {
    this.#request = request;
  }

  /**
   * Bars a user from speaking, writing and calling for `duration` milliseconds, up to 28 days. 0 ends the timeout. The
   * user sees the `reason`.
   */
  async set(user: string, duration: number, reason = ""): Promise<void> {
    await this.#request("timeout", { user, duration, ...(reason && { reason }) }, { repeat: true });
  }

  async list(): Promise<readonly Timeout[]> {
    return (await this.#request("timeouts", {}, { repeat: true })).timeouts;
  }
}
