import { createElement, useEffect, type ReactNode } from "react";
import { renderToString } from "react-dom/server";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { Call } from "../src/core/protocol.js";
import { sleep } from "../src/core/sleep.js";
import * as Hubbub from "../src/react/index.js";
import { rememberDevice } from "../src/voice/chosen-devices.js";
import { fakeBrowser, FakeTrack, type FakeBrowser } from "./fakes/browser.js";
import { probe } from "./fakes/provider.js";
import { perform, strictRoot } from "./fakes/react.js";
import { FakeServer, participant } from "./fakes/server.js";

let server: FakeServer;
let browser: FakeBrowser;
let microphone: FakeTrack;
let render: (tree: ReactNode) => Promise<void>;

beforeEach(() => {
  vi.useFakeTimers();
  browser = fakeBrowser();
  browser.devices.next = microphone = new FakeTrack();
  server = new FakeServer();
  render = strictRoot();
  const stored = new Map<string, string>();
  vi.stubGlobal("sessionStorage", { getItem: (key: string) => stored.get(key), setItem: stored.set.bind(stored) });
});

afterEach(async () => {
  await render(null);
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const provider = (children: ReactNode[], props: Partial<Hubbub.HubbubProviderProps> = {}) =>
  createElement(Hubbub.HubbubProvider, { url: "https://voice.example", name: "Ann", ...props }, ...children);
const show = (...probes: ({ element: ReactNode } | null)[]) => render(provider(probes.map((one) => one?.element)));
const notify = (method: string, params: object) => perform(() => server.connection.notify(method, params));
const count = (method: string) => server.connections.reduce((sum, one) => sum + one.count(method), 0);
const openConnections = () => server.connections.filter(({ closedByClient }) => !closedByClient).length;
const tokenOf = (sub: string, exp = 1) => `e30.${btoa(JSON.stringify({ sub, exp })).replaceAll("=", "")}.x`;
const whisper = (id: string) => ({ id, from: { id: "u-bob", name: "Bob" }, to: "u-ann", text: id, time: 1 });

describe("the provider", () => {
  it("connects once, and not after it has unmounted", async () => {
    const [client, room] = [probe(Hubbub.useClient), probe(() => Hubbub.useRoom("lounge"))];
    await show(client, room);
    expect([count("connect"), server.connection.last("connect")?.params["exclusive"]]).toEqual([1, true]);
    await render(null);
    await room.current.join();
    await expect(client.current.join("lounge", { microphone: true })).rejects.toMatchObject({ reason: "closed" });
    await expect(client.current.connect()).rejects.toMatchObject({ reason: "closed" });
    expect([openConnections(), browser.devices.requested]).toEqual([0, []]);
  });

  it("renders on a server", () => {
    vi.unstubAllGlobals();
    const Page = () =>
      `${Hubbub.useConnection().state} ${Hubbub.useParticipants().length} ${Hubbub.useCalls().incoming.length}`;
    const element = createElement(Hubbub.HubbubRoom, { room: "lounge", className: "voice" });
    expect(renderToString(provider([createElement(Page), element]))).toBe(
      'idle 0 0<hubbub-room class="voice"></hubbub-room>',
    );
    fakeBrowser();
    render = strictRoot();
  });

  it("retries while the server is unreachable, but not after a refusal", async () => {
    const connection = probe(Hubbub.useConnection);
    server.reachable = false;
    await show(connection);
    expect(connection.current.error?.reason).toBe("unreachable");
    server.reachable = true;
    await perform(() => {}, 10_000);
    expect(connection.current).toMatchObject({ state: "connected", user: { id: "u-ann" } });

    server.answers["connect"] = () => ({ error: { code: 403, message: "banned" } });
    await perform(() => server.connection.close(4003, "banned from the server"), 60_000);
    expect([connection.current.error?.code, count("connect")]).toEqual([403, 2]);
  });

  it.each([
    ["text", (token: string) => token],
    ["a function", (token: string) => () => Promise.resolve(token)],
  ])("renews a token given as %s, and starts afresh for another user's", async (_, give) => {
    const [room, whispers] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useWhispers)];
    const showWith = (token: string) => render(provider([room.element, whispers.element], { token: give(token) }));
    await showWith(tokenOf("ann"));
    await perform(room.current.join);
    await notify("whisper", whisper("for Ann"));
    await showWith(tokenOf("ann", 2));
    expect([count("renew"), microphone.readyState, whispers.current.length]).toEqual([1, "live", 1]);
    await showWith(tokenOf("bea"));
    expect([room.current.room, microphone.readyState, whispers.current]).toEqual([undefined, "ended", []]);
    expect([openConnections(), server.connection.last("connect")?.params["token"]]).toEqual([1, tokenOf("bea")]);
  });
});

