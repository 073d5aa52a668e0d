import type { Role } from "@hubbub/client";
import { beforeEach, describe, expect, test, vi } from "vitest";
import type { Page } from "../src/state/app/page.svelte";
import type { Session } from "../src/state/room/session.svelte";
import { fakePage, person, Room, sessionIn, track } from "./fakes";

let page: Page;
let room: Room;
let session: Session;

const enter = (inRoom: Room) => sessionIn(page, inRoom);
const toasts = () => vi.mocked(page.toasts.show).mock.calls;

beforeEach(() => {
  page = fakePage();
  session = enter((room = new Room()));
});

test("choosing push to talk mutes at once, and says which key to hold", async () => {
  session.voice.useTalkMode("push");
  expect([room.muted, session.voice.muted, session.voice.hint]).toEqual([true, true, "Hold Space to talk"]);
  await session.voice.toggleMuted(); // nothing opens the microphone for good now
  expect([room.muted, toasts()]).toEqual([true, [["Hold Space to talk"]]]);
  session.voice.pushStart();
  expect(room.muted).toBe(false);
  session.voice.pushEnd();
  expect(room.muted).toBe(true);
  session.voice.useTalkMode("open");
  expect(room.muted).toBe(true); // and nothing but the person opens it again
});

test("a key can also begin and end talking", async () => {
  page.preferences.talkKey = { code: "KeyB", name: "B" };
  session.voice.useTalkMode("toggle");
  expect([room.muted, session.voice.hint]).toEqual([true, "Press B to talk"]);
  await session.voice.toggleMuted();
  expect(room.muted).toBe(false);
  page.preferences.talkKey = { code: "Space", name: "" };
});

test.each([true, false])("deafening mutes, and undeafening restores: muted %s", async (muted) => {
  await room.setMuted(muted);
  session.voice.toggleDeafened();
  expect([room.deafened, room.muted]).toEqual([true, true]);
  session.voice.pushStart();
  expect(room.muted).toBe(true);
  session.voice.toggleDeafened();
  expect([room.deafened, room.muted]).toEqual([false, muted]);
});

test("deafening lasts from room to room, with the microphone state that undeafening restores", () => {
  session.voice.toggleDeafened();
  for (const name of ["den", "porch"]) {
    session.close();
    session = enter((room = Object.assign(new Room(), { name, muted: true })));
    expect([room.deafened, room.muted]).toEqual([true, true]);
  }
  session.voice.toggleDeafened();
  expect(room.muted).toBe(false);
  expect(enter(new Room()).voice.deafened).toBe(false);
});

test("muting a person for oneself restores their volume afterwards, and leaves their screen's alone", () => {
  const { volumes } = session;
  volumes.setVolume("ben", 1.5);
  volumes.toggleMuted("ben");
  expect([volumes.volumeOf("ben"), volumes.screenVolumeOf("ben")]).toEqual([0, 1]);
  volumes.toggleMuted("ben");
  expect(room.setVolume).toHaveBeenLastCalledWith("ben", 1.5);
});

test("unmuting also undeafens", async () => {
  await room.setMuted(true);
  session.voice.toggleDeafened();
  await session.voice.toggleMuted();
  expect([room.deafened, room.muted]).toEqual([false, false]);
});

test("a lost microphone mutes without blaming a host or opening another device", () => {
  room.loseMicrophone();
  expect([session.voice.hasMicrophone, session.voice.muted, vi.mocked(page.microphone.open).mock.calls]).toEqual([
    false,
    true,
    [],
  ]);
  expect(toasts()).toEqual([["Your microphone was disconnected, so you’re muted."]]);
});

test("a suspended session resumes on another page", async () => {
  session.chat.draft = "half a sen";
  session.chat.receive({ id: "w1", from: { id: "u-ben", name: "ben" }, to: "u-me", text: "psst", time: 1 });
  session.voice.toggleDeafened();
  const stay = JSON.parse(JSON.stringify(session.suspend()));
  expect(stay).toMatchObject({
    room: "tea",
    name: "me",
    resume: "resume-1",
    microphone: true,
    talks: true,
    deafened: true,
  });

  const next = new Room();
  next.muted = true;
  const again = enter(next);
  again.restore(stay);
  expect([next.deafened, again.chat.draft]).toEqual([true, "half a sen"]);
  expect(again.chat.entries.map(({ text }) => text)).toEqual(["psst"]);
  again.chat.receive({ id: "w1", from: { id: "u-ben", name: "ben" }, to: "u-me", text: "psst", time: 1 });
  expect(again.chat.entries).toHaveLength(1);
  again.voice.toggleDeafened();
  expect([next.deafened, next.muted]).toEqual([false, false]);
});

test("a media problem persists across retries until media connects", () => {
  const told = (["failed", "connecting", "failed", "connecting", "connected"] as const).map((state) => {
    room.emit("media", state, state === "failed" ? "blocked" : undefined);
    return session.transport.mediaProblem;
  });
  expect(told).toEqual(["blocked", "blocked", "blocked", "blocked", undefined]);
});

