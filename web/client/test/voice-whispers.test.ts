import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { Aside } from "../src/media/asides.js";
import { Playback } from "../src/media/playback.js";
import { fakeBrowser, FakePeerConnection, FakeTrack } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

const bea = { id: "u-bea", name: "Bea", speaking: false };
let server: FakeServer;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  const aside = { id: "a1", from: { id: "u-ann", name: "Ann" }, to: ["u-bea"], people: [bea] };
  server.answers["aside"] = () => ({ result: { answer: "answer", aside } });
  server.answers["join_aside"] = () => ({ result: { answer: "answer" } });
  server.answers["speak_aside"] = () => ({ result: {} });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function whispers() {
  const microphone = new FakeTrack();
  const person = await enter({ microphone: microphone as unknown as MediaStreamTrack });
  await settle();
  const toRoom = FakePeerConnection.last;
  const aside = await person.client.asides.begin(["u-bea"]);
  const toBea = FakePeerConnection.last;
  toBea.become("connected");
  return { ...person, microphone, toRoom, toBea, aside };
}

it("withholds the microphone from the room before speaking, and restores it after the release delay", async () => {
  const { microphone, toRoom, toBea, aside } = await whispers();
  expect(toRoom.sending).toBe(microphone);
  const speaking = aside.speak();
  expect(microphone.enabled).toBe(false); // immediately
  await speaking;
  expect(toRoom.sending).toBeNull();
  expect(toBea.sending).toMatchObject({ enabled: true, readyState: "live" });
  void aside.stop();
  await settle();
  expect([toRoom.sending, toBea.sending === null]).toEqual([null, false]); // the last syllable
  await vi.advanceTimersByTimeAsync(1000);
  expect([toRoom.sending, toBea.sending, microphone.enabled]).toEqual([microphone, null, true]);
});

it("never falls back to the room while the key is held", async () => {
  const { microphone, toRoom, toBea, aside, room } = await whispers();
  await aside.speak();
  server.connection.send({
    method: "aside",
    params: { aside: { id: "a1", from: bea, to: [], people: [], ended: true } },
  });
  await settle();
  expect([aside.ended, aside.connected, toBea.connectionState, toRoom.sending]).toEqual([true, false, "closed", null]);
  void room.setMuted(false);
  await settle();
  await expect(aside.speak()).rejects.toMatchObject({ reason: "unheard" });
  await vi.advanceTimersByTimeAsync(5000);
  expect([toRoom.sending, microphone.enabled]).toEqual([null, false]);
  await Promise.all([aside.stop(), vi.advanceTimersByTimeAsync(1000)]);
  expect([toRoom.sending, microphone.enabled]).toEqual([microphone, true]);
});

it("rejects and sends no audio when the server refuses", async () => {
  const { toRoom, toBea, aside } = await whispers();
  server.answers["speak_aside"] = () => ({ error: { code: 403, message: "no", data: { reason: "forbidden" } } });
  await expect(aside.speak()).rejects.toMatchObject({ reason: "forbidden" });
  await settle();
  expect([toRoom.sending, toBea.sending]).toEqual([null, null]);
});

it("joins incoming voice whispers as a listener", async () => {
  const { client } = await enter({});
  const received: Aside[] = [];
  client.on("aside", (aside) => received.push(aside));
  const params = { aside: { id: "a2", from: bea, to: ["u-ann"], people: [] } };
  server.connection.send({ method: "aside", params });
  await settle();
  expect(received).toEqual([]);
  client.asides.listens = true;
  server.connection.send({ method: "aside", params });
  await settle();
  expect(received.map(({ id }) => id)).toEqual(["a2"]);
  expect(server.connection.last("join_aside")?.params).toEqual({ aside: "a2", offer: "offer" });
});

it("asks to be invited again after its media has failed", async () => {
  const { client } = await enter({});
  client.asides.listens = true;
  server.connection.send({ method: "aside", params: { aside: { id: "a2", from: bea, to: ["u-ann"], people: [] } } });
  await settle();
  server.answers["join_aside"] = () => ({ error: { code: 409, message: "no", data: { reason: "conflict" } } });
  FakePeerConnection.last.become("failed");
  await settle();
  expect(server.connection.last("leave_aside")?.params).toEqual({ aside: "a2", temporary: true });
});

