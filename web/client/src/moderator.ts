import type { ServerBan } from "./core/protocol.js";
import type { RequestFn, Result } from "./connection/rpc-types.js";

const repeatable = { repeat: true };
/** The server's limit per request. */
const MAX_USERS = 100;
/** Fewer, so that a slow database finishes each request in time. */
const MAX_BANS = 25;

function* inBatches(users: readonly string[], size: number): Generator<readonly string[]> {
  for (let at = 0; at < users.length; at += size) yield users.slice(at, at + size);
}

async function untilDone(purge: () => Promise<Result<"purge_messages">>): Promise<number> {
  for (let total = 0; ;) {
    const { deleted, more } = await purge();
    total += deleted;
    if (!more) return total;
  }
}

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
   * also keeps out later guests from their network. `serverBans` shows the `name`.
   */
  async banFromServer(user: string, reason = "", { address = false, name = "" } = {}): Promise<void> {
    const params = { user, ...(reason && { reason }), ...(address && { address }), ...(name && { name }) };
    await this.#request("ban_user", params, repeatable);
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
    return untilDone(() => this.#request("purge_messages", params, repeatable));
  }

  /**
   * Like `purgeMessages` for any number of users, with their reactions of any age. Without `room` it also covers group
   * chats, and withdraws the conversations that nobody has answered.
   */
  async purgeUsers(all: readonly string[], since: number, room?: string): Promise<number> {
    let total = 0;
    for (const users of inBatches(all, MAX_USERS)) {
      const params = { users, since, ...(room !== undefined && { room }) };
      total += await untilDone(() => this.#request("purge_users", params, repeatable));
    }
    return total;
  }

  /** Disables any number of accounts. The options are those of `Accounts.changePerson`. */
  async banAccounts(
    all: readonly string[],
    options: { address?: boolean; resetProfile?: boolean; reason?: string } = {},
  ): Promise<void> {
    for (const users of inBatches(all, MAX_BANS))
      await this.#request("ban_accounts", { users, ...options }, repeatable);
  }

  /** Removes a room's participants, except those of higher rank. That ends an ephemeral room. */
  async closeRoom(room: string): Promise<void> {
    await this.#request("close_room", { room }, repeatable);
  }
}
