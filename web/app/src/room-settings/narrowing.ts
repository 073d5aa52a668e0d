import {
  HubbubError,
  type AccessGrant,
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

/** A grant that a change ends. With `adopt`, a host must take it over to keep it. */
export type EndingGrant = AccessGrant & { readonly adopt: boolean };

/** The grants that a host keeps, and the readers whom they remove. */
export interface Choice {
  readonly kept: readonly EndingGrant[];
  readonly removed: readonly RoomReader[];
  /** Participants who need a role to stay. */
  readonly added: readonly RoomReader[];
  /** The IDs of the readers and participants before the host was asked, if the room becomes private. */
  readonly before?: ReadonlySet<string> | undefined;
}

const levels = ["link", "members", "invited"];

export const narrows = (from: Entry, to: Entry): boolean => levels.indexOf(to.enter) > levels.indexOf(from.enter);

export const excludes = ({ enter, excludeModerators }: Entry): boolean => enter === "invited" && !!excludeModerators;

/** Whether a user is a moderator who no longer manages the room after a change. */
export function losesRights({ readers }: RoomAccess, id: string | undefined, to: Entry): boolean {
  const { rank, reason, role } = readers.find(({ user }) => user.id === id) ?? {};
  return excludes(to) && rank === "moderator" && !(reason === "role" && role === "host");
}

/** The grants that a change ends, and that the viewer can keep. */
export function endingGrants(access: RoomAccess, viewer: Account | undefined, from: Entry, to: Entry): EndingGrant[] {
  const isRevoked = ({ kind }: AccessGrant) =>
    narrows(from, to) &&
    (kind === "invitation" || kind === "listen_link" || (kind === "sign_up_link" && to.enter === "invited"));
  const mayAdopt = ({ kind, suspended }: AccessGrant) =>
    !suspended &&
    !losesRights(access, viewer?.id, to) &&
    (kind !== "pin" || !narrows(from, to)) &&
    (kind !== "sign_up_link" || viewer?.role !== "member");
  const members = new Set(
    access.readers
      .filter((reader) => ["role", "group", "rank"].includes(reader.reason) && hasOwnAccess(reader))
      .map(({ user }) => user.id),
  );
  const losesCreator = ({ kind, by }: AccessGrant) =>
    kind === "invitation" && narrows(from, to) && to.enter === "invited" && by !== undefined && !members.has(by);
  return access.grants
    .map((grant) => ({ ...grant, adopt: losesRights(access, grant.by, to) || losesCreator(grant) }))
    .filter((grant) => (grant.adopt ? mayAdopt(grant) : isRevoked(grant)));
}

/**
 * Who may still read or hear a room that becomes private; if it only begins to exclude moderators, which of those. For a
 * room that is limited to members, they are the guests in it. Guests who came by an invitation are left out, since they
 * stay exactly if it is kept.
 */
export function staying(access: RoomAccess, from: Entry, to: Entry): RoomReader[] {
  const { readers, participants = [] } = access;
  if (to.enter !== "invited") return narrows(from, to) ? uninvitedGuests(access) : [];
  const stay = readers
    .filter(hasOwnAccess)
    .filter(({ reason, rank }) =>
      rank === "moderator" && excludes(to) ? reason === "role" : reason !== "link" && reason !== "bot",
    );
  for (const user of participants) {
    const { rank, reason, role } = readers.find((reader) => reader.user.id === user.id) ?? {};
    if (rank === "moderator" && excludes(to)) continue;
    if (reason !== "link" && !stay.some((reader) => reader.user.id === user.id))
      stay.push({ user, reason: "present", ...(rank && { rank }), ...(reason === "role" && role && { role }) });
  }
  return narrows(from, to) ? stay : stay.filter(({ rank }) => rank === "moderator");
}

/** A role from a visit does not admit to a private room. */
const hasOwnAccess = ({ visitOnly, rank }: RoomReader): boolean => !visitOnly || rank !== undefined;

function uninvitedGuests({ readers, participants = [], guests = [] }: RoomAccess): RoomReader[] {
  const isAdmitted = (id: string) =>
    readers.some(({ user, reason, visitOnly }) => user.id === id && reason !== "present" && !visitOnly);
  return participants
    .filter(({ id }) => guests.includes(id) && !isAdmitted(id))
    .map((user) => ({ user, reason: "present" }));
}

/** Whether a participant stays only with a role of their own. Phone callers and streams have no access to check. */
export function needsRole({ reason, rank, user }: RoomReader): boolean {
  return reason === "present" && !rank && !/^(?:phone|stream):/u.test(user.id);
}

/** Whether a change keeps out the user who makes it. A group's role does not admit a moderator. */
export function locksOut(
  { readers }: RoomAccess,
  viewer: Account | undefined,
  from: Pick<LastingRoom, "role">,
  to: Entry,
): boolean {
  if (viewer?.role === "member" && to.enter === "invited") {
    const own = readers.find(({ user }) => user.id === viewer.id);
    return own ? !hasOwnAccess(own) || own.reason === "present" : !from.role;
  }
  if (viewer?.role !== "moderator" || !excludes(to)) return false;
  const self = readers.find(({ user }) => user.id === viewer.id);
  return self ? self.reason !== "role" : !from.role; // they may be on a later page
}

/** Gives participants a role of their own. Resolves to those who refuse it, as a user does who has blocked the host. */
export async function keepReaders(
  rooms: Pick<LastingRooms, "setRole">,
  { name, speak }: Pick<LastingRoom, "name" | "speak">,
  readers: readonly RoomReader[],
): Promise<User[]> {
  const refused: User[] = [];
  for (const { user, role = speak === "hosts" ? "listener" : "speaker" } of readers) {
    await rooms.setRole(name, user.id, role === "host" ? "speaker" : role).catch((error: unknown) => {
      if (!(error instanceof HubbubError && error.reason === "forbidden")) throw error;
      refused.push(user);
    });
  }
  return refused;
}

/** Reads every page of a room's readers. */
export async function readAccess(rooms: Pick<LastingRooms, "access">, room: string): Promise<RoomAccess> {
  const first = await rooms.access(room);
  const readers = [...first.readers];
  for (let page = first; page.readers.length > 0 && readers.length < page.total; readers.push(...page.readers))
    page = await rooms.access(room, readers.length);
  return { ...first, readers: [...new Map(readers.map((reader) => [reader.user.id, reader])).values()] };
}

/**
 * Takes the readers' own roles, and puts them out of voice. Resolves to those who may still have access, and to those who
 * have come while the host was choosing.
 */
export async function removeReaders(
  rooms: Pick<LastingRooms, "setRole" | "disconnect" | "access">,
  room: string,
  { removed: readers, before }: Pick<Choice, "removed" | "before">,
): Promise<User[]> {
  if (readers.length === 0 && !before) return [];
  const remaining = new Set<string>();
  for (const { user, reason } of readers) {
    const removal = reason === "role" ? rooms.setRole(room, user.id, null) : rooms.disconnect(room, user.id);
    await removal.catch((error: unknown) => {
      const hasLeft = error instanceof HubbubError && error.reason === "not_found";
      if (!hasLeft) remaining.add(user.id);
    });
  }
  const after = await readAccess(rooms, room).catch(() => undefined);
  for (const { user, reason } of after?.readers ?? []) if (reason === "group") remaining.add(user.id);
  const late = after?.readers.filter(
    ({ user, reason }) => before?.has(user.id) === false && (reason === "role" || reason === "present"),
  );
  return [...readers.filter(({ user }) => !after || remaining.has(user.id)), ...(late ?? [])].map(({ user }) => user);
}
