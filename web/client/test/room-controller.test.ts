import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { ControlledElement } from "../src/element/controller-types.js";
import { RoomController } from "../src/element/room-controller.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;
let element: { server: string; room: string; name: string; captions: boolean; readonly muted: boolean };
let controller: RoomController;
let events: string[];

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  events = [];
  element = {
    server: "https://voice.example",
    room: "lounge",
    name: "Ann",
    captions: false,
    get muted() {
      return controller.muted;
    },
  };
  controller = new RoomController(element as ControlledElement, {
    keyChanged: () => {},
    render: () => {},
    whispered: ({ text }) => events.push(text),
    emit: (type) => type !== "people" && events.push(type),
    announce: (event, name) => events.push(`${name} ${event}`),
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it("joins, announces other participants and leaves", async () => {
  await controller.join();
  server.connection.notify("participant_joined", { version: 2, participant: participant("Bob") });
  await controller.leave();
  expect([events, controller.active]).toEqual([["joined", "Bob joined", "left"], false]);
});

it.each([
  ["removed by a moderator", "removed"],
  ["banned from the server", "server_ban"],
  ["the room was closed", "room_closed"],
  ["access was revoked", "revoked"],
])("explains the close reason %s", async (text, problem) => {
  await controller.join();
  server.connection.close(4003, text);
  await settle();
  expect(controller.problem).toBe(problem);
});

it("reports a timeout with its reason, and its end", async () => {
  const { self } = await controller.join();
  const state = { status: "online", blocked: [], timeoutUntil: 5000, timeoutReason: "Calm down" };
  const restricted = { ...self, muted: true, serverMuted: true, timedOut: true };
  server.connection.notify("participant_updated", { version: 2, participant: restricted });
  server.connection.notify("user_state", state);
  await settle();
  expect(controller.restriction).toEqual({ kind: "timedOut", until: 5000, reason: "Calm down" });
  server.connection.notify("participant_updated", { version: 3, participant: { ...self, muted: true } });
  await settle();
  expect(controller.restriction).toBe("lifted");
});

it("mutes immediately, and unmutes after the current task", async () => {
  const room = await controller.join();
  controller.setMuted(true);
  expect(room.muted).toBe(true);
  controller.setMuted(false);
  expect([controller.muted, room.muted]).toEqual([false, true]);
  await settle();
  expect(room.muted).toBe(false);
});

it("stays muted when it moves to another room", async () => {
  await controller.join();
  controller.setMuted(true);
  element.room = "hall";
  controller.changed();
  await settle();
  expect(server.connection.last("join")?.params).toMatchObject({ room: "hall", muted: true });
});

it("joins muted if a recording was not shown beforehand", async () => {
  server.answers["join"] = (request) => ({
    result: { ...server.joined(request), room: { ...server.room, recording: { id: "r1" } } },
  });
  const room = await controller.join();
  expect([room.muted, controller.mutedForRecording, controller.recorded]).toEqual([true, true, true]);
});

it.each([{ broadcast: { listeners: 1 } }, { captions: { transcribing: true } }])(
  "joins muted if %j was not shown beforehand",
  async (capture) => {
    server.answers["join"] = (request) => ({
      result: { ...server.joined(request), room: { ...server.room, ...capture } },
    });
    expect((await controller.join()).muted).toBe(true);
  },
);

it("leaves when the element is removed", async () => {
  await controller.join();
  controller.detached();
  await settle();
  expect(events).toEqual(["joined", "left"]);
});

it("turns captions on with its property, and off again if the server refuses", async () => {
  server.answers["captions"] = () => ({ result: {} });
  element.captions = true;
  const room = await controller.join();
  await settle();
  expect(server.connection.last("captions")?.params).toEqual({ enabled: true });
  server.connection.notify("room_updated", { version: 2, room: { ...server.room, captions: { transcribing: true } } });
  server.connection.notify("caption", {
    id: "1",
    participant: "p",
    user: { id: "bob", name: "Bob" },
    text: "Hello",
    final: true,
    time: 0,
  });
  expect([controller.transcribing, room.captions.lines.length, events]).toEqual([true, 1, ["joined", "caption"]]);
  server.connection.notify("room_updated", { version: 3, room: server.room });
  expect(controller.transcribing).toBe(false);

  await controller.leave();
  server.answers["captions"] = () => ({ error: { code: -32601, message: "method not found" } });
  await controller.join();
  await settle();
  expect([element.captions, events.at(-1)]).toEqual([false, "failed"]);
});

it("hands whispers and calls to the page", async () => {
  await controller.join();
  const [from, to] = [{ id: "u-bob", name: "Bob" }, server.welcome(false).user];
  server.connection.notify("whisper", { id: "w1", from, to: to.id, text: "psst", time: 1 });
  server.connection.notify("call", { call: { id: "c1", from, to, room: "call:c1", state: "ringing" } });
  expect([events, server.connection.count("ack")]).toEqual([["joined", "psst", "call"], 1]);
});

it("leaves its room for a call on the page's client, and never closes that", async () => {
  const client = new Client({ url: "https://voice.example", name: "Ann" });
  Object.assign(element, { client });
  const { microphone } = await controller.join();
  const call = await client.join("call:c1", { encryption: "off" });
  expect([events, microphone?.readyState, server.connections.length]).toEqual([["joined", "left"], "ended", 1]);
  await controller.leave();
  expect([client.state, client.room]).toEqual(["connected", call]);

  const cancelled = controller.join();
  await controller.leave();
  await expect(cancelled).rejects.toMatchObject({ reason: "closed" });
  await controller.join();
  await controller.leave();
  expect([client.state, client.room]).toEqual(["connected", undefined]);
});
