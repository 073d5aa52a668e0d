import type { RoomLogEntry } from "@hubbub/client";
import { expect, test } from "vitest";
import { en } from "../src/i18n/en";
import { changes } from "../src/room-settings/changes";
import { shortensRetention } from "../src/room-settings/retention";

const t = en.house.room;

test.each([
  [{ title: "Tea, keep: 0" }, ["name: “Tea, keep: 0”"]],
  [{ title: "Tea", topic: "", keep: 0 }, ["name: “Tea”", "topic: none", "message history: Off"]],
  [{ toString: 3 }, ["toString: 3"]],
  [{}, []],
])("the audit log displays the changes %j", (changed, lines) => {
  expect(changes({ changes: changed as NonNullable<RoomLogEntry["changes"]>, detail: "keep: 7" }, t)).toEqual(lines);
});

test.each([
  ["speak: hosts", ["who can speak: Hosts"]],
  ["quality: 16, topic: limit: 3", ["bitrate: 16 kbit/s", "topic: “limit: 3”"]],
  [
    "enter: members, keep: 30, limit: 0",
    ["who can join: Server members", "message history: 1 month", "user limit: No limit"],
  ],
  ["keep: 12, topic: Tea, cake, and talk", ["message history: 12 days", "topic: “Tea, cake, and talk”"]],
  ["topic: tea, keep: warm", ["topic: “tea, keep: warm”"]],
  ["topic: ", ["topic: none"]],
  ["title: Tea, keep: 0", ["name: “Tea, keep: 0”"]],
  ["title: Tea, topic: forged", ["name: “Tea, topic: forged”"]],
  ["idleRoom: keep:0, title: Tea", ["inactive room: keep:0", "name: “Tea”"]],
  ["idleRoom: , title: Tea", ["inactive room: None (disconnect)", "name: “Tea”"]],
  ["limit: 3, asides: off, title: Tea", ["user limit: 3", "voice whispers: Off", "name: “Tea”"]],
  ["something new, keep: 0", []],
])("the audit log displays an earlier release's summary %j", (detail, lines) =>
  expect(changes({ detail }, t)).toEqual(lines),
);

test.each([
  [-1, 0, true],
  [-1, 365, true],
  [30, 7, true],
  [7, 0, true],
  [-1, -1, false],
  [7, 7, false],
  [0, 0, false],
  [0, 7, false],
  [0, -1, false],
  [30, -1, false],
])("changing retention from %i to %i days deletes messages: %s", (from, to, deletes) =>
  expect(shortensRetention(from, to)).toBe(deletes),
);
