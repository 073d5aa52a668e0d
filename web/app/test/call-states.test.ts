import { HubbubError, type Call, type CallState } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Calls } from "../src/state/room/calls.svelte";
import { Navigation } from "../src/state/room/navigation.svelte";
import type { Page } from "../src/state/app/page.svelte";
import { suspendedCall } from "../src/state/app/suspended";
import { guardPage, openSettings, pages, requestClosePage } from "../src/state/app/global-dialogs.svelte";
import { TabMemory } from "../src/state/app/tab-memory";
import { Client, connectionTo, fakePage, Room, sessionIn, track } from "./fakes";

const ann = { id: "u-me", name: "me" };
const bob = { id: "u-bob", name: "Bob" };
const incoming: Call = {
  id: "c1",
  from: bob,
  to: ann,
  media: "audio",
  room: "call:c1",
  state: "ringing",
  expiresAt: 1,
};
const outgoing: Call = { ...incoming, id: "c2", from: ann, to: bob };

let client: Client;
let page: Page;
let navigation: Navigation;
let calls: Calls;

beforeEach(() => {
  vi.useFakeTimers();
  page = fakePage();
  client = new Client();
  client.call.mockResolvedValue(outgoing);
  navigation = new Navigation(page.dialog);
  calls = new Calls(page, connectionTo(client), navigation);
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const becomes = (call: Call, state: CallState) => client.emit("call", { ...call, state });

/** Placed, and known to the server. */
async function place(): Promise<void> {
  await calls.place(bob);
  client.emit("call", outgoing);
}

test.each([
  ["declined", "declined"],
  ["missed", "unanswered"],
] as const)("an outgoing call that is %s ends and briefly shows its outcome", async (state, kind) => {
  await place();
  expect(calls.outgoing?.call).toEqual(outgoing);
  becomes(outgoing, state);
  expect([calls.outgoing, calls.outcomes.shown?.kind]).toEqual([null, kind]);
  vi.advanceTimersByTime(9_000);
  expect(calls.outcomes.shown).toBeNull();
});

test.each(["busy", "offline", "forbidden"] as const)("a call that is refused says why: %s", async (reason) => {
  client.call.mockRejectedValue(new HubbubError(486, reason, "no"));
  await calls.place(bob);
  expect([calls.outgoing, calls.outcomes.shown?.kind, calls.busy]).toEqual([null, reason, false]);
});

test("a call that is refused because the user is in one elsewhere says so", async () => {
  Object.assign(client, { calls: [{ ...outgoing, state: "accepted" }] });
  client.call.mockRejectedValue(new HubbubError(486, "busy", "no"));
  await calls.place(bob);
  expect([calls.outgoing, calls.outcomes.shown?.kind]).toEqual([null, "inCall"]);
});

test("a call cancelled before the response is hung up afterwards", async () => {
  let begun: (call: Call) => void = () => {};
  client.call.mockReturnValue(new Promise((resolve) => (begun = resolve)));
  const placed = calls.place(bob);
  await vi.advanceTimersByTimeAsync(0);
  calls.cancel();
  begun(outgoing);
  await placed;
  expect(client.hangup).toHaveBeenCalledWith("c2");
});

test.each([
  ["accepted", "elsewhere"],
  ["declined", undefined],
  ["cancelled", "missed"],
  ["missed", "missed"],
] as const)("an incoming call that is %s elsewhere stops ringing", (state, kind) => {
  client.emit("call", incoming);
  client.emit("call", incoming);
  expect(calls.incoming).toEqual([incoming]);
  becomes(incoming, state);
  expect([calls.incoming, calls.outcomes.shown?.kind]).toEqual([[], kind]);
  expect(client.join).not.toHaveBeenCalled();
});

test("accepting a call leaves the room and offers to return", async () => {
  const session = sessionIn(page, new Room(), connectionTo(client));
  navigation.go({ kind: "room", session });
  client.answer.mockResolvedValue({ ...incoming, state: "accepted" });
  client.emit("call", incoming);
  await calls.accept(incoming);
  expect(client.join.mock.lastCall?.[0]).toBe("call:c1");
  expect(client.join.mock.lastCall?.[1]).toMatchObject({
    muted: false,
    video: 2,
    encryption: "ask",
    encryptionMemory: { offered: false, encrypted: false, consented: false },
    refuseUnencrypted: false,
  });
  const room = await client.join.mock.results[0]!.value;
  expect([calls.incoming, calls.current?.person]).toEqual([[], bob]);
  vi.advanceTimersByTime(65_000);
  calls.hangUp();
  expect(client.hangup).toHaveBeenCalledWith("c1");
  expect([room.leave.mock.calls.length, navigation.place.kind]).toEqual([1, "lobby"]);
  expect(calls.outcomes.shown).toMatchObject({ kind: "ended", person: bob, duration: 65_000, back: "tea" });
});

type Control = "mute" | "deafen";
test.each<[Control[], Control[], { muted: boolean; deafened: boolean }]>([
  [["mute"], [], { muted: false, deafened: false }],
  [[], ["mute"], { muted: true, deafened: false }],
  [[], ["mute", "mute"], { muted: false, deafened: false }],
  [["mute"], ["mute", "mute"], { muted: true, deafened: false }],
  [[], ["deafen"], { muted: true, deafened: true }],
  [["mute"], ["deafen"], { muted: true, deafened: true }],
])("after %j in a room and %j while it rings, a call starts as %j", async (before, during, { muted, deafened }) => {
  const session = sessionIn(page, new Room(), connectionTo(client));
  navigation.go({ kind: "room", session });
  for (const control of before) session.voice.toggle(control);
  await place();
  for (const control of during) session.voice.toggle(control);
  becomes(outgoing, "accepted");
  await vi.advanceTimersByTimeAsync(0);
  expect(client.join.mock.lastCall).toMatchObject([outgoing.room, { muted }]);
  expect(navigation.session?.voice.deafened).toBe(deafened);
});

test("a call keeps the room's deafen for the way back, and a reload does not leave push-to-talk open", async () => {
  const enter = () => sessionIn(page, new Room(), connectionTo(client));
  navigation.go({ kind: "room", session: enter() });
  navigation.session!.voice.toggleDeafened();
  client.answer.mockResolvedValue({ ...incoming, state: "accepted" });
  await calls.accept(incoming);
  const { voice } = navigation.session!;
  await voice.toggleMuted();
  voice.pushStart();
  const keep = vi.spyOn(suspendedCall, "save");
  calls.suspend();
  expect([voice.deafened, voice.muted, keep.mock.lastCall?.[0].muted]).toEqual([false, false, true]);
  calls.hangUp();
  expect(enter().voice.deafened).toBe(true);
});

test("a reload during a call keeps the key of the room to return to, and no other", async () => {
  const session = sessionIn(page, new Room(), connectionTo(client));
  navigation.go({ kind: "room", session });
  const { room } = navigation;
  for (const name of [room, "other"]) page.keys.set(name, `key of ${name}`);
  client.answer.mockResolvedValue({ ...incoming, state: "accepted" });
  await calls.accept(incoming);
  calls.suspend();
  let saved = "";
  const storage = { setItem: (_: string, value: string) => (saved = value), getItem: () => saved, removeItem() {} };
  page.memory.save(storage as unknown as Storage);
  const next = new TabMemory();
  next.load(storage as unknown as Storage);
  expect([next.keys.of(room), next.keys.of("other")]).toEqual([`key of ${room}`, undefined]);
});

test("a call asks an open page once to close, so that it can keep unsaved changes", async () => {
  const ask = vi.fn();
  const release = guardPage(ask);
  openSettings();
  client.answer.mockResolvedValue({ ...incoming, state: "accepted" });
  await calls.accept(incoming);
  expect([ask.mock.calls.length, pages.open]).toEqual([1, { kind: "user" }]);
  release();
  requestClosePage();
  expect(pages.open).toBeNull();
});

test("a user who is deafened in a call is so after a reload", async () => {
  client.answer.mockResolvedValue({ ...incoming, state: "accepted" });
  await calls.accept(incoming);
  navigation.session!.voice.toggleDeafened();
  const save = vi.spyOn(suspendedCall, "save");
  calls.suspend();
  vi.spyOn(suspendedCall, "take").mockReturnValueOnce(save.mock.lastCall?.[0]);
  vi.spyOn(page.microphone, "allowed").mockResolvedValue(true);
  client.calls = [{ ...incoming, state: "accepted" }];
  const before = navigation.session;
  await calls.restore();
  expect(navigation.session).not.toBe(before);
  expect(navigation.session?.voice.deafened).toBe(true);
  expect(client.join.mock.lastCall?.[1]).toMatchObject({ muted: true });
});

test.each([
  ["this release", { offered: true, encrypted: true, consented: true }, true],
  ["an earlier release", undefined, false],
])("a call that %s suspended resumes as one that has been encrypted", async (_, encryption, consented) => {
  const saved = { at: 0, name: "me", resume: "r", call: "c1", since: 0, back: "", muted: false, camera: false };
  vi.spyOn(suspendedCall, "take").mockReturnValueOnce({ ...saved, ...(encryption && { encryption }) });
  client.calls = [{ ...incoming, state: "accepted" }];
  page.preferences.refuseUnencrypted.value = true;
  await calls.restore();
  const encryptionMemory = { offered: true, encrypted: true, consented };
  expect(client.join).toHaveBeenCalledWith(
    "call:c1",
    expect.objectContaining({ encryption: "ask", encryptionMemory, refuseUnencrypted: true }),
  );
  const keep = vi.spyOn(suspendedCall, "save");
  calls.suspend();
  expect(keep.mock.lastCall?.[0].encryption).toEqual(encryptionMemory);
});

test("a call answered on another device is not joined", async () => {
  client.answer.mockRejectedValue(new HubbubError(409, "conflict", "answered"));
  client.calls = [{ ...incoming, state: "accepted" }];
  client.emit("call", incoming);
  await calls.accept(incoming);
  expect([calls.incoming, calls.current, calls.busy, calls.outcomes.shown?.kind]).toEqual([
    [],
    null,
    false,
    "elsewhere",
  ]);
  expect(client.join).not.toHaveBeenCalled();
});

test.each([true, false])("a video call accepted with camera %s starts that way", async (withCamera) => {
  const call = { ...incoming, media: "video" as const };
  client.answer.mockResolvedValue({ ...call, state: "accepted" });
  client.emit("call", call);
  await calls.accept(call, withCamera);
  await vi.advanceTimersByTimeAsync(0);
  expect([calls.current?.media, navigation.session?.video.camera]).toEqual(["video", withCamera ? track : null]);
  expect(page.camera.track).toBe(withCamera ? track : null);
});

test("accepting with video does not wait for a camera that is slow to open", async () => {
  vi.mocked(page.camera.open).mockReturnValue(new Promise(() => {}));
  client.answer.mockResolvedValue({ ...incoming, media: "video", state: "accepted" });
  client.emit("call", { ...incoming, media: "video" });
  await calls.accept(incoming, true);
  expect([calls.current?.id, navigation.session?.video.cameraOpening]).toEqual(["c1", true]);
});

test.each([true, false])("an outgoing video call keeps the preview's camera state: %s", async (on) => {
  const call = { ...outgoing, media: "video" as const };
  client.call.mockResolvedValue(call);
  await calls.place(bob, "video");
  expect(client.call).toHaveBeenCalledWith("u-bob", "video");
  client.emit("call", call);
  if (!on) page.camera.close();
  becomes(call, "accepted");
  await vi.advanceTimersByTimeAsync(0);
  expect(navigation.session?.video.camera).toBe(on ? track : null);
});

test("an audio call opens no camera", async () => {
  await place();
  expect(page.camera.open).not.toHaveBeenCalled();
});

test("an outgoing call is joined only on the device that placed it", async () => {
  becomes(outgoing, "accepted"); // placed on another device
  expect(calls.current).toBeNull();
  await place();
  becomes(outgoing, "accepted");
  await vi.advanceTimersByTimeAsync(0);
  expect([calls.current?.id, calls.outgoing]).toEqual(["c2", null]);
  becomes(outgoing, "ended");
  expect([calls.current, calls.outcomes.shown?.kind]).toEqual([null, "ended"]);
});

test.each(["before", "after"])(
  "a call that crosses ours and arrives %s the refusal rings without an error",
  async (order) => {
    client.call.mockImplementation(async () => {
      if (order === "before") client.emit("call", incoming);
      else setTimeout(() => client.emit("call", incoming), 100);
      throw new HubbubError(409, "conflict", "there is a call between the two of you already");
    });
    void calls.place(bob);
    await vi.advanceTimersByTimeAsync(3_000);
    expect([calls.incoming, calls.outgoing, calls.outcomes.shown]).toEqual([[incoming], null, null]);
  },
);

test("a conflict without a crossing call is reported", async () => {
  client.call.mockRejectedValue(new HubbubError(409, "conflict", "in a call already"));
  void calls.place(bob);
  await vi.advanceTimersByTimeAsync(3_000);
  expect([calls.outgoing, calls.outcomes.shown?.kind]).toEqual([null, "failed"]);
});

async function takeCallAndHangUp(): Promise<void> {
  client.answer.mockResolvedValue({ ...incoming, state: "accepted" });
  client.emit("call", incoming);
  await calls.accept(incoming);
  calls.hangUp();
}

test.each<[string, () => Promise<unknown>]>([
  [
    "placed and hung up",
    async () => {
      await place();
      becomes(outgoing, "accepted");
      await vi.advanceTimersByTimeAsync(0);
      calls.hangUp();
    },
  ],
  ["placed and cancelled", () => place().then(() => calls.cancel())],
  ["placed and declined", () => place().then(() => becomes(outgoing, "declined"))],
  ["taken", takeCallAndHangUp],
  ["missed", async () => [becomes(incoming, "ringing"), becomes(incoming, "missed")]],
])("the way back to the room survives another call that is %s", async (_, anotherCall) => {
  navigation.go({
    kind: "room",
    session: sessionIn(page, new Room(), connectionTo(client)),
  });
  await takeCallAndHangUp();
  await anotherCall();
  expect(calls.outcomes.shown?.back).toBe("tea");
  calls.outcomes.dismiss();
  await anotherCall();
  expect(calls.outcomes.shown?.back ?? "").toBe("");
});
