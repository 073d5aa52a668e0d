import type { HubbubError } from "@hubbub/client";
import type { BanScope } from "../state/app/global-dialogs.svelte";
import type { VoiceClient } from "../state/app/voice-client";

export interface BanOrder {
  readonly user: string;
  readonly name: string;
  readonly scope: BanScope;
  /** The room in which the user was met. */
  readonly room: { readonly name: string; readonly joined: boolean; readonly persistent: boolean } | undefined;
  /** How far back to delete their messages, in milliseconds; 0 deletes none. */
  readonly purgeMs: number;
  readonly replacePin: boolean;
  /** Whether a ban from the server covers later guests from their network. */
  readonly address: boolean;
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
    const { user, scope, room, purgeMs, replacePin } = order;
    if (!this.#banned) await (scope === "room" ? banFromRoom(client, order) : banFromServer(client, order));
    this.#banned = true;
    if (replacePin && room && !this.#pinReplaced) {
      await client.phone?.replacePin(room.name);
      this.#pinReplaced = true;
    }
    const where = scope === "room" ? room?.name : undefined;
    if (purgeMs > 0) await client.moderator.purgeMessages(user, Date.now() - purgeMs, where);
  }
}

/** Only the ban of a participant covers a guest's network, so that is tried first. */
async function banFromRoom(client: Api, { user, room }: BanOrder): Promise<void> {
  if (!room) throw new Error("a ban from a room needs the room");
  try {
    await client.moderator.banFromRoom(user, room.joined ? {} : { room: room.name });
  } catch (error) {
    if (!room.persistent || (error as HubbubError).reason !== "not_found") throw error;
    await client.lastingRooms.setRole(room.name, user, "banned");
  }
}

/** The server may forget a guest's name, so it goes into the reason, by which the list of bans identifies them. */
async function banFromServer(client: Api, { user, name, address }: BanOrder): Promise<void> {
  const [profile] = await client.accounts.people([user]);
  if (profile?.account) await client.accounts.changePerson(user, { state: "disabled", ...(address && { address }) });
  else await client.moderator.banFromServer(user, name, { address });
}
