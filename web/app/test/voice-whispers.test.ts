import type { Aside } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FakeAside } from "../src/fixture/fake-voice-whispers";
import type { Page } from "../src/state/app/page.svelte";
import type { Session } from "../src/state/room/session.svelte";
import { TabMemory } from "../src/state/app/tab-memory";
import { followWhisperKey } from "../src/state/room/whisper-key";
import { Client, connectionTo, fakePage, person, Room, sessionIn } from "./fakes";

const user = (name: string) => ({ id: `u-${name}`, name });
const names = (users: readonly { name: string }[]) => users.map(({ name }) => name);
const settle = () => vi.advanceTimersByTimeAsync(0);

let page: Page;
let client: Client;
let room: Room;
let session: Session | undefined;

function enter(next = new Room(), inCall = false): Session {
  session?.close();
  room = next;
  return (session = sessionIn(page, inCall ? Object.assign(room, { name: "call:c1" }) : room, connectionTo(client)));
}

function key(type: "keydown" | "keyup", more: Partial<KeyboardEvent> = {}): void {
  window.dispatchEvent(Object.assign(new Event(type), { key: "F9", code: "F9", ...more }));
}

/** `from` whispers to the user and to `others`. */
function whisperFrom(from: string, ...others: string[]): FakeAside {
  const people = [from, "me", ...others].map((name) => ({ ...user(name), speaking: name === from }));
  const aside = new FakeAside(
    user(from),
    people.slice(1).map(({ id }) => id),
    people,
  );
  aside.self = "u-me";
  client.emit("aside", aside as unknown as Aside);
  return aside;
}

beforeEach(() => {
  vi.useFakeTimers();
  page = fakePage();
  client = new Client();
  followWhisperKey(page, () => session?.whispers);
  enter();
});

