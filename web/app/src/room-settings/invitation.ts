import { HubbubError, type LastingRoom } from "@hubbub/client";
import type { VoiceClient } from "../state/app/voice-client";
import { linkFragment } from "../text/room-key";
import { pathOfRoom } from "../text/room-name";

/** Whom a room link admits. */
export type LinkAudience =
  /** Anyone with the link. `until` is absent if it never expires. */
  | { readonly for: "anyone"; readonly until?: number }
  /** Users with an account. */
  | { readonly for: "members" }
  /** Users whom a host has added. */
  | { readonly for: "chosen" };

export interface RoomLink {
  readonly url: string;
  /** The ID of its invitation, if it has one. */
  readonly grant?: string | undefined;
  readonly audience: LinkAudience;
}

/**
 * Creates the most permissive room link that the user may create. `ttl` is in milliseconds and applies if the link
 * needs a token. `key` is that of an end-to-end encrypted room.
 */
export async function createRoomLink(
  room: string,
  client: VoiceClient,
  lasting: LastingRoom | undefined,
  ttl: number,
  key?: string,
): Promise<RoomLink> {
  const addressWith = (token?: string) => location.origin + pathOfRoom(room) + linkFragment({ key, token });
  const address = addressWith();
  try {
    const { token, expires, id } = await client.lastingRooms.invite(room, ttl);
    if (token === undefined) return { url: address, audience: { for: "anyone" } };
    return {
      url: addressWith(token),
      grant: id,
      audience: { for: "anyone", ...(expires !== undefined && { until: expires }) },
    };
  } catch (error) {
    if (!(error instanceof HubbubError) || error.reason !== "forbidden") throw error;
    // Only hosts may invite. The plain link still works for users who need no invitation.
    const enter = lasting?.enter ?? (await entryRuleOf(room, client));
    if (enter === "invited") return { url: address, audience: { for: "chosen" } };
    return { url: address, audience: { for: client.guests === false || enter === "members" ? "members" : "anyone" } };
  }
}

/** For guests, who have no room list. A room that is hidden from the user counts as private. */
async function entryRuleOf(room: string, client: VoiceClient): Promise<LastingRoom["enter"]> {
  try {
    const found = (await client.rooms()).find(({ name }) => name === room);
    return found ? (found.lasting?.enter ?? "link") : "invited";
  } catch (error) {
    if (error instanceof HubbubError && error.reason === "forbidden") return "invited";
    throw error;
  }
}