describe("a room", () => {
  it("can be joined from an effect, and is left when its component unmounts", async () => {
    const Child = ({ join }: { join: () => unknown }) => void useEffect(() => void join(), [join]);
    const Lounge = () => createElement(Child, { join: Hubbub.useRoom("lounge").join });
    const participants = probe(Hubbub.useParticipants);
    await show(participants, { element: createElement(Lounge) });
    await notify("participant_joined", { version: 2, participant: participant("Bob") });
    expect([count("join"), participants.current.map(({ name }) => name)]).toEqual([1, ["Ann", "Bob"]]);
    await show(participants, null);
    expect([microphone.readyState, count("leave"), participants.current, openConnections()]).toEqual([
      "ended",
      1,
      [],
      1,
    ]);
  });

  it("opens the microphone that the user has chosen in this tab, or else the default one", async () => {
    rememberDevice("microphone", "headset");
    const open = vi.spyOn(browser.devices, "getUserMedia");
    open.mockRejectedValueOnce(new DOMException("", "OverconstrainedError"));
    const room = probe(() => Hubbub.useRoom("lounge"));
    await show(room);
    await perform(room.current.join);
    expect(open.mock.calls[0]).toMatchObject([{ audio: { deviceId: { exact: "headset" } } }]);
    expect(room.current.room?.microphone).toBe(microphone);
  });

  it("is shared by its components, and left with the last", async () => {
    const [first, second] = [probe(() => Hubbub.useRoom("lounge")), probe(() => Hubbub.useRoom("lounge"))];
    await show(first);
    await perform(first.current.join);
    await show(second);
    expect([second.current.room?.name, count("leave")]).toEqual(["lounge", 0]);
    await show();
    expect([microphone.readyState, count("leave")]).toEqual(["ended", 1]);
  });

  it("is left unencrypted when a key arrives, and joined with that", async () => {
    const Lounge = ({ options }: { options: { key?: string } }) => {
      const { join } = Hubbub.useRoom("lounge", options);
      return void useEffect(() => void join(), [join]);
    };
    await show({ element: createElement(Lounge, { options: {} }) });
    const join = vi.spyOn(Client.prototype, "join").mockReturnValueOnce(new Promise(() => {}));
    await show({ element: createElement(Lounge, { options: { key: "late" } }) });
    expect([microphone.readyState, count("leave")]).toEqual(["ended", 1]);
    expect(join.mock.calls).toMatchObject([["lounge", { key: "late" }]]);
    join.mockRestore();
  });

  it("works with the functions from before its join, and forgets their errors", async () => {
    const [room, camera, chat] = [
      probe(() => Hubbub.useRoom("lounge")),
      probe(Hubbub.useCamera),
      probe(Hubbub.useChat),
    ];
    await show(room, camera, chat);
    const [{ setEnabled }, { send }] = [camera.current, chat.current];
    await perform(() => setEnabled(true));
    expect(camera.current.error?.message).toBe("not in a room");
    await perform(room.current.join);
    expect(camera.current.error).toBeUndefined();
    const acquire = vi.spyOn(room.current.room!, "acquireCamera").mockResolvedValue();
    await perform(() => Promise.all([setEnabled(true), send("Hello")]));
    expect([acquire.mock.calls.length, count("chat")]).toEqual([1, 1]);
  });

  it("is left if its component unmounts during the permission prompt", async () => {
    const getUserMedia = browser.devices.getUserMedia.bind(browser.devices);
    browser.devices.getUserMedia = (wanted) => sleep(2_000).then(() => getUserMedia(wanted));
    const room = probe(() => Hubbub.useRoom("lounge"));
    await show(room);
    await perform(room.current.join);
    expect(room.current.joining).toBe(true);
    await show();
    await perform(() => {}, 2_000);
    expect([microphone.readyState, count("leave")]).toEqual(["ended", 1]);
  });

  it("is joined without a microphone that is blocked, and says why", async () => {
    browser.devices.next = "NotAllowedError";
    const [room, device] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useMicrophone)];
    await show(room, device);
    await perform(room.current.join);
    expect(room.current).toMatchObject({ room: { name: "lounge" }, error: { name: "MicrophoneError" } });
    await perform(device.current.toggle);
    expect(device.current).toMatchObject({ enabled: false, error: { name: "MicrophoneError" } });
    browser.devices.next = microphone;
    await perform(device.current.toggle);
    expect([device.current.enabled, device.current.error, room.current.error]).toEqual([true, undefined, undefined]);
  });

  it("says that a host has removed the user, who still gets calls afterwards", async () => {
    const [room, connection] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useConnection)];
    await show(room, connection);
    await perform(room.current.join);
    await perform(() => server.connection.close(4003, "removed by a moderator"), 10_000);
    expect([room.current.error?.reason, connection.current.state, count("join")]).toEqual(["removed", "connected", 1]);
  });

  it("mutes a listener, so that a promotion does not open the microphone", async () => {
    const [room, device] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useMicrophone)];
    await show(room, device);
    await perform(room.current.join);
    expect(device.current.enabled).toBe(true);
    await notify("participant_updated", { version: 2, participant: { ...server.self, role: "listener" } });
    await notify("participant_updated", { version: 3, participant: server.self });
    expect(device.current.enabled).toBe(false);
  });

  it("stops the camera in a timeout, and forgets its refusals afterwards", async () => {
    const [room, camera] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useCamera)];
    await show(room, camera);
    await perform(room.current.join);
    vi.spyOn(room.current.room!, "camera", "get").mockReturnValue({} as MediaStreamTrack);
    const setCamera = vi.spyOn(room.current.room!, "setCamera").mockResolvedValue();
    const participant = { ...server.self, serverMuted: true, timedOut: true };
    await notify("participant_updated", { version: 2, participant });
    expect(setCamera).toHaveBeenCalledWith(null);
    await perform(() => camera.current.setEnabled(true));
    expect(camera.current).toMatchObject({ restriction: "timedOut", error: { reason: "forbidden" } });
    await notify("participant_updated", { version: 3, participant: server.self });
    expect(camera.current.error).toBeUndefined();
  });

  it("mutes a user who joins as a listener", async () => {
    const [room, device] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useMicrophone)];
    server.self = { ...server.self, role: "listener" };
    server.room = { ...server.room, participants: [server.self] };
    await show(room, device);
    await perform(room.current.join);
    expect([room.current.room?.self.role, server.connection.last("update")?.params["muted"]]).toEqual([
      "listener",
      true,
    ]);
    expect(device.current.enabled).toBe(false);
  });

  it("stays muted when the provider replaces its client", async () => {
    const [room, device] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useMicrophone)];
    await show(room, device);
    await perform(device.current.toggle);
    await render(provider([room.element, device.element], { name: "Anna" }));
    await perform(room.current.join);
    expect(room.current.room?.muted).toBe(true);
  });

  it("stays muted after a muted join and a reload", async () => {
    const [first, second] = [
      probe(() => Hubbub.useRoom("lounge", { muted: true })),
      probe(() => Hubbub.useRoom("garden")),
    ];
    await show(first);
    await perform(first.current.join);
    await render(null);
    browser.devices.next = new FakeTrack();
    await show(second);
    await perform(second.current.join);
    expect(server.connection.last("join")?.params).toMatchObject({ room: "garden", muted: true });
  });

  it("starts muted after a mute in the previous room, until the user unmutes", async () => {
    const [first, second] = [probe(() => Hubbub.useRoom("lounge")), probe(() => Hubbub.useRoom("garden"))];
    const device = probe(Hubbub.useMicrophone);
    await show(first, second, device);
    await perform(first.current.join);
    await perform(device.current.toggle);
    await perform(second.current.join, 5_000);
    expect(server.connection.last("join")?.params).toMatchObject({ room: "garden", muted: true });
    await perform(device.current.toggle);
    await perform(first.current.join, 5_000);
    expect([first.current.room?.muted, device.current.enabled]).toEqual([false, true]);
  });

  it("is muted by a mute during the join", async () => {
    const getUserMedia = browser.devices.getUserMedia.bind(browser.devices);
    browser.devices.getUserMedia = (wanted) => sleep(2_000).then(() => getUserMedia(wanted));
    const [room, device] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useMicrophone)];
    await show(room, device);
    await perform(room.current.join);
    await perform(device.current.toggle, 3_000);
    expect([room.current.room?.muted, device.current.enabled]).toEqual([true, false]);
  });

  it("has a chat, whose failures are reported", async () => {
    const [room, chat] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useChat)];
    await show(room, chat);
    await perform(() => chat.current.send("early"));
    expect(chat.current.error?.message).toBe("not in a room");
    await perform(room.current.join);
    const message = { id: "m1", seq: 1, from: "p-self", user: { id: "u-ann", name: "Ann" }, text: "Hello", time: 1 };
    server.answers["chat"] = () => ({ result: { message } });
    await perform(() => chat.current.send("Hello"));
    expect(chat.current).toMatchObject({ messages: [{ text: "Hello" }], error: undefined });
  });

  it("lists those who are speaking", async () => {
    const [room, speakers] = [probe(() => Hubbub.useRoom("lounge")), probe(Hubbub.useSpeakingParticipants)];
    await show(room, speakers);
    await perform(room.current.join);
    await notify("participant_joined", { version: 2, participant: participant("Bob") });
    expect(speakers.current).toEqual([]);
    vi.spyOn(room.current.room!, "isSpeaking").mockImplementation((id) => id === "Bob");
    await perform(() => room.current.room!["emit"]("speaking", "Bob", true));
    expect(speakers.current).toMatchObject([{ name: "Bob" }]);
  });
});

