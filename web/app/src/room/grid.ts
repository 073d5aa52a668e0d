import type { Participant, User } from "@hubbub/client";
import { searchFor, searchKey } from "../text/name-search";

/** Cell size in CSS pixels. */
const minCellWidth = 78;
export const rowHeight = 84;

/** The column count for a width in CSS pixels. */
export const columnsFor = (width: number) => Math.max(1, Math.floor(width / minCellWidth));

/**
 * The half-open range of rows to render, with one row of overscan on each side. `top` and `height` describe the
 * viewport in CSS pixels.
 */
export function visibleRows(top: number, height: number): { from: number; to: number } {
  return { from: Math.max(0, Math.floor(top / rowHeight) - 1), to: Math.ceil((top + height) / rowHeight) + 1 };
}

/** The index that a navigation key moves to; undefined for other keys. */
export function step(key: string, at: number, count: number, columns: number, rows: number): number | undefined {
  const steps: Record<string, number> = {
    ArrowLeft: -1,
    ArrowRight: 1,
    ArrowUp: -columns,
    ArrowDown: columns,
    PageUp: -columns * rows,
    PageDown: columns * rows,
    Home: -count,
    End: count,
  };
  const by = steps[key];
  return by === undefined ? undefined : Math.min(count - 1, Math.max(0, at + by));
}

const users = new WeakMap<Participant, User>();

/** A participant's user, memoized so that their avatar does not re-render. */
export function userOf(person: Participant): User {
  let user = users.get(person);
  if (!user) users.set(person, (user = { id: person.user, name: person.name }));
  return user;
}

const folded = new WeakMap<Participant, string>();

/** Filters by name, ignoring case and accents. */
export function filterByName(people: readonly Participant[], search: string): readonly Participant[] {
  if (searchKey(search) === "") return people;
  const contains = searchFor(search);
  return people.filter((person) => {
    let name = folded.get(person);
    if (name === undefined) folded.set(person, (name = searchKey(person.name)));
    return contains(name);
  });
}
