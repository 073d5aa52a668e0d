import { HubbubError, type InviteLink, type InviteLinkOptions, type LastingRoom } from "@hubbub/client";
import type { VoiceClient } from "../state/app/voice-client";
import { linkFragment } from "../text/room-key";
import { pathOfRoom } from "../text/room-name";
import { shareableLink } from "../text/shareable-link";

/** A week, as on the server. */
export const defaultTtl = 7 * 24 * 3_600_000;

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
  /** The lifetime that its invitation was requested with, in milliseconds. */
  readonly ttl?: number | undefined;
  /** Its invitation is older than this request, so it may have been passed on. */
  readonly reused?: boolean;
  /** It is the plain address, and the user may create a guest link in addition. */
  readonly offersGuestLink?: boolean;
  readonly audience: LinkAudience;
}

/** The room that a link is for. */
export interface LinkTarget {
  readonly room: string;
  readonly lasting: LastingRoom | undefined;
  /** The key of an end-to-end encrypted room. */
  readonly key: string | undefined;
}

/** Returns the most permissive room link that the user may have. `options` apply if the link needs an invitation. */
export async function roomLink(
  client: VoiceClient,
  { room, lasting, key }: LinkTarget,
  options: InviteLinkOptions,
): Promise<RoomLink> {
  const addressWith = (token?: string) =>
    shareableLink(location.origin + pathOfRoom(room) + linkFragment({ key, token }), client.home);
  const url = addressWith();
  try {
    const { token, expires, id, ttl, created } = await invitationTo(room, client, options);
    if (token === undefined) return { url, audience: { for: "anyone" } };
    const audience = { for: "anyone", ...(expires !== undefined && { until: expires }) } as const;
    return { url: addressWith(token), grant: id, ttl, reused: !created, audience };
  } catch (error) {
    if (!(error instanceof HubbubError)) throw error;
    const hasNone =
      options.mode === "existing" && ["not_found", "unavailable", "unknown_method"].includes(error.reason);
    if (!hasNone && error.reason !== "forbidden") throw error;
    // The plain link still works for users who need no invitation.
    const enter = lasting?.enter ?? (await entryRuleOf(room, client));
    return { url, offersGuestLink: hasNone, audience: audienceOfAddress(enter, client) };
  }
}

/** A node of an earlier release has only long links. */
async function invitationTo(room: string, client: VoiceClient, options: InviteLinkOptions): Promise<InviteLink> {
  try {
    return await client.lastingRooms.inviteLink(room, options);
  } catch (error) {
    const isOlderNode = error instanceof HubbubError && error.reason === "unknown_method";
    if (!isOlderNode || options.mode === "existing") throw error;
    const { ttl = defaultTtl } = options;
    return { ...(await client.lastingRooms.invite(room, ttl)), ttl, created: true };
  }
}

function audienceOfAddress(enter: LastingRoom["enter"], client: VoiceClient): LinkAudience {
  if (enter === "invited") return { for: "chosen" };
  return { for: client.guests === false || enter === "members" ? "members" : "anyone" };
}

/** Revokes an invitation unless somebody has used it. Resolves to whether it did. */
export async function revokeIfUnused(client: VoiceClient, room: string, grant: string): Promise<boolean> {
  const { grants } = await client.lastingRooms.access(room);
  const isUnused = grants.some(({ id, uses }) => id === grant && uses === 0);
  if (isUnused) await client.lastingRooms.revoke(room, { grants: [grant] });
  return isUnused;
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
