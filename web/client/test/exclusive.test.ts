import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { ClientOptions } from "../src/core/options.js";
import type { Call } from "../src/core/protocol.js";
import { publishingOf } from "../src/publishing.js";
import { fakeBrowser, FakePeerConnection, type FakeBrowser } from "./fakes/browser.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

const [ann, bob] = [
  { id: "u-ann", name: "Ann" },
  { id: "u-bob", name: "Bob" },
];
const call: Call = { id: "c1", from: bob, to: ann, media: "audio", room: "call:c1", state: "accepted", expiresAt: 1 };

let server: FakeServer;
let browser: FakeBrowser;

/** Joins as a user, on a server that leaves other sessions alone, as one does whose nodes are cut off. */
async function enter(user: string, name: string, options: ClientOptions = { exclusive: true }) {
  server.self = participant(user);
  server.room = { ...server.room, participants: [server.self] };
  const client = new Client({ url: "https://voice.example", ...options });
  const room = await client.join(name, { microphone: true, encryption: "off" });
  FakePeerConnection.last.become("connected");
  const left: unknown[] = [];
  room.on("left", (reason, why) => left.push(reason, why?.elsewhere));
  await settle();
  return { client, room, left, track: room.microphone!, connection: server.connection };
}

beforeEach(() => {
  vi.useFakeTimers();
  browser = fakeBrowser();
  server = new FakeServer();
  let claims = 0;
  server.answers["join"] = (request) => ({ result: { ...server.joined(request), claim: ++claims } });
  const channels = new Set<Channel>();
  class Channel {
    onmessage = (_: { data: unknown }) => {};
    readonly close = channels.add(this).delete.bind(channels, this);
    postMessage(data: unknown): void {
      for (const other of channels) if (other !== this) queueMicrotask(() => other.onmessage({ data }));
    }
  }
  vi.stubGlobal("BroadcastChannel", Channel);
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("tabs agree without the server", () => {
  it.each([
    ["the same user in another room", "ann", "games", { exclusive: true }, ["replaced", "games"]],
    ["the same user in the same room", "ann", "den", { exclusive: true }, ["replaced", "den"]],
    ["another guest in another room", "bob", "games", { exclusive: true }, ["replaced", "games"]],
    ["another guest in the same room", "bob", "den", { exclusive: true }, []],
    ["a client that has not opted in", "ann", "games", {}, []],
  ])("with %s", async (_, user, room, options, left) => {
    const first = await enter("ann", "den");
    const second = await enter(user, room, options);
    expect([first.left, second.left, first.client.state]).toEqual([left, [], "connected"]);
    expect([first.track.readyState, first.connection.count("leave")]).toEqual(left.length ? ["ended", 1] : ["live", 0]);
  });

  it("and a call that is left so is hung up", async () => {
    server.calls = [call];
    const first = await enter("ann", call.room);
    await enter("ann", "den");
    expect([first.left, first.connection.count("hangup")]).toEqual([["replaced", "den"], 1]);
  });

  it("but one tab may call another", async () => {
    server.calls = [call];
    const first = await enter("bob", "den");
    await enter("ann", call.room);
    expect(first.left).toEqual([]);
  });
});

it("leaves when the server says so, or refuses the rejoin, and stays connected", async () => {
  const told = await enter("ann", "den");
  told.connection.notify("voice_moved", { room: "games" });
  const away = await enter("ann", "den");
  server.answers["join"] = () => ({ error: { code: 409, message: "", data: { elsewhere: "games" } } });
  away.connection.close(1006);
  await vi.advanceTimersByTimeAsync(600);
  expect(server.connection.last("join")?.params["claim"]).toBe(2);
  for (const { left, track, client } of [told, away])
    expect([left, track.readyState, client.state]).toEqual([["replaced", "games"], "ended", "connected"]);
});

it("keeps the claim across a reload", async () => {
  const { client, room } = await enter("ann", "den");
  const reloaded = new Client({ url: "https://voice.example", exclusive: true, resume: client.suspend()! });
  await reloaded.join("den", { claim: room.claim });
  expect(server.connection.last("join")?.params["claim"]).toBe(1);
});

it.each([
  [{ serverMuted: true }, [0, 1, 1]],
  [{ serverMuted: true, timedOut: true }, [0, 0, 0]],
  [{ role: "listener" }, [0, 0, 0]],
] as const)("reports the audience of a participant with %o as the server forwards", (restriction, sizes) => {
  server.self = { ...participant("ann"), ...restriction };
  const track = {} as MediaStreamTrack;
  const { audience } = publishingOf({
    self: server.self,
    participants: new Map([server.self, participant("bob")].map((one) => [one.id, one])),
    microphone: track,
    camera: track,
    screen: { getAudioTracks: () => [] } as unknown as MediaStream,
    ...{ muted: false, deafened: false, afterAbsence: false, separate: false, sends: true, whisperTo: undefined },
  });
  expect([audience.microphone, audience.camera, audience.screen].map(({ length }) => length)).toEqual(sizes);
});

it("joins a call that another session has only with takeOver", async () => {
  const { client, room } = await enter("ann", "den", {});
  server.connection.notify("call", { call: { ...call, elsewhere: true } });
  const opened = browser.devices.requested.length;
  await expect(client.join(call.room, { microphone: true })).rejects.toMatchObject({ code: 409 });
  expect([client.room, browser.devices.requested.length]).toEqual([room, opened]);
  await client.join(call.room, { takeOver: true, encryption: "off" });
  expect(server.connection.last("join")?.params["takeOver"]).toBe(true);
});

it("marks a call that the server has lost as interrupted", async () => {
  server.calls = [call];
  const { client } = await enter("ann", "den");
  const changes: Call[] = [];
  client.on("call", (changed) => changes.push(changed));
  Object.assign(server, { calls: [], resumable: false });
  server.connection.close(1006);
  await vi.advanceTimersByTimeAsync(600);
  expect(changes).toMatchObject([{ state: "ended", interrupted: true }]);
});

it("mutes a join that completes after sleep, but not one that the user asks for later", async () => {
  const { client } = await enter("ann", "den", { muteAfterAbsence: true });
  const switched = client.join("games", { microphone: true });
  vi.setSystemTime(Date.now() + 8 * 3_600_000);
  expect((await switched).publishing).toMatchObject({ muted: true, afterAbsence: true });
  await vi.advanceTimersByTimeAsync(6_000);
  expect((await client.join("den", { microphone: true })).muted).toBe(false);
});

it("does not mute a join that the user asks for in the moment of their return", async () => {
  const { client } = await enter("ann", "den", { muteAfterAbsence: true });
  vi.setSystemTime(Date.now() + 180_000);
  expect((await client.join("games", { microphone: true })).publishing).toMatchObject({
    muted: false,
    afterAbsence: false,
  });
});

it("mutes a call that was answered before sleep and is joined after it", async () => {
  const { client } = await enter("ann", "den", { muteAfterAbsence: true });
  server.answers["answer"] = () => ({ result: { call } });
  await client.answer(call.id, true);
  vi.setSystemTime(Date.now() + 180_000);
  expect((await client.join(call.room, { microphone: true, encryption: "off" })).muted).toBe(true);
});

it.each([
  ["eight hours of sleep", { muteAfterAbsence: true }, 8 * 3_600_000, 0, true],
  ["a long outage", { muteAfterAbsence: true }, 0, 70_000, true],
  ["a short outage", { muteAfterAbsence: true }, 0, 20_000, false],
  ["sleep, without the option", {}, 8 * 3_600_000, 0, false],
])("after %s", async (_, options, asleep, offline, isOff) => {
  const { client, room } = await enter("ann", "den", options);
  await Promise.all([room.acquireCamera(), room.shareScreen()]);
  await vi.advanceTimersByTimeAsync(120_000);
  vi.setSystemTime(Date.now() + asleep);
  server.reachable = offline === 0;
  server.connection.close(1006);
  await vi.advanceTimersByTimeAsync(offline);
  server.reachable = true;
  await vi.advanceTimersByTimeAsync(11_000);
  const { muted, camera, screen, afterAbsence } = room.publishing;
  expect([client.state, muted, !camera, !screen, afterAbsence]).toEqual(["connected", isOff, isOff, isOff, isOff]);
  expect(server.connection.last("join")?.params["muted"] === true).toBe(isOff);
  await room.setMuted(false);
  expect(room.publishing.afterAbsence).toBe(false);
});