it("acknowledges whispers only while a component shows them, and keeps them for the next", async () => {
  const [first, second] = [probe(Hubbub.useWhispers), probe(Hubbub.useWhispers)];
  await show();
  await notify("whisper", whisper("one"));
  expect(count("ack")).toBe(0);
  await show(first, second);
  await show();
  await notify("whisper", whisper("two"));
  expect(count("ack")).toBe(1);
  await show(second);
  expect([second.current.map(({ text }) => text), count("ack")]).toEqual([["one", "two"], 2]);
});

describe("a call", () => {
  const ringing: Call = {
    id: "c1",
    from: { id: "u-bob", name: "Bob" },
    to: { id: "u-ann", name: "Ann" },
    media: "audio",
    room: "call-c1",
    state: "ringing",
    expiresAt: 30_000,
  };
  const accepted: Call = { ...ringing, state: "accepted" };
  let calls: { element: ReactNode; current: ReturnType<typeof Hubbub.useCalls> };
  let room: { element: ReactNode; current: ReturnType<typeof Hubbub.useRoom> };

  beforeEach(async () => {
    [calls, room] = [probe(Hubbub.useCalls), probe(() => Hubbub.useRoom("lounge"))];
    server.answers["answer"] = () => ({ result: { call: accepted } });
    server.answers["hangup"] = () => ({ result: { call: { ...ringing, state: "ended" } } });
    await show(room, calls);
    await notify("call", { call: ringing });
  });

  const answer = () => perform(() => calls.current.answer(calls.current.incoming[0]!));

  it.each([{ elsewhere: true }, {}])("that was answered in another tab is left alone: %o", async (flag) => {
    await notify("call", { call: { ...accepted, ...flag } });
    expect(calls.current).toMatchObject({ incoming: [], active: undefined });
    expect(calls.current.elsewhere?.id).toBe("elsewhere" in flag ? "c1" : undefined);
    await render(null);
    expect([browser.devices.requested, count("join"), count("hangup")]).toEqual([[], 0, 0]);
  });

  it("is left alone if another tab answered first", async () => {
    server.answers["answer"] = (_, connection) => {
      connection.notify("call", { call: { ...accepted, elsewhere: true } });
      return { error: { code: 409, message: "answered" } };
    };
    await answer();
    expect(calls.current).toMatchObject({ active: undefined, error: { code: 409 } });
    await render(null);
    expect([browser.devices.requested, count("hangup")]).toEqual([[], 0]);
  });

  it("goes on when one component replaces another, and ends with the last", async () => {
    await answer();
    const next = probe(Hubbub.useCalls);
    await show(room, next);
    expect([next.current.active, count("join"), count("hangup")]).toEqual([accepted, 1, 0]);
    await show(room);
    expect([microphone.readyState, count("hangup")]).toEqual(["ended", 1]);
  });

  it("is hung up when the provider unmounts", async () => {
    await answer();
    await render(null);
    expect([microphone.readyState, count("hangup"), openConnections()]).toEqual(["ended", 1, 0]);
  });

  it("is hung up when the page closes", async () => {
    const listen = vi.spyOn(window, "addEventListener");
    await render(null);
    await show(room, calls);
    await notify("call", { call: ringing });
    await answer();
    // A browser runs the first listener's microtasks before the next listener. A dispatch by script does not.
    await perform(listen.mock.calls.find(([type]) => type === "pagehide")![1] as () => void);
    expect(count("hangup")).toBe(1);
  });

  it("is hung up when the user joins a room", async () => {
    await answer();
    await perform(room.current.join);
    expect([room.current.room?.name, calls.current.ended?.state, count("hangup")]).toEqual(["lounge", "ended", 1]);
  });

  it("is hung up if its room cannot be joined", async () => {
    server.answers["join"] = () => ({ error: { code: 400, message: "bad offer" } });
    await answer();
    expect([calls.current.error?.message, browser.devices.requested, count("hangup")]).toEqual(["bad offer", [], 1]);
  });

  it("releases the microphone on hangup without waiting for the server", async () => {
    await answer();
    server.mute = true;
    await perform(calls.current.hangup);
    expect([calls.current.active, microphone.readyState]).toEqual([undefined, "ended"]);
  });

  it("that the page has taken over can be hung up", async () => {
    const client = probe(Hubbub.useClient);
    await show(room, calls, client);
    await notify("call", { call: { ...accepted, elsewhere: true } });
    server.room = { ...server.room, name: accepted.room };
    await perform(() => client.current.join(accepted.room, { takeOver: true, microphone: true }));
    await perform(calls.current.hangup);
    expect([microphone.readyState, count("hangup")]).toEqual(["ended", 1]);
  });

  it("forgets an error when it ends", async () => {
    await answer();
    server.answers["answer"] = () => ({ error: { code: 409, message: "already accepted" } });
    await perform(() => calls.current.answer(ringing));
    await perform(calls.current.hangup);
    expect(calls.current.error).toBeUndefined();
  });

  it("is joined when `answer` resolves", async () => {
    let joins = 0;
    await perform(() => calls.current.answer(ringing).then(() => (joins = count("join"))));
    expect(joins).toBe(1);
  });

  it("that we hang up before the server has responded is never joined", async () => {
    server.answers["call"] = () => ({
      result: { call: { ...accepted, id: "c2", from: ringing.to, to: ringing.from } },
    });
    await perform(() => {
      void calls.current.call("u-bob");
      calls.current.hangup();
    });
    expect([calls.current.active, browser.devices.requested]).toEqual([undefined, []]);
    expect(server.connection.last("hangup")?.params).toEqual({ call: "c2" });
  });

  it("is refused during an outage, and not placed after it", async () => {
    server.reachable = false;
    await perform(() => server.connection.close(1006, ""), 1_000);
    await perform(() => calls.current.call("u-bob"));
    expect(calls.current.error?.reason).toBe("disconnected");
    server.reachable = true;
    await perform(() => {}, 10_000);
    expect([count("connect"), count("call")]).toEqual([2, 0]);
  });

  it("whose response was lost is hung up when it appears", async () => {
    server.mute = true;
    await perform(() => calls.current.call("u-bob"));
    server.mute = false;
    await perform(() => server.connection.close(1006, ""), 10_000);
    await notify("call", { call: { ...accepted, id: "c2", from: ringing.to, to: ringing.from } });
    expect([calls.current.error?.reason, count("hangup"), count("join")]).toEqual(["disconnected", 1, 0]);
  });

  it("that we place is joined only once it is accepted", async () => {
    const placed: Call = { ...ringing, id: "c2", from: ringing.to, to: ringing.from, room: "call-c2" };
    server.answers["call"] = () => ({ result: { call: placed } });
    await perform(() => calls.current.call("u-bob"));
    expect([calls.current.active, browser.devices.requested]).toEqual([placed, []]);
    await notify("call", { call: { ...placed, state: "accepted" } });
    expect(server.connection.last("join")?.params).toMatchObject({ room: "call-c2" });
  });
});
