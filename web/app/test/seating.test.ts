import type { Participant } from "@hubbub/client";
import { describe, expect, test } from "vitest";
import { columnsFor, rowHeight, visibleRows, step, filterByName } from "../src/room/grid";
import { LargeRoomLayout } from "../src/state/room/large-room-layout.svelte";
import { hasAudience, filmstripOrder, stageSize, handQueue, seat } from "../src/state/room/seating";

const person = (id: string, change: Partial<Participant> = {}) =>
  ({ id, name: id, role: "speaker", hand: false, camera: false, ...change }) as Participant;
const many = (n: number, change: Partial<Participant> = {}) =>
  Array.from({ length: n }, (_, i) => person(`p${i}`, change));
const ids = (people: readonly Participant[]) => people.map(({ id }) => id);

test("the large room threshold has hysteresis", () => {
  let open = false;
  const seen = [25, 26, 25, 26, 21, 20, 21, 25, 26].map((count) => (open = hasAudience(count, open)));
  expect(seen).toEqual([false, true, true, true, true, false, false, false, true]);
});

describe("the stage", () => {
  test("has everyone who may speak, in join order", () => {
    expect(seat([person("a"), person("b", { role: "listener" }), person("c", { role: "host" })], [], [])).toEqual([
      "a",
      "c",
    ]);
  });

  test("seats a new speaker on a full stage without moving the others", () => {
    const people = [...many(100), person("host", { role: "host" })];
    const first = seat(people, [], []);
    expect(first).toHaveLength(stageSize);
    expect(first).toContain("host");
    const second = seat(people, first, ["p80"]);
    expect(second).toContain("p80");
    expect(second).toContain("host");
    expect(second.filter((id, i) => id !== first[i])).toEqual(["p80"]);
    expect(seat(people, second, ["p80"])).toEqual(second);
  });

  test("keeps the most recent speakers", () => {
    const people = many(100);
    const heard = Array.from({ length: stageSize }, (_, i) => `p${99 - i}`);
    expect(seat(people, seat(people, [], []), heard).toSorted()).toEqual(heard.toSorted());
  });

  test("gives the seats of leavers and listeners to newcomers", () => {
    expect(seat([person("a", { role: "listener" }), person("c"), person("d")], ["a", "b", "c"], [])).toEqual([
      "d",
      "c",
    ]);
  });
});

test("hands are ordered by when they were raised", () => {
  const up = (id: string, handSince: number) => person(id, { hand: true, handSince });
  expect(ids(handQueue([person("a"), up("d", 3), up("c", 2), up("b", 2), up("e", 1)]))).toEqual(["e", "b", "c", "d"]);
});

test("an unchanged hand queue keeps its identity", () => {
  const hall = new LargeRoomLayout();
  const people = [
    person("host", { role: "host" }),
    person("ann", { role: "listener", hand: true, handSince: 1 }),
    ...many(30, { role: "listener" }),
  ];
  hall.update(people);
  const { hands } = hall;
  expect(ids(hands)).toEqual(["ann"]);
  hall.update([...people, person("late", { role: "listener" })]);
  expect(hall.hands).toBe(hands);
});

test("a promoted listener joins the stage and stays queued until the hand is lowered", () => {
  const hall = new LargeRoomLayout();
  const room = (...others: Participant[]) => [
    person("host", { role: "host" }),
    ...others,
    ...many(30, { role: "listener" }),
  ];
  const [ann, ben] = [person("ann", { role: "listener", hand: true }), person("ben", { role: "listener", hand: true })];
  hall.update(room(ann, ben));
  expect([ids(hall.stage), ids(hall.hands), hall.audience.length]).toEqual([["host"], ["ann", "ben"], 32]);
  hall.update(room({ ...ann, role: "speaker" }, ben));
  expect([ids(hall.stage), ids(hall.hands), hall.audience.length]).toEqual([["host", "ann"], ["ann", "ben"], 31]);
  hall.update(room({ ...ann, role: "speaker", hand: false }, ben));
  expect(ids(hall.hands)).toEqual(["ben"]);
  hall.update([person("host")]);
  expect([hall.active, hall.stage, hall.hands]).toEqual([false, [], []]);
});

