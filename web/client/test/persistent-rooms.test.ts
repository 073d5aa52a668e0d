import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer } from "./fakes/server.js";

let server: FakeServer;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function connected(): Promise<Client> {
  const client = new Client({ url: "https://voice.example", name: "Ann" });
  await client.connect();
  return client;
}

it("sends the protocol's methods and params", async () => {
  const { lastingRooms } = await connected();
  const room = { name: "tea" };
  server.answers["make_room"] = server.answers["change_room"] = () => ({ result: { room } });
  server.answers["room_people"] = () => ({ result: { people: [] } });
  server.answers["room_log"] = () => ({ result: { entries: [] } });
  expect(await lastingRooms.make("tea", { enter: "members", keep: 30 })).toEqual(room);
  expect(await lastingRooms.change("tea", { topic: "Oolong" })).toEqual(room);
  await lastingRooms.setRole("tea", "u-ben", "speaker");
  await lastingRooms.setRole("tea", "u-ben", null);
  expect([await lastingRooms.people("tea"), await lastingRooms.log("tea"), await lastingRooms.log("tea", 7)]).toEqual([
    [],
    [],
    [],
  ]);
  await lastingRooms.remove("tea");
  expect(server.connection.requests.slice(2).map(({ method, params }) => [method, params])).toEqual([
    ["make_room", { name: "tea", enter: "members", keep: 30 }],
    ["change_room", { room: "tea", topic: "Oolong" }],
    ["set_room_role", { room: "tea", user: "u-ben", role: "speaker" }],
    ["set_room_role", { room: "tea", user: "u-ben", role: null }],
    ["room_people", { room: "tea" }],
    ["room_log", { room: "tea" }],
    ["room_log", { room: "tea", before: 7 }],
    ["remove_room", { room: "tea" }],
  ]);
});

it("does not create a room twice after a connection loss", async () => {
  const { lastingRooms } = await connected();
  server.answers["make_room"] = () => "pending";
  const made = lastingRooms.make("tea");
  const checked = expect(made).rejects.toMatchObject({ reason: "disconnected" });
  await vi.advanceTimersByTimeAsync(0);
  server.connection.close(1006);
  await vi.advanceTimersByTimeAsync(600);
  await checked;
  expect(server.connection.count("make_room")).toBe(0);
});