const update = async (change: object) => {
  server.connection.send({
    method: "aside",
    params: {
      aside: { id: "a1", from: { id: "u-ann", name: "Ann" }, to: ["u-bea", "u-cem"], people: [bea], ...change },
    },
  });
  await settle();
};

it.each([{ muted: true }, { listenOnly: true }])(
  "stops sending on %j, and keeps the microphone from the room",
  async (change) => {
    const { toRoom, toBea, aside } = await whispers();
    await aside.speak();
    await update(change);
    await update({});
    expect([aside.speaking, toBea.sending, toRoom.sending]).toEqual([false, null, null]);
  },
);

it.each(["asides", "room"] as const)("sends nothing and joins nothing while deafened by the %s", async (by) => {
  const { client, room, toRoom, toBea, aside } = await whispers();
  await aside.speak();
  client.asides.listens = true;
  ({ asides: client.asides, room })[by].setDeafened(true);
  await expect(aside.speak()).rejects.toMatchObject({ reason: "unheard" });
  await update({ id: "a2" });
  expect([toBea.sending, toRoom.sending, server.connection.last("join_aside")]).toEqual([null, null, undefined]);
});

it("cuts the tail of one whisper when the next one begins", async () => {
  const { client, toBea, aside } = await whispers();
  await aside.speak();
  void aside.stop();
  await expect(client.asides.nobody().speak()).rejects.toMatchObject({ reason: "unheard" });
  await settle();
  expect(toBea.sending).toBeNull();
});

it("plays each slot at its user's volume, and an unnamed slot at the lowest", async () => {
  const setVolume = vi.spyOn(Playback.prototype, "setVolume");
  const { client } = await whispers();
  client.asides.setVolumes([
    ["u-bea", 0],
    ["u-cem", 0.5],
  ]);
  const [mid] = setVolume.mock.lastCall!;
  expect(setVolume).toHaveBeenLastCalledWith(mid, 0);
  await update({ slots: { [mid]: "u-cem" } });
  expect(setVolume).toHaveBeenLastCalledWith(mid, 0.5);
  await update({ slots: { [mid]: "u-bea" } });
  expect(setVolume).toHaveBeenLastCalledWith(mid, 0);
});

it("speaks once a new whisper has connected, and reports its audience instead of the room", async () => {
  const { client, room } = await enter({ microphone: true });
  server.connection.notify("participant_joined", { version: 2, participant: participant("cem") });
  const audience = () => room.publishing.audience.microphone.map(({ id }) => id);
  expect(audience()).toEqual(["u-cem"]);
  const aside = await client.asides.begin(["u-bea"]);
  const speaking = aside.speak();
  expect(audience()).toEqual([]);
  FakePeerConnection.last.become("connected");
  await speaking;
  expect(audience()).toEqual(["u-bea"]);
  await Promise.all([aside.stop(), vi.advanceTimersByTimeAsync(1000)]);
  expect(audience()).toEqual(["u-cem"]);
  await room.setMuted(true);
  expect(audience()).toEqual([]);
});

it("does not speak if the key is released while the whisper connects", async () => {
  const { client } = await enter({ microphone: true });
  const aside = await client.asides.begin(["u-bea"]);
  const speaking = aside.speak();
  void aside.stop();
  FakePeerConnection.last.become("connected");
  await expect(speaking).rejects.toMatchObject({ reason: "unheard" });
  expect(FakePeerConnection.last.sending).toBeNull();
});

it.each([true, false])("joins the next room muted if the whisper key is still held: %s", async (held) => {
  const { client } = await enter({ microphone: true });
  const aside = await client.asides.begin(["u-bea"]);
  FakePeerConnection.last.become("connected");
  await aside.speak();
  if (!held) void aside.stop();
  expect((await client.join("games", { microphone: true })).muted).toBe(held);
});
