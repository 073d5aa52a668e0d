import type { LiveParticipant } from "@hubbub/client";
import { expect, test } from "vitest";
import { causesOf } from "../src/admin/diagnosis";
import { bitrate } from "../src/admin/format";
import { combine, hour, polyline } from "../src/admin/series";

const good: LiveParticipant = {
  user: { id: "ada", name: "Ada" },
  role: "speaker",
  muted: false,
  quality: "good",
  lossUp: 0,
  lossDown: 0,
};

test.each([
  [{}, []],
  [{ quality: "lost", lossUp: 1 }, ["lost"]],
  [{ quality: "poor", lossUp: 0.2 }, ["upload"]],
  [{ quality: "fair", lossUp: 0.03, lossDown: 0.04, roundTrip: 300 }, ["download", "delay"]],
] as const)("a connection with %j has the causes %j", (change, causes) =>
  expect(causesOf({ ...good, ...change })).toEqual(causes),
);

test("nodes that sample at different moments are combined without a dip at the end", () => {
  const node = (...samples: [seconds: number, participants: number][]) => ({
    history: samples.map(([seconds, participants]) => ({
      time: seconds * 1_000,
      participants,
      cpu: 0,
      bitrate: 0,
      loss: 0,
    })),
  });
  const nodes = [node([30, 1], [60, 2], [90, 3]), node([35.004, 10], [64.998, 20]), node()];
  expect(combine(nodes, "participants", "sum")).toEqual([
    { time: 30_000, value: 1 },
    { time: 60_000, value: 12 },
    { time: 90_000, value: 23 },
  ]);
  expect(combine(nodes, "participants", "max").map(({ value }) => value)).toEqual([1, 10, 20]);
  expect(combine([node()], "cpu", "max")).toEqual([]);
});

test("a chart spans one hour and ends at its right edge", () => {
  expect(
    polyline(
      [
        { time: 0, value: 0 },
        { time: hour / 4, value: 5 },
      ],
      10,
    ),
  ).toBe("75.0,100.0 100.0,50.0");
});

test("bitrates", () =>
  expect([0, 48_000, 2_540_000].map((bits) => bitrate(bits, "en"))).toEqual(["0 kbit/s", "48 kbit/s", "2.5 Mbit/s"]));
