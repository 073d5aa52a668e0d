import { HubbubError } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { App } from "../src/state/app.svelte";
import type { VoiceClient } from "../src/state/app/voice-client";
import type { Voice } from "../src/state/room/voice.svelte";
import { Client, fakePage, person, Room, track } from "./fakes";

const ben = { id: "u-ben", name: "Ben" };
let client: Client;
let app: App;

/** Where the user is, whether the connection is needed, and what the microphone is for. */
const now = () => [app.navigation.place.kind, app.needsConnection, app.microphoneUse];

beforeEach(() => {
  fakePage();
  vi.stubGlobal("location", { pathname: "/r/tea", search: "", hash: "" });
  vi.stubGlobal("history", { pushState: vi.fn() });
  vi.stubGlobal("sessionStorage", { getItem: () => null, removeItem: () => {} });
  vi.stubGlobal(
    "BroadcastChannel",
    class extends EventTarget {
      postMessage(): void {}
    },
  );
  client = new Client();
  app = new App(() => client as unknown as VoiceClient);
  app.page.preferences.name = "me";
  vi.spyOn(app.page.microphone, "open").mockImplementation(async () => (app.page.microphone.track = track));
});

afterEach(() => void vi.unstubAllGlobals());

test("the connection and microphone are held until leaving is acknowledged", async () => {
  expect(now()).toEqual(["lobby", false, "trying"]);
  const joined = app.rooms.join();
  expect(now()).toEqual(["lobby", true, "trying"]);
  await joined;
  expect(now()).toEqual(["room", true, "talking"]);
  let heard = () => {};
  const room = (await client.join.mock.results[0]!.value) as Room;
  room.leave.mockReturnValue(new Promise((resolve) => (heard = resolve)));
  app.rooms.leave();
  expect(now()).toEqual(["ended", true, "none"]);
  heard();
  await vi.waitFor(() => expect(now()).toEqual(["ended", false, "none"]));
});

function joinAs(role: "speaker" | "listener"): void {
  client.join.mockImplementationOnce(async (name, options) => {
    const { microphone = null, muted } = options as { microphone?: MediaStreamTrack; muted: boolean };
    return Object.assign(new Room(), { name, microphone, muted, self: person("me", { role }) });
  });
}

test("a listener is not asked for the microphone, and the lobby's preview closes", async () => {
  joinAs("listener");
  await app.rooms.join();
  expect([app.navigation.room, vi.mocked(app.page.microphone.open).mock.calls]).toEqual(["tea", []]);
  app.rooms.leave();
  await app.page.microphone.open();
  joinAs("listener");
  await app.rooms.join();
  expect([app.page.microphone.track, app.navigation.session?.voice.hasMicrophone]).toEqual([null, false]);
});

test("a user who has spoken and then only listened is muted in the next room", async () => {
  for (const [room, role, muted] of [
    ["tea", "speaker", false],
    ["stage", "listener", true],
    ["tea", "speaker", true],
  ] as const) {
    joinAs(role);
    await app.rooms.joinFromList(room, true);
    expect([app.navigation.room, app.navigation.session?.voice.muted]).toEqual([room, muted]);
  }
});

test.each([
  ["nothing", false, () => {}],
  ["deafening", true, (voice: Voice) => voice.toggleDeafened()],
  ["a voice message", true, (voice: Voice) => void voice.holdBack()],
])("after %s during the permission prompt, the user is muted: %s", async (_, muted, meanwhile) => {
  let allow = () => {};
  const allowed = new Promise<MediaStreamTrack>((resolve) => (allow = () => resolve(track)));
  vi.mocked(app.page.microphone.open).mockReturnValue(allowed);
  joinAs("speaker");
  await app.rooms.join();
  const { voice } = app.navigation.session!;
  expect([voice.muted, app.page.preferences.joinAs]).toEqual([true, "talk"]);
  meanwhile(voice);
  allow();
  await vi.waitFor(() => expect(voice.hasMicrophone).toBe(true));
  expect(voice.muted).toBe(muted);
});

test("an ended room reports its reason, and invalid input returns to the lobby", async () => {
  await app.rooms.join();
  const room = (await client.join.mock.results[0]!.value) as Room;
  room.emit("left", "removed");
  expect(app.navigation.place).toEqual({ kind: "ended", reason: "removed", room: "tea" });
  client.join.mockRejectedValueOnce(new HubbubError(403, "forbidden", "no", { locked: true }));
  await app.rooms.rejoin("tea");
  expect(app.navigation.place).toEqual({ kind: "ended", reason: "locked", room: "tea" });
  client.join.mockRejectedValueOnce(new HubbubError(400, "invalid", "too long"));
  await app.rooms.rejoin("tea");
  expect([app.rooms.error, ...now()]).toEqual(["too long", "lobby", false, "trying"]);
});

