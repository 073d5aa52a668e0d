import {
  HubbubError,
  type Account,
  type LastingRoom,
  type LastingRooms,
  type RoomAccess,
  type RoomReader,
  type User,
} from "@hubbub/client";

/** Who is admitted to a room. */
export interface Entry {
  readonly enter: LastingRoom["enter"];
  readonly excludeModerators?: boolean | undefined;
}

/** The IDs of the grants that a host keeps, and the readers whom they remove. */
export interface Choice {
  readonly kept: readonly string[];
  readonly removed: readonly RoomReader[];
}

const levels = ["link", "members", "invited"];

export const narrows = (from: Entry, to: Entry): boolean => levels.indexOf(to.enter) > levels.indexOf(from.enter);

export const excludes = ({ enter, excludeModerators }: Entry): boolean => enter === "invited" && !!excludeModerators;

/** The grants that a change ends, unless they are kept. */
export function endingGrants({ grants }: RoomAccess, from: Entry, to: Entry): RoomAccess["grants"] {
  const ends = ({ kind }: (typeof grants)[number]) =>
    kind === "invitation" || kind === "listen_link" || (kind === "sign_up_link" && to.enter === "invited");
  return narrows(from, to) ? grants.filter(ends) : [];
}

/**
 * Who can still read or hear a room that becomes private; if it only begins to exclude moderators, which of those.
 * `inVoice` adds the participants, whom `room_access` omits while the room admits everybody. Guests who came by
 * an invitation are left out, since they stay exactly if it is kept.
 */
export function staying({ readers }: RoomAccess, inVoice: readonly User[], from: Entry, to: Entry): RoomReader[] {
  if (to.enter !== "invited") return [];
  const stay = readers.filter(({ reason, rank }) =>
    rank === "moderator" && excludes(to) ? reason === "role" : reason !== "link" && reason !== "bot",
  );
  for (const user of inVoice) {
    const { rank, reason } = readers.find((reader) => reader.user.id === user.id) ?? {};
    if (reason !== "link" && !stay.some((reader) => reader.user.id === user.id))
      stay.push({ user, reason: "present", ...(rank && { rank }) });
  }
  return narrows(from, to) ? stay : stay.filter(({ rank }) => rank === "moderator");
}

/** Whether a change keeps out the moderator who makes it. A group's role does not admit them. */
export function locksOut(
  { readers }: RoomAccess,
  viewer: Account | undefined,
  from: Pick<LastingRoom, "role">,
  to: Entry,
): boolean {
  if (viewer?.role !== "moderator" || !excludes(to)) return false;
  const self = readers.find(({ user }) => user.id === viewer.id);
  return self ? self.reason !== "role" : !from.role; // they may be on a later page
}

/** Takes the readers' own roles, and puts them out of voice. */
export async function removeReaders(
  rooms: Pick<LastingRooms, "setRole" | "disconnect">,
  room: string,
  readers: readonly RoomReader[],
): Promise<void> {
  for (const { user, reason } of readers) {
    if (reason === "role") await rooms.setRole(room, user.id, null);
    else
      await rooms.disconnect(room, user.id).catch((error: unknown) => {
        if (!(error instanceof HubbubError && error.reason === "not_found")) throw error; // they have left
      });
  }
}
