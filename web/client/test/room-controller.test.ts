import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { ControlledElement } from "../src/element/controller-types.js";
import { RoomController } from "../src/element/room-controller.js";
import { Store } from "../src/react/store.js";
import { fakeBrowser, type FakeBrowser } from "./fakes/browser.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;
let browser: FakeBrowser;
let element: { server: string; room: string; name: string; captions: boolean; readonly muted: boolean };
let controller: RoomController;
let events: string[];

beforeEach(() => {
  vi.useFakeTimers();
  browser = fakeBrowser();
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
  expect([room.muted, controller.mutedForRecording, controller.notice.recorded]).toEqual([true, true, true]);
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
  expect([controller.notice.transcribing, room.captions.lines.length, events]).toEqual([
    true,
    1,
    ["joined", "caption"],
  ]);
  server.connection.notify("room_updated", { version: 3, room: server.room });
  expect(controller.notice.transcribing).toBe(false);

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

it("ends the call of the page's client when it joins", async () => {
  const client = new Client({ url: "https://voice.example", name: "Ann" });
  const call = { id: "c1", from: { id: "u-bob" }, to: { id: "u-ann" }, room: "call:c1", state: "accepted" };
  server.answers["hangup"] = () => ({ result: { call: { ...call, state: "ended" } } });
  Object.assign(element, { client });
  await client.join(call.room, { encryption: "off" });
  server.connection.notify("call", { call });
  await controller.join();
  expect([client.room?.name, client.calls]).toEqual(["lounge", []]);
});

it("does not ask a listener for the microphone", async () => {
  server.self = { ...server.self, role: "listener" };
  server.room = { ...server.room, participants: [server.self] };
  await controller.join();
  expect([browser.devices.requested, controller.muted, events]).toEqual([[], true, ["joined"]]);
});

it("is joined while a permission prompt is ignored", async () => {
  browser.devices.getUserMedia = () => new Promise(() => {});
  const joined = controller.join();
  await vi.advanceTimersByTimeAsync(2_000);
  expect([controller.room?.name, controller.muted, events]).toEqual(["lounge", true, ["joined"]]);
  await controller.leave();
  await expect(joined).rejects.toMatchObject({ reason: "closed" });
});

it.each([
  [true, "garden", ["joined", "left", "joined", "moved"]],
  [false, "lounge", ["joined"]],
])("with follow-moves %s, a host's move leads to %s", async (followMoves, room, expected) => {
  Object.assign(element, { followMoves });
  await controller.join();
  server.connection.notify("moved", { id: "m1", from: "lounge", room: "garden", by: { id: "u-bob", name: "Bob" } });
  await vi.advanceTimersByTimeAsync(5_000);
  expect([controller.room?.name, controller.muted, events]).toEqual([room, false, expected]);
  expect([element.room, server.connection.last("connect")?.params["moves"]]).toEqual([
    "lounge",
    followMoves || undefined,
  ]);
});

it("is muted by a move into a recorded room", async () => {
  Object.assign(element, { followMoves: true });
  await controller.join();
  server.room = { ...server.room, recording: { id: "r1", by: { id: "u-bob", name: "Bob" }, since: 1 } };
  server.connection.notify("moved", { id: "m1", from: "lounge", room: "garden", by: { id: "u-bob", name: "Bob" } });
  await vi.advanceTimersByTimeAsync(5_000);
  expect([controller.movedTo, controller.muted, controller.mutedForRecording]).toEqual(["garden", true, true]);
});

it.each([true, false])(
  "with muteAfterAbsence %s, it is muted after a long outage, or else heard",
  async (muteAfterAbsence) => {
    Object.assign(element, { muteAfterAbsence });
    await controller.join();
    server.reachable = false;
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(70_000);
    server.reachable = true;
    await vi.advanceTimersByTimeAsync(11_000);
    expect([controller.reconnecting, controller.muted]).toEqual([false, muteAfterAbsence]);
  },
);

it("becomes exclusive without leaving its room", async () => {
  const room = await controller.join();
  server.answers["join"] = (request) => ({ result: { ...server.joined(request), claim: 7 } });
  Object.assign(element, { exclusive: true });
  controller.changed();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(server.connection.last("connect")?.params).toMatchObject({ exclusive: true, resume: "resume-1" });
  expect([controller.room, room.claim, events]).toEqual([room, 7, ["joined"]]);
  await controller.leave();
});

it("shows the room that a hook has joined, and leaves it only by its own button", async () => {
  vi.stubGlobal(
    "IntersectionObserver",
    class {
      observe() {}
      disconnect() {}
    },
  );
  const store = new Store({ url: "https://voice.example", name: "Ann" }, { kept: "unset" });
  store.start();
  Object.assign(element, { client: store, isConnected: true });
  controller.changed();
  await settle();
  await store.handleOf("lounge").join(() => store.requestFor({}));
  expect([controller.room, events]).toEqual([store.room, ["joined"]]);

  Object.assign(element, { isConnected: false });
  controller.detached();
  await settle();
  expect([controller.room, store.room?.name]).toEqual([undefined, "lounge"]);

  Object.assign(element, { isConnected: true });
  controller.changed();
  await vi.advanceTimersByTimeAsync(10);
  await controller.leave();
  expect([store.room, store.voice.seat]).toEqual([undefined, undefined]);
  store.stop();
});