test("a small room has the same queue, and speakers stand in it, too", () => {
  const hall = new LargeRoomLayout();
  hall.update([
    person("host"),
    person("ann", { hand: true, handSince: 2 }),
    person("ben", { role: "listener", hand: true, handSince: 1 }),
  ]);
  expect([hall.active, ids(hall.hands)]).toEqual([false, ["ben", "ann"]]);
});

describe("beside a shared screen", () => {
  const people = ["me", "ada", "ben", "cleo", "dan", "eva"].map((id) => person(id));

  test("the presenter comes first, and everyone appears once", () => {
    expect(filmstripOrder(people, [], [], "dan", 3)).toEqual(["dan", "me", "ada", "ben", "cleo", "eva"]);
    expect(filmstripOrder(people, [], [], undefined, 3)).toEqual(["me", "ada", "ben", "cleo", "dan", "eva"]);
    expect(filmstripOrder(people, [], [], "dan", 10).toSorted()).toEqual(ids(people).toSorted());
  });

  test("speakers come into view without moving the visible tiles", () => {
    let seats = filmstripOrder(people, [], [], "dan", 4);
    const heard: string[] = [];
    const speaks = (id: string) => {
      heard.unshift(...[id, ...heard.splice(0).filter((other) => other !== id)]);
      return (seats = filmstripOrder(people, seats, heard, "dan", 4)).slice(0, 4);
    };
    expect(speaks("eva")).toEqual(["dan", "me", "ada", "eva"]);
    expect(speaks("ada")).toEqual(["dan", "me", "ada", "eva"]);
    expect(speaks("dan"), "the presenter has a place already").toEqual(["dan", "me", "ada", "eva"]);
    expect(speaks("cleo")).toEqual(["dan", "cleo", "ada", "eva"]);
    expect(speaks("ben"), "who was silent for longest makes room").toEqual(["dan", "cleo", "ada", "ben"]);
  });

  test("a single visible tile shows the presenter, and listeners come last", () => {
    expect(filmstripOrder(people, [], ["eva"], "dan", 1)[0]).toBe("dan");
    expect(filmstripOrder([person("ann", { role: "listener" }), ...people], [], [], "dan", 3).slice(0, 3)).toEqual([
      "dan",
      "me",
      "ada",
    ]);
  });
});

describe("the participant grid", () => {
  test("renders the visible rows with one row of overscan", () => {
    expect(visibleRows(0, 3 * rowHeight)).toEqual({ from: 0, to: 4 });
    expect(visibleRows(100.5 * rowHeight, 3 * rowHeight)).toEqual({ from: 99, to: 105 });
    expect(columnsFor(0)).toBe(1);
  });

  test.each([
    ["ArrowRight", 5, 6],
    ["ArrowLeft", 0, 0],
    ["ArrowDown", 5, 9],
    ["ArrowUp", 5, 1],
    ["PageDown", 5, 13],
    ["End", 5, 19],
    ["Home", 5, 0],
    ["ArrowDown", 18, 19],
    ["a", 5, undefined],
  ])("%s leads from %i to %s", (key, at, to) => {
    expect(step(key, at, 20, 4, 2)).toBe(to);
  });

  test("is searched without regard to case and accents", () => {
    const people = [person("1", { name: "Zoë Ek" }), person("2", { name: "王小明" }), person("3", { name: "Omar" })];
    expect(ids(filterByName(people, " zoe"))).toEqual(["1"]);
    expect(ids(filterByName(people, "小明"))).toEqual(["2"]);
    expect(filterByName(people, " ")).toBe(people);
  });
});