afterEach(() => {
  session?.close();
  session = undefined;
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([{}, { ctrlKey: true }, { altKey: true }, { metaKey: true }, { key: "Process" }])(
  "the key whispers in a dialog, with %j",
  async (more) => {
    const { whispers: asides } = session!;
    await asides.toggle(user("ben"));
    page.dialog.open = "shortcuts";
    key("keydown", more);
    key("keyup", { key: "Control", code: "ControlLeft" });
    expect(names(asides.audience)).toEqual(["ben"]);
    key("keyup", more);
    expect([asides.held, room.muted]).toEqual([undefined, false]);
  },
);

test.each([
  ["released", false],
  ["lost", true],
] as const)("after the remote key is %s, muted is %s", async (end, muted) => {
  const { whispers } = session!;
  await whispers.toggle(user("ben"));
  whispers.followRemoteKey("pressed");
  expect(names(whispers.audience)).toEqual(["ben"]);
  whispers.followRemoteKey(end);
  await settle();
  expect([whispers.held, room.muted]).toEqual([undefined, muted]);
});

test("the key holds the microphone back without recipients, and while they change", async () => {
  const { whispers: asides } = session!;
  key("keydown");
  expect([asides.held !== undefined, asides.unheard]).toEqual([true, true]);
  await asides.toggle(user("ben"));
  key("keydown", { repeat: true });
  expect(asides.unheard).toBe(true);
});

test.each([
  ["a reload", () => void session!.suspend()],
  ["a change of room", () => void enter()],
  ["a call", () => void enter(new Room(), true)],
])("%s does not decline an incoming whisper", (_, end) => {
  const aside = whisperFrom("ben");
  const leave = vi.spyOn(aside, "leave");
  end();
  expect(aside.ended).toBe(true);
  expect(leave).not.toHaveBeenCalled();
});

test("recipients outlast a move, a call, a reload and a change of tab, but not a change of account", async () => {
  await session!.whispers.toggle(user("ben"));
  expect(enter(new Room(), true).whispers.to).toEqual([]);
  enter();
  await settle();
  expect(names(session!.whispers.reached)).toEqual(["ben"]);

  const suspended = structuredClone(session!.suspend()!);
  let stored = "";
  const storage = {
    setItem: (_: string, value: string) => (stored = value),
    getItem: () => stored,
    removeItem: () => {},
  } as unknown as Storage;
  page.memory.save(storage);
  const reloaded = new TabMemory();
  reloaded.load(storage);
  expect([reloaded.whisperTargetsOf("u-me"), reloaded.whisperTargetsOf("u-other")]).toEqual([[user("ben")], []]);

  page = fakePage();
  enter().restore(suspended);
  await settle();
  expect(names(session!.whispers.reached)).toEqual(["ben"]);
  client.user = user("other");
  client.emit("state", "connected", {});
  expect(session!.whispers.to).toEqual([]);
});

test.each([
  ["the window loses the focus", () => void window.dispatchEvent(new Event("blur"))],
  ["the user is moved", () => void enter()],
  ["a call begins", () => void enter(new Room(), true)],
])("the user is muted when %s during a whisper", async (_, interrupt) => {
  await session!.whispers.toggle(user("ben"));
  key("keydown");
  interrupt();
  expect([room.muted, session!.whispers.held]).toEqual([true, undefined]);
  expect(page.toasts.show).toHaveBeenCalledWith(page.language.t.aside.interrupted);
});

test.each([true, false])("a key that goes down between two sessions mutes the next one: still down %s", (down) => {
  session!.close();
  session = undefined;
  key("keydown");
  if (!down) key("keyup");
  enter();
  expect(room.muted).toBe(down);
});

test("a reply names everyone who hears it, and pauses when somebody joins", () => {
  const { whispers: asides } = session!;
  const aside = whisperFrom("ben", "cem");
  expect(names(asides.heard[0]!.audience)).toEqual(["ben", "cem"]);
  key("keydown");
  expect(names(asides.audience)).toEqual(["ben", "cem"]);
  aside.people = [...aside.people, { ...user("dee"), speaking: false }];
  aside.say("u-ben", false);
  expect([aside.speaking, asides.unheard, names(asides.newcomers)]).toEqual([false, true, ["dee"]]);
  key("keyup");
  key("keydown");
  expect([names(asides.audience), asides.newcomers]).toEqual([["ben", "cem", "dee"], []]);
  key("keyup");
  whisperFrom("eve");
  expect(asides.keyReply).toBe(aside);
});

test("a user at volume 0 is not heard or shown, and does not lower the room", () => {
  const setVolumes = vi.spyOn(client.asides, "setVolumes");
  session!.volumes.setVolume("ben", 0);
  whisperFrom("ben");
  expect(setVolumes).toHaveBeenLastCalledWith([["u-ben", 0]]);
  expect([session!.whispers.heard, room.setLowered.mock.calls]).toEqual([[], []]);
  session!.volumes.setVolume("ben", 1);
  expect(room.setLowered).toHaveBeenLastCalledWith(true);
});

test("listeners and deafened users are offered no reply", () => {
  const mayReply = () => session!.whispers.heard[0]!.mayReply;
  whisperFrom("ben");
  for (const role of ["listener", "speaker"] as const) {
    room.self = person("me", { role });
    room.emit("participants");
    expect(mayReply()).toBe(role === "speaker");
  }
  session!.voice.toggleDeafened();
  expect([mayReply(), session!.whispers.keyReply]).toEqual([false, undefined]);
});

test("deafening suspends the user's own whisper and keeps its recipients", async () => {
  const { whispers: asides, voice } = session!;
  await asides.toggle(user("ben"));
  voice.toggleDeafened();
  key("keydown");
  expect([names(asides.to), asides.reached, asides.unheard]).toEqual([["ben"], [], true]);
  voice.toggleDeafened();
  await settle();
  expect([names(asides.reached), asides.unheard]).toEqual([["ben"], true]);
});

test("a user who leaves for a call while deafened returns deafened", () => {
  session!.voice.toggleDeafened();
  expect(enter(new Room(), true).voice.deafened).toBe(false);
  enter();
  expect([room.deafened, room.muted]).toEqual([true, true]);
  session!.voice.toggleDeafened();
  expect([room.muted, enter().voice.deafened]).toEqual([false, false]);
});

test("the microphone reopens after the last private recording, and not in push-to-talk mode", () => {
  const { voice } = session!;
  const [first, second] = [voice.holdBack(), voice.holdBack()];
  first();
  first();
  expect([room.muted, voice.heldBack]).toEqual([true, true]);
  second();
  expect([room.muted, voice.heldBack]).toEqual([false, false]);
  const third = voice.holdBack();
  voice.useTalkMode("push");
  third();
  expect(room.muted).toBe(true);
});

test("a hold that outlasts its room does not unmute", () => {
  const release = session!.voice.holdBack();
  session!.close();
  release();
  expect(room.muted).toBe(true);
});

test.each([
  ["before the server responds", false, () => {}, ["ben"]],
  ["before the connection is up", true, () => {}, ["ben"]],
  ["too early, and is released", false, () => key("keyup"), []],
])("a key that goes down %s", async (_, responded, meanwhile, audience) => {
  const { whispers: asides } = session!;
  const aside = new FakeAside(user("me"), ["u-ben"], [{ ...user("ben"), speaking: false }]);
  aside.connected = false;
  vi.spyOn(client.asides, "begin").mockResolvedValue(aside);
  const chosen = asides.toggle(user("ben"));
  if (responded) await chosen;
  key("keydown");
  await chosen;
  expect(asides.unheard).toBe(true);
  meanwhile();
  aside.connected = true;
  aside.say("u-ben", false);
  expect(names(asides.audience)).toEqual(audience);
  aside.silence(); // as a host's mute does
  expect(aside.speaking).toBe(false);
});
