import type { Participant } from "@hubbub/client";

/** Participant counts at which the large room layout turns on and off. */
const [opensAbove, closesAt] = [25, 20];
export const stageSize = 12;

/** Whether a room of this size uses the large room layout, with hysteresis around the previous result `before`. */
export function hasAudience(count: number, before: boolean): boolean {
  return count > (before ? closesAt : opensAbove);
}

/**
 * Returns the ids of the participants on the stage. If more may speak than fit, recent speakers come first, then hosts
 * and cameras, then those already seated. Positions are stable: a newcomer takes a vacated seat.
 *
 * `before` is the previous result, and `heard` lists recent speakers, latest first.
 */
export function seat(
  people: readonly Participant[],
  before: readonly string[],
  heard: readonly string[],
  capacity = stageSize,
): string[] {
  const eligible = new Map<string, Participant>();
  for (const person of people) if (person.role !== "listener") eligible.set(person.id, person);
  const chosen = new Set<string>();
  const choose = (ids: Iterable<string>) => {
    for (const id of ids) {
      if (chosen.size === capacity) return;
      if (eligible.has(id)) chosen.add(id);
    }
  };
  if (eligible.size > capacity) {
    choose(heard);
    choose([...eligible.values()].filter(({ role, camera }) => role === "host" || camera).map(({ id }) => id));
    choose(before);
  }
  choose(eligible.keys());

  const newcomers = [...chosen].filter((id) => !before.includes(id));
  const seats: string[] = [];
  for (const id of before) {
    if (chosen.has(id)) seats.push(id);
    else if (newcomers.length > 0) seats.push(newcomers.shift()!);
  }
  return [...seats, ...newcomers];
}

/**
 * Orders everyone in a filmstrip whose first `visible` tiles are in view: the presenter, then recent speakers. A new
 * speaker replaces the longest-silent one, and no other visible tile moves. `before` and `heard` are as for `seat`.
 */
export function filmstripOrder(
  people: readonly Participant[],
  before: readonly string[],
  heard: readonly string[],
  presenter: string | undefined,
  visible: number,
): string[] {
  const ids = people.map(({ id }) => id);
  const first = ids.filter((id) => id === presenter);
  const others = people.filter(({ id }) => id !== presenter);
  const capacity = Math.max(0, visible - first.length);
  const front = [
    ...first,
    ...seat(others, before.filter((id) => id !== presenter).slice(0, capacity), heard, capacity),
  ];
  return [...front, ...ids.filter((id) => !front.includes(id))];
}

/** Raised hands, earliest first. The order is the same for all clients. */
export function handQueue(people: readonly Participant[]): Participant[] {
  // Older servers do not send `handSince`.
  return people
    .filter(({ hand }) => hand)
    .sort((a, b) => (a.handSince ?? 0) - (b.handSince ?? 0) || (a.id < b.id ? -1 : 1));
}

/** Returns `before` if it has the same elements, to avoid re-rendering. */
export function reuseIfEqual(now: readonly Participant[], before: readonly Participant[]): readonly Participant[] {
  return now.length === before.length && now.every((person, i) => person === before[i]) ? before : now;
}
