import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { fakeBrowser } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer } from "./fakes/server.js";

let server: FakeServer;

beforeEach(() => {
  fakeBrowser();
  server = new FakeServer();
});

afterEach(() => vi.unstubAllGlobals());

describe("room access", () => {
  it("creates an invitation", async () => {
    server.answers["invite"] = () => ({ result: { token: "t", expires: 5 } });
    const { client, room } = await enter();
    await expect(room.invite(60_000)).resolves.toEqual({ token: "t", expires: 5 });
    expect(server.connection.last("invite")?.params).toEqual({ ttl: 60_000 });
    await client.close();
  });

  it("emits locked once when a host locks the room", async () => {
    const { client, room } = await enter();
    const emitted: boolean[] = [];
    room.on("locked", (locked) => emitted.push(locked));
    await room.lock(true);
    expect(server.connection.last("lock")?.params).toEqual({ locked: true });
    server.connection.notify("room_updated", {
      version: 2,
      room: { name: "lounge", createdAt: 1, limit: 50, locked: true },
    });
    server.connection.notify("room_updated", {
      version: 3,
      room: { name: "lounge", createdAt: 1, limit: 50, locked: true },
    });
    expect([emitted, room.locked]).toEqual([[true], true]);
    await client.close();
  });

  it("lets everyone invite when a host allows it", async () => {
    const { client, room } = await enter();
    await room.allowInviting(true);
    expect(server.connection.last("allow_inviting")?.params).toEqual({ allowed: true });
    let emitted = 0;
    room.on("participants", () => emitted++);
    server.connection.notify("room_updated", {
      version: 2,
      room: { name: "lounge", createdAt: 1, limit: 50, locked: false, inviting: true },
    });
    expect([room.inviting, emitted]).toEqual([true, 1]);
    await client.close();
  });

  it("lets a host mute everyone and lower a hand", async () => {
    const { client, room } = await enter();
    await room.muteEveryone();
    await room.moderate("p-ben", "lower_hand");
    expect(server.connection.requests.slice(-2).map(({ method, params }) => [method, params])).toEqual([
      ["mute_everyone", {}],
      ["moderate", { participant: "p-ben", action: "lower_hand" }],
    ]);
    await client.close();
  });

  it("exposes the user's grants", async () => {
    const { client } = await enter();
    expect([client.guests, client.grants?.rename]).toEqual([true, true]);
    await client.close();
  });
});
