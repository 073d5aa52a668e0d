import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { Permissions } from "../src/core/protocol.js";
import { PermissionSet } from "../src/permissions.js";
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

const inTea: Permissions = {
  server: { actions: ["write"] },
  room: { rooms: ["tea"], actions: ["speak", "moderate"], againstModerators: ["moderate"] },
};
const hosted: Permissions["hosted"] = [{ rooms: ["garden", "tea"], actions: ["manage_room"] }];

it("looks an action up by room and by the target's role", () => {
  const permissions = new PermissionSet({ ...inTea, hosted });
  expect(permissions.may("write", { room: "unknown" })).toBe(true);
  expect([undefined, "tea", "garden"].map((room) => permissions.may("speak", { room }))).toEqual([false, true, false]);
  expect(["tea", "garden"].map((room) => permissions.may("manage_room", { room }))).toEqual([false, true]);
  const roles = ["member", "moderator", "owner"] as const;
  expect(roles.map((against) => permissions.may("moderate", { room: "tea", against }))).toEqual([true, true, false]);
});

it("keeps a room's actions while it rejoins after a resume", () => {
  const resumed = (room?: string) => PermissionSet.resumed({ server: inTea.server }, new PermissionSet(inTea), room);
  expect([resumed("tea"), resumed()].map((set) => set.may("speak", { room: "tea" }))).toEqual([true, false]);
});

it("follows notifications, leaving, and a node that sends no permissions", async () => {
  const client = new Client({ url: "https://voice.example", name: "Ann", permissions: true });
  const changed = vi.fn();
  client.on("permissions", changed);
  const room = await client.join("tea", { slots: 0 });
  expect(server.connection.last("connect")?.params).toMatchObject({ permissions: true });

  server.connection.notify("permissions", { server: inTea.server, hosted });
  server.connection.notify("permissions", inTea);
  expect(changed).toHaveBeenLastCalledWith(client.permissions);
  expect(client.permissions?.may("speak", { room: "tea" })).toBe(true);
  await room.leave();
  expect(client.permissions?.may("speak", { room: "tea" })).toBe(false);
  expect(client.permissions?.may("manage_room", { room: "tea" })).toBe(true);

  server.connection.close(1006);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(client.permissions).toBeUndefined();
  await client.close();
});
