import type { RoomSummary } from "@hubbub/client";

export interface Category {
  /** Empty for the rooms without a category. */
  readonly name: string;
  readonly rooms: RoomSummary[];
}

/**
 * Groups the room list. Rooms without a category come first, and categories follow in the order of their first rooms.
 * Within one, arranged rooms precede the other persistent rooms, and ephemeral rooms come last. `byTitle` breaks ties.
 */
export function categoriesOf(rooms: readonly RoomSummary[], byTitle: (a: string, b: string) => number): Category[] {
  const rank = ({ lasting }: RoomSummary) => (lasting ? (lasting.position ?? 1e6) : 2e6);
  const all = new Map<string, RoomSummary[]>([["", []]]);
  for (const room of rooms.toSorted((a, b) => rank(a) - rank(b) || byTitle(a.name, b.name))) {
    const name = room.lasting?.category ?? "";
    if (!all.has(name)) all.set(name, []);
    all.get(name)!.push(room);
  }
  return [...all].filter(([, rooms]) => rooms.length > 0).map(([name, rooms]) => ({ name, rooms }));
}
