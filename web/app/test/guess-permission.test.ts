import type { Home } from "@hubbub/client";
import { expect, test } from "vitest";
import { Connection } from "../src/state/app/connection.svelte";

test("on a node that sends no permissions, controls follow the user's roles", () => {
  const connection = new Connection(() => expect.unreachable());
  connection.roleIn = (room) => (room === "own" ? "host" : room === "stage" ? "listener" : "speaker");
  const rooms = ["own", "tea", "stage"];
  expect(rooms.map((room) => connection.may("moderate", room))).toEqual([true, false, false]);
  expect(rooms.map((room) => connection.may("play_sounds", room))).toEqual([true, true, false]);
  expect([connection.may("write"), connection.may("manage_accounts")]).toEqual([true, false]);
  connection.home = { account: { role: "moderator" } } as Home;
  expect([connection.may("moderate", "tea"), connection.may("manage_accounts")]).toEqual([true, true]);
});
