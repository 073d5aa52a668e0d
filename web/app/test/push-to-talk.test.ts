import type { ConnectionQuality } from "@hubbub/client";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Page } from "../src/state/app/page.svelte";
import type { Session } from "../src/state/room/session.svelte";
import { followTalkButton, talkButtonOf } from "../src/ui/talk-button";
import { fakePage, Room, sessionIn } from "./fakes";

let page: Page;
let room: Room;
let session: Session;

beforeEach(() => {
  vi.useFakeTimers();
  page = fakePage();
  room = new Room();
  session = sessionIn(page, room);
  session.voice.useTalkMode("push");
});

afterEach(() => {
  session.close();
  vi.useRealTimers();
});

function tap(delay = 2000): void {
  page.preferences.releaseDelay = delay;
  session.voice.pushStart();
  session.voice.pushRelease();
}

test("the microphone closes after the release delay, 20 ms by default", () => {
  tap(page.preferences.releaseDelay);
  vi.advanceTimersByTime(19);
  expect([room.muted, session.voice.talks]).toEqual([false, false]);
  vi.advanceTimersByTime(1);
  expect(room.muted).toBe(true);
});

test("a press during the delay goes on talking", () => {
  tap();
  session.voice.pushStart();
  vi.advanceTimersByTime(5000);
  expect(room.muted).toBe(false);
});

test("a remote key has the release delay too", () => {
  page.preferences.releaseDelay = 200;
  for (const held of [true, false, true]) session.voice.pushRemotely(held);
  vi.advanceTimersByTime(5000);
  session.voice.pushRemotely(false);
  vi.advanceTimersByTime(199);
  expect(room.muted).toBe(false);
  vi.advanceTimersByTime(1);
  expect(room.muted).toBe(true);
});

test("a remote mute blocks every talk key until it is lifted, however often it is repeated", () => {
  page.preferences.talkMode = "push";
  const { voice } = session;
  voice.pushRemotely(true);
  voice.toggle("mute", true);
  voice.toggle("mute", true);
  expect(room.muted).toBe(true);
  voice.pushStart();
  voice.pushRemotely(true);
  expect([room.muted, voice.talkKeyMuted]).toEqual([true, true]);
  voice.toggle("mute", false);
  voice.toggle("mute", false);
  expect([room.muted, voice.talkKeyMuted]).toEqual([true, false]);
  voice.pushStart();
  expect(room.muted).toBe(false);
});

test("a repeated remote deafen does not undeafen", () => {
  session.voice.toggle("deafen", true);
  session.voice.toggle("deafen", true);
  expect(session.voice.deafened).toBe(true);
});

test("a remote press warns when the microphone is open anyway", async () => {
  page.preferences.talkMode = "open";
  await room.setMuted(false);
  session.voice.pushRemotely(true);
  expect(page.toasts.list.map(({ text }) => text)).toEqual([expect.stringContaining("open without the talk key")]);
});

test("only a remote press rewinds the microphone, by the shortest recent round trip", () => {
  const rewind = vi.spyOn(page.microphone, "rewind");
  for (const roundTrip of [40, 120, 100, 900, undefined, 110, 130])
    room.emit("quality", { score: "good", roundTrip } as ConnectionQuality);
  session.voice.pushRemotely(true);
  expect(rewind.mock.calls).toEqual([[100]]);
  session.voice.pushEnd();
  session.voice.pushStart();
  expect(rewind.mock.calls).toEqual([[100], [0]]);
});

test("a delay that a host's mute overtook does not cut the next press short", async () => {
  tap();
  await room.setMuted(true);
  session.voice.pushStart();
  vi.advanceTimersByTime(5000);
  expect(room.muted).toBe(false);
});

test.each<[string, () => unknown]>([
  ["muting", () => session.voice.toggleMuted()],
  ["deafening", () => session.voice.toggleDeafened()],
  ["a lost release", () => session.voice.pushEnd()],
  ["a whisper", () => session.whispers.press({})],
  ["a voice message", () => session.voice.holdBack()],
  ["leaving", () => session.close()],
])("%s cuts the delay short", (_, act) => {
  tap();
  act();
  expect(room.muted).toBe(true);
});

test("the delay does not let the room hear the end of a whisper", () => {
  const holder = {};
  session.whispers.press(holder);
  tap();
  session.whispers.release(holder);
  expect(room.muted).toBe(true);
});

describe("on a mouse button", () => {
  let calls: string[];
  let stop: () => void;
  function send(type: string, more: object = {}): boolean {
    const event = Object.assign(new Event(type, { cancelable: true }), { pointerType: "mouse", ...more });
    return window.dispatchEvent(event);
  }
  beforeEach(() => {
    calls = [];
    const note = (name: string) => () => void calls.push(name);
    stop = followTalkButton(3, { press: note("press"), release: note("release"), lost: note("lost") });
  });

  test("only the middle, back and forward buttons qualify", () => {
    const codes = ["Mouse0", "Mouse1", "Mouse2", "Mouse3", "Mouse4", "Digit3"];
    expect(codes.map(talkButtonOf)).toEqual([undefined, 1, undefined, 3, 4, undefined]);
  });

  test("presses count alone and beside another button, but not if they began elsewhere", () => {
    send("pointermove", { button: -1, buttons: 8 });
    expect(calls).toEqual([]);
    send("pointerdown", { button: 3, buttons: 8 });
    send("pointermove", { button: 0, buttons: 9 });
    send("pointermove", { button: 3, buttons: 1 });
    send("pointermove", { button: 3, buttons: 9 });
    expect(calls).toEqual(["press", "release", "press"]);
  });

  test.each<[string, () => unknown]>([
    ["blur", () => send("blur")],
    ["leaving the page", () => send("pointerout", { relatedTarget: null })],
    ["a drag", () => send("pointercancel")],
    ["a context menu", () => send("contextmenu")],
    ["a missed release", () => send("pointermove", { button: -1, buttons: 0 })],
    ["another view", () => stop()],
  ])("it fails closed on %s", (_, act) => {
    send("pointerdown", { button: 3, buttons: 8 });
    act();
    send("pointermove", { button: -1, buttons: 8 });
    expect(calls).toEqual(["press", "lost"]);
  });

  test("the browser's action is canceled for that button alone", () => {
    for (const type of ["mousedown", "pointerup", "mouseup", "auxclick"])
      expect([send(type, { button: 3, buttons: 0 }), send(type, { button: 4, buttons: 0 })]).toEqual([false, true]);
  });
});
