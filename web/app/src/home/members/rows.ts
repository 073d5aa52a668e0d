import type { MemberPage, MemberSection, User } from "@hubbub/client";
import { searchFor, searchKey } from "../../text/name-search";

/** A section's place in the list. Its heading takes one line, followed by one for each member. */
export interface PlacedSection {
  readonly section: MemberSection;
  readonly key: string;
  /** The line of its heading. */
  readonly line: number;
  /** The index of its first member in the whole list. */
  readonly first: number;
}

export function placeSections(sections: readonly MemberSection[]): PlacedSection[] {
  let first = 0;
  return sections.map((section, i) => {
    first += section.count;
    const start = first - section.count;
    return { section, key: section.group ?? section.kind, line: start + i, first: start };
  });
}

/** The line of the member at an index. */
export function lineOf(placed: readonly PlacedSection[], index: number): number {
  return index + placed.filter(({ first }) => first <= index).length;
}

/** The indexes of a section's members that are on the lines `from` up to `to`. */
export function membersOn({ section, line, first }: PlacedSection, from: number, to: number): number[] {
  const [start, end] = [Math.max(0, from - line - 1), Math.min(section.count, to - line - 1)];
  return Array.from({ length: Math.max(0, end - start) }, (_, i) => first + start + i);
}

/** Adds those of a group chat's members whom the server does not list, since they have no account and are offline. */
export function withOffline(page: MemberPage, users: readonly User[], search: string): MemberPage {
  const contains = searchFor(search);
  const missing = users
    .filter(({ id, name }) => !page.members.some((member) => member.id === id) && contains(searchKey(name)))
    .map(({ id, name }) => ({ id, name, account: false, status: "offline" as const }));
  if (missing.length === 0) return page;
  const count = missing.length + (page.sections.find(({ kind }) => kind === "offline")?.count ?? 0);
  return {
    sections: [...page.sections.filter(({ kind }) => kind !== "offline"), { kind: "offline", count }],
    members: [...page.members, ...missing],
  };
}
