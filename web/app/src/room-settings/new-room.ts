import { HubbubError, type LastingRoom, type RoomSummary } from "@hubbub/client";
import { isSameRoom, suggestRoomName, toRoomName } from "../text/room-name";
import { foldCategory } from "../text/room-order";

type Access = LastingRoom["enter"];

/** From the most open to the most private. */
const accesses: readonly Access[] = ["link", "members", "invited"];
const maxRefusals = 5;

const roomsOf = (rooms: readonly RoomSummary[], category: string) =>
  rooms.flatMap(({ lasting }) =>
    lasting && foldCategory(lasting.category ?? "") === foldCategory(category) ? lasting : [],
  );

/** Who may join a new room in `category`: no more people than `chosen`, or than in the category's most open room. */
export function accessIn(rooms: readonly RoomSummary[], category: string, chosen: Access): Access {
  const siblings = category.trim() === "" ? [] : roomsOf(rooms, category);
  const inherited = accesses.findIndex((access) => siblings.some(({ enter }) => enter === access));
  return accesses[Math.max(inherited, accesses.indexOf(chosen))]!;
}

/** Whether the room list could not tell the new room from one that it has. */
export function isDuplicate(
  rooms: readonly RoomSummary[],
  title: string,
  { category, textOnly }: { category: string; textOnly: boolean },
): boolean {
  return roomsOf(rooms, category).some(
    (room) => isSameRoom(room.title ?? room.name, title) && Boolean(room.textOnly) === textOnly,
  );
}

/**
 * Creates a room under the first free name for its title: "general", "general-2" and so on. Only the server knows the
 * names of rooms that the user cannot see, so a conflict leads to the next one. Resolves to the name.
 */
export async function createNamed(
  rooms: readonly RoomSummary[],
  title: string,
  create: (name: string) => Promise<unknown>,
): Promise<string> {
  // A title without letters or digits yields no name.
  const base = toRoomName(title) || suggestRoomName();
  for (let n = 1, refusals = 0; ; n++) {
    const name = n === 1 ? base : toRoomName(`${[...base].slice(0, 58).join("")}-${n}`);
    // Taking an ephemeral room's name would also take its participants, even into a private room.
    if (rooms.some((room) => isSameRoom(room.name, name))) continue;
    try {
      await create(name);
      return name;
    } catch (error) {
      if (!(error instanceof HubbubError) || error.reason !== "conflict" || ++refusals === maxRefusals) throw error;
    }
  }
}
