import type { RoomSummary } from "@hubbub/client";
import { expect, test } from "vitest";
import { categoriesOf, compareTitles, roomsToList } from "../src/text/room-order";

const room = (name: string, lasting?: object) => ({ name, participants: 0, lasting }) as RoomSummary;

test("titles are ordered alphabetically, then by pinyin", () => {
  expect(["闲聊", "Raid", "游戏", "lounge", "大厅"].sort(compareTitles)).toEqual([
    "lounge",
    "Raid",
    "大厅",
    "闲聊",
    "游戏",
  ]);
});

test("rooms are grouped by category, in manual order, then by creation and by title", () => {
  const rooms = [
    room("a"),
    room("b", { category: "games" }),
    room("c", { category: "Games", position: 2 }),
    room("d", { category: "Info", position: 1 }),
    room("z", {}),
    room("y", {}),
  ];
  const listed = categoriesOf(rooms, (a, b) => a.localeCompare(b)).map(({ name, rooms }) => [
    name,
    rooms.map((one) => one.name).join(""),
  ]);
  expect(listed).toEqual([
    ["", "yza"],
    ["Info", "d"],
    ["Games", "cb"],
  ]);
});

test("a new room is appended, and moves no category", () => {
  const rooms = [
    room("welcome", { category: "Start", createdAt: 1 }),
    room("rules", { category: "Start", createdAt: 2 }),
    room("lounge", { category: "Chat", createdAt: 3 }),
    room("art", { category: "Chat", createdAt: 4 }),
  ];
  expect(categoriesOf(rooms, compareTitles).flatMap(({ rooms }) => rooms.map(({ name }) => name))).toEqual([
    "welcome",
    "rules",
    "lounge",
    "art",
  ]);
});

test("beside permanent rooms, a temporary one is listed for those in it and for moderators", () => {
  const temporary = [
    room("spam"),
    room("veranda"),
    room("own"),
    { ...room("here"), people: [{ id: "ann", name: "Ann" }] },
  ];
  const listed = (rooms: RoomSummary[], moderates: boolean) =>
    roomsToList(rooms, { id: "ann", moderates, isOwn: (name) => name === "own" }).map(({ name }) => name);
  const all = [room("tea", {}), ...temporary];
  expect(listed(all, false)).toEqual(["tea", "veranda", "own", "here"]);
  expect(listed(all, true)).toContain("spam");
  expect(listed(temporary, false)).toContain("spam");
});
