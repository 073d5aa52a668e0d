import type { HubbubError, User } from "@hubbub/client";
import type { BanScope } from "../state/app/global-dialogs.svelte";
import type { VoiceClient } from "../state/app/voice-client";

/** Without `account`, the server is asked whether they have one. */
export type BanTarget = User & { readonly account?: boolean };

export interface BanOrder {
  /** Several users must all have accounts, and are banned from the server. */
  readonly users: readonly BanTarget[];
  readonly scope: BanScope;
  /** The room in which the user was met. */
  readonly room: { readonly name: string; readonly joined: boolean; readonly persistent: boolean } | undefined;
  /** How far back to delete what they did, in milliseconds; 0 deletes nothing. */
  readonly purgeMs: number;
  readonly replacePin: boolean;
  /** Whether a ban from the server covers later guests from their network. */
  readonly address: boolean;
  /** Why they are banned from the server; may be empty. */
  readonly reason: string;
}

type Api = Pick<VoiceClient, "accounts" | "lastingRooms" | "moderator" | "phone">;

/** A ban with what follows it. After a failure, `run` continues with the step that failed. */
export class Ban {
  #banned = false;
  #pinReplaced = false;

  get isInEffect(): boolean {
    return this.#banned;
  }

  /** The ban comes first, so that the user can neither write more nor see the new PIN. */
  async run(client: Api, order: BanOrder): Promise<void> {
    const { users, scope, room, purgeMs, replacePin } = order;
    if (!this.#banned) await (scope === "room" ? banFromRoom(client, order) : banFromServer(client, order));
    this.#banned = true;
    if (replacePin && room && !this.#pinReplaced) {
      await client.phone?.replacePin(room.name);
      this.#pinReplaced = true;
    }
    const where = scope === "room" ? room?.name : undefined;
    const ids = users.map(({ id }) => id);
    if (purgeMs > 0) await client.moderator.purgeUsers(ids, Date.now() - purgeMs, where);
  }
}

/** Only the ban of a participant covers a guest's network, so that is tried first. */
async function banFromRoom(client: Api, { users, room }: BanOrder): Promise<void> {
  const user = users[0]!.id;
  if (!room) throw new Error("a ban from a room needs the room");
  try {
    await client.moderator.banFromRoom(user, room.joined ? {} : { room: room.name });
  } catch (error) {
    if (!room.persistent || (error as HubbubError).reason !== "not_found") throw error;
    await client.lastingRooms.setRole(room.name, user, "banned");
  }
}

/** The server may forget a guest's name, so the ban stores it. */
async function banFromServer(client: Api, { users, address, purgeMs, reason }: BanOrder): Promise<void> {
  const { id, name, account } = users[0]!;
  if (!account && !(await client.accounts.people([id]))[0]?.account)
    return client.moderator.banFromServer(id, reason, { address, name });
  const ids = users.map((user) => user.id);
  await client.moderator.banAccounts(ids, { address, resetProfile: purgeMs > 0, ...(reason && { reason }) });
}