describe("a muted user rejoins muted", () => {
  const joins = () => page.preferences.joinsTalking;

  test("after a self-mute, host mute or lost microphone, but not push-to-talk", async () => {
    await session.voice.toggleMuted();
    expect(joins()).toBe(false);
    session.voice.pushStart();
    expect([room.muted, joins()]).toEqual([false, false]);
    session.voice.pushEnd();
    await session.voice.toggleMuted();
    expect(joins()).toBe(true);
    await room.setMuted(true);
    expect(joins()).toBe(false);
    await session.voice.toggleMuted();
    room.loseMicrophone();
    expect(joins()).toBe(false);
  });

  test("a voice message changes nothing, and a call has a mute of its own", async () => {
    const hear = session.voice.holdBack();
    expect([room.muted, joins()]).toEqual([true, true]);
    hear();
    const inCall = sessionIn(page, Object.assign(new Room(), { name: "call:c1" }));
    await inCall.voice.toggleMuted();
    expect([inCall.voice.muted, joins()]).toEqual([true, true]);
  });

  test("push to talk always joins muted", () => {
    page.preferences.talkMode = "push";
    expect([page.preferences.joinAs, joins()]).toEqual(["talk", false]);
  });
});

describe("a listener", () => {
  const camera = { ...track } as MediaStreamTrack;

  /** As the server tells it; or as it is found after a lost line, where nobody tells of the change itself. */
  function make(role: Role) {
    room.self = { ...room.self, role };
    room.participants = new Map([...room.participants, ["me", room.self]]);
    room.emit("participants");
  }

  test("is muted with video off, and stays so after promotion until they unmute", async () => {
    await room.setCamera(camera);
    room.emit("screen", (room.screen = {} as MediaStream));
    make("listener");
    await vi.waitFor(() => expect(room.stopScreen).toHaveBeenCalled());
    expect([room.muted, room.camera, session.speakingPermission.maySpeakNow]).toEqual([true, null, false]);
    expect(toasts()).toEqual([["You’re now a listener. A host can invite you to speak."]]);

    room.emit("screen", (room.screen = null));
    await session.voice.toggleMuted();
    session.voice.pushStart();
    await session.video.toggleCamera();
    await session.video.toggleScreen();
    expect([room.muted, room.camera, room.shareScreen.mock.calls]).toEqual([true, null, []]);
    expect(toasts().slice(1)).toEqual([
      ["You’re a listener. Raise your hand to speak."],
      ["Listeners can’t turn on their camera. Raise your hand to speak."],
      ["Listeners can’t share their screen. Raise your hand to speak."],
    ]);

    make("speaker");
    expect([room.muted, room.camera, session.speakingPermission.maySpeakNow, page.preferences.joinsTalking]).toEqual([
      true,
      null,
      true,
      false,
    ]);
    expect(page.toasts.list, "what holds for listeners").toEqual([]);
    await session.voice.toggleMuted();
    expect(room.muted).toBe(false);
  });

  test("a user who joins unmuted is notified that only hosts may speak", () => {
    const strict = new Room();
    strict.self = { ...strict.self, role: "listener" };
    strict.participants = new Map([["me", strict.self]]);
    enter(strict);
    expect([strict.muted, toasts()]).toEqual([true, [["You’re a listener. Raise your hand to speak."]]]);
    // Once the room's rules are others, they come in as they wanted to.
    expect(page.preferences.joinsTalking).toBe(true);
  });

  test("who was deafened stays muted after undeafening", () => {
    session.voice.toggleDeafened();
    make("listener");
    make("speaker");
    session.voice.toggleDeafened();
    expect([room.deafened, room.muted]).toEqual([false, true]);
  });
});

test("a user's volume applies in every room", () => {
  session.volumes.setVolume("ben", 1.5);
  expect([room.setVolume.mock.calls, session.volumes.volumeOf("ben")]).toEqual([[["ben", 1.5]], 1.5]);
  const next = new Room();
  next.participants = new Map([
    ["me", next.self],
    ["ben-again", { ...person("ben-again"), user: "u-ben" }],
  ]);
  const later = enter(next);
  expect([next.setVolume.mock.calls, later.volumes.volumeOf("ben-again"), later.volumes.volumeOf("me")]).toEqual([
    [["ben-again", 1.5]],
    1.5,
    1,
  ]);
  for (let i = 0; i < 300; i++) page.preferences.setVolume(`u-${i}`, 0.5);
  expect([page.preferences.volumes.length, page.preferences.volumeOf("u-299")]).toEqual([200, 0.5]);
});

test.each([
  { ended: "by a host", createdAt: 1, interrupted: false },
  { ended: "by a server restart", createdAt: 2, interrupted: true },
])("a recording that is ended $ended leaves a notice: $interrupted", ({ createdAt, interrupted }) => {
  const running = { id: "r1", by: { id: "ben", name: "Ben" }, since: 0 };
  Object.assign(room, { createdAt: 1 }).emit("recording", running);
  Object.assign(room, { createdAt }).emit("recording", undefined);
  expect(session.capture.recordingInterrupted).toBe(interrupted);
  room.emit("recording", { ...running, id: "r2" });
  expect(session.capture.recordingInterrupted).toBe(false);
});
