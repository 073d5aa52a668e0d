import type { RoomSummary } from "@hubbub/client";
import { defaultRoom } from "./room-name";

export interface Category {
  /** Empty for the rooms without a category. */
  readonly name: string;
  readonly rooms: RoomSummary[];
}

/** What identifies a category, as on the server: case and the amount of white space do not count. */
export function foldCategory(name: string): string {
  return name.trim().replace(/\s+/gu, " ").toLowerCase();
}

const collator = new Intl.Collator("zh");
const startsWithHan = (title: string) => Number(/^\p{Script=Han}/u.test(title));

/** Orders room titles the same in every language of the app: alphabetically, then Chinese ones by pinyin. */
export function compareTitles(a: string, b: string): number {
  return startsWithHan(a) - startsWithHan(b) || collator.compare(a, b);
}

/**
 * Groups the room list. Rooms without a category come first, and categories follow in the order of their first rooms.
 * Within one, arranged rooms precede the other persistent rooms, which are in the order of their creation. Ephemeral
 * rooms come last, `byTitle`.
 */
export function categoriesOf(rooms: readonly RoomSummary[], byTitle: (a: string, b: string) => number): Category[] {
  const rank = ({ lasting }: RoomSummary) => (lasting ? (lasting.position ?? 1e6) : 2e6);
  const created = ({ lasting }: RoomSummary) => lasting?.createdAt ?? 0;
  const all = new Map<string, Category>([["", { name: "", rooms: [] }]]);
  for (const room of rooms.toSorted(
    (a, b) => rank(a) - rank(b) || created(a) - created(b) || byTitle(a.name, b.name),
  )) {
    const name = room.lasting?.category ?? "";
    const key = foldCategory(name);
    if (!all.has(key)) all.set(key, { name, rooms: [] });
    all.get(key)!.rooms.push(room);
  }
  return [...all.values()].filter(({ rooms }) => rooms.length > 0);
}

/** Whether a temporary room of this name is hidden from other members. */
export const isUnlisted = (name: string, rooms: readonly RoomSummary[]): boolean =>
  name !== defaultRoom && rooms.some(({ lasting }) => lasting);

/**
 * Anyone can open a temporary room under any name. So where there are permanent rooms, a temporary one is listed only
 * for those who are in it and for moderators.
 */
export function roomsToList(
  rooms: readonly RoomSummary[],
  viewer: { id: string | undefined; moderates: boolean; isOwn: (name: string) => boolean },
): RoomSummary[] {
  if (viewer.moderates || !rooms.some(({ lasting }) => lasting)) return [...rooms];
  const isInside = ({ people = [] }: RoomSummary) => people.some(({ id }) => id === viewer.id);
  return rooms.filter((room) => room.lasting || room.name === defaultRoom || viewer.isOwn(room.name) || isInside(room));
}