test("a user called out of a room can return to it", async () => {
  await app.rooms.join();
  const call = {
    id: "c1",
    from: ben,
    to: client.user,
    media: "audio" as const,
    room: "call:c1",
    state: "ringing" as const,
    expiresAt: 1,
  };
  client.emit("call", call);
  client.answer.mockResolvedValue({ ...call, state: "accepted" });
  await app.calls.accept(call);
  expect([app.navigation.room, ...now()]).toEqual(["", "call", true, "talking"]);
  client.emit("call", { ...call, state: "ended" });
  expect(now()).toEqual(["lobby", true, "trying"]);
  await app.rooms.rejoin(app.calls.outcomes.shown!.back);
  expect([app.navigation.room, ...now()]).toEqual(["tea", "room", true, "talking"]);
});

test("a call that is accepted while a room is being joined is not left for it", async () => {
  let joined = (_room: Room) => {};
  client.join.mockReturnValueOnce(new Promise((resolve) => (joined = resolve as typeof joined)));
  const joining = app.rooms.join();
  await vi.waitFor(() => expect(client.join).toHaveBeenCalledOnce());
  const call = {
    id: "c1",
    from: ben,
    to: client.user,
    media: "audio" as const,
    room: "call:c1",
    state: "ringing" as const,
    expiresAt: 1,
  };
  client.emit("call", call);
  client.answer.mockResolvedValue({ ...call, state: "accepted" });
  await app.calls.accept(call);
  const room = new Room();
  joined(room);
  await joining;
  expect([app.navigation.place.kind, room.leave.mock.calls.length]).toEqual(["call", 1]);
});

test("a call that ended during a reload is reported", async () => {
  const suspended = {
    call: "c1",
    with: { person: ben, media: "audio" },
    resume: "r",
    name: "Ada",
    since: 1,
    at: Date.now(),
    back: "tea",
    muted: false,
    camera: false,
  };
  vi.stubGlobal("sessionStorage", {
    getItem: (key: string) => (key === "hubbub.call" ? JSON.stringify(suspended) : null),
    setItem: () => {},
    removeItem: () => {},
  });
  app = new App(() => client as unknown as VoiceClient);
  await vi.waitFor(() => expect(app.calls.outcomes.shown).toMatchObject({ kind: "ended", person: ben, back: "tea" }));
  expect(app.navigation.place.kind).toBe("lobby");
});

test("a call resumes after a reload when the account and guest names differ", async () => {
  client.calls = [
    { id: "c1", from: ben, to: client.user, media: "audio", room: "call:c1", state: "accepted", expiresAt: 1 },
  ];
  const suspended = {
    call: "c1",
    resume: "r",
    name: "Ada",
    since: 1,
    at: Date.now(),
    back: "",
    muted: false,
    camera: false,
  };
  const storage = (items: Record<string, string>) => ({
    getItem: (key: string) => items[key] ?? null,
    setItem: () => {},
    removeItem: () => {},
  });
  vi.stubGlobal("sessionStorage", storage({ "hubbub.call": JSON.stringify(suspended) }));
  vi.stubGlobal("localStorage", storage({ "hubbub.signed-in": "yes" }));
  const connect = vi.fn((_name: string, _resume?: string) => client as unknown as VoiceClient);
  app = new App(connect);
  vi.spyOn(app.page.microphone, "open").mockImplementation(async () => (app.page.microphone.track = track));
  await vi.waitFor(() => expect(app.navigation.session).not.toBeNull());
  expect([app.navigation.call?.id, connect.mock.calls]).toEqual(["c1", [["Ada", "r", undefined, undefined]]]);
  // The browser may ask for the microphone, and the join does not wait for that.
  expect(client.join.mock.lastCall?.[1]).not.toHaveProperty("microphone");
  expect(client.join.mock.lastCall?.[1]).toMatchObject({
    video: 2,
    encryption: "ask",
    refuseUnencrypted: false,
    // An earlier release saved nothing of this, so the call may have been encrypted.
    encryptionMemory: { consented: false, encrypted: true, offered: true },
  });
});

test("a move preserves the user's state, can be undone, and fails safely for a full room", async () => {
  await app.rooms.join();
  app.navigation.session!.voice.toggleDeafened();
  const move = (room: string) => client.emit("moved", { id: room, from: app.navigation.room, room, by: ben });
  move("garden");
  await vi.waitFor(() => expect(app.rooms.moved).toEqual({ by: "Ben", from: "tea", room: "garden" }));
  expect(app.navigation.room).toBe("garden");
  expect(app.navigation.session!.voice.deafened).toBe(true);
  await app.rooms.goBack();
  expect([app.navigation.room, app.rooms.moved]).toEqual(["tea", null]);

  client.join.mockRejectedValueOnce(new HubbubError(507, "room_full", "full"));
  move("small");
  await vi.waitFor(() => expect(app.page.toasts.list.map(({ text }) => text).join()).toContain("small"));
  await vi.waitFor(() => expect(app.rooms.joining).toBe(false));
  expect([app.navigation.room, app.rooms.moved]).toEqual(["tea", null]);

  await app.rooms.removeIdle("quiet-corner");
  expect(app.rooms.moved).toEqual({ by: "", from: "tea", room: "quiet-corner" });
  await app.rooms.removeIdle("");
  expect(app.navigation.place).toEqual({ kind: "ended", reason: "idle", room: "quiet-corner" });
});
