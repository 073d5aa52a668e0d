import type { ServerBan } from "./core/protocol.js";
import type { RequestFn } from "./connection/rpc-types.js";

const repeatable = { repeat: true };

/**
 * Moderation by user ID and room name, which needs no joined room. Methods reject with a `HubbubError`, which is
 * `forbidden` for a user of higher rank.
 */
export class Moderator {
  readonly #request: RequestFn;

  /** @internal Use `Client.moderator`. */
  constructor(request: RequestFn) {
    this.#request = request;
  }

  /**
   * Bans a participant, by default of the current room. Rejects with `not_found` if they are not in it; for those, use
   * `LastingRooms.setRole`.
   */
  async banFromRoom(user: string, { room, reason }: { room?: string; reason?: string } = {}): Promise<void> {
    const params = { user, action: "ban", ...(room !== undefined && { room }), ...(reason && { reason }) } as const;
    await this.#request("moderate", params, { repeat: false });
  }

  /**
   * Bans a user without an account from the server. `Accounts.changePerson` disables an account. With `address`, either
   * also keeps out later guests from their network.
   */
  async banFromServer(user: string, reason = "", { address = false } = {}): Promise<void> {
    await this.#request("ban_user", { user, ...(reason && { reason }), ...(address && { address }) }, repeatable);
  }

  async unbanFromServer(user: string): Promise<void> {
    await this.#request("unban_user", { user }, repeatable);
  }

  /** Returns up to 100 server bans, by user ID. `after` is the last ID of the previous page. */
  async serverBans(after?: string): Promise<readonly ServerBan[]> {
    return (await this.#request("banned_users", after === undefined ? {} : { after }, repeatable)).bans;
  }

  /**
   * Deletes a user's messages since a Unix time in milliseconds, at most 7 days ago, in a persistent room or in all of
   * them. Resolves to their number.
   */
  async purgeMessages(user: string, since: number, room?: string): Promise<number> {
    const params = { user, since, ...(room !== undefined && { room }) };
    for (let total = 0; ;) {
      const { deleted, more } = await this.#request("purge_messages", params, repeatable);
      total += deleted;
      if (!more) return total;
    }
  }

  /** Removes a room's participants, except those of higher rank. That ends an ephemeral room. */
  async closeRoom(room: string): Promise<void> {
    await this.#request("close_room", { room }, repeatable);
  }
}
