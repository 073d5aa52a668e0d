import type { MicrophoneError } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Page } from "../src/state/app/page.svelte";
import { DeviceFollower } from "../src/state/room/device-follower.svelte";
import type { Session } from "../src/state/room/session.svelte";
import { Client, connectionTo, Room, sessionIn } from "./fakes";

const cues = vi.hoisted((): string[] => []);
vi.mock("../src/audio/cues", () => ({ playCue: (cue: string) => cues.push(cue) }));

class Track extends EventTarget {
  readyState = "live";
  readonly getSettings = () => ({ deviceId: this.label });
  readonly clone = () => new Track(this.label);

  constructor(readonly label: string) {
    super();
  }

  stop(): void {
    this.readyState = "ended";
  }

  end(): void {
    if (this.readyState === "ended") return;
    this.stop();
    this.dispatchEvent(new Event("ended"));
  }
}

/** Like the client's room, it mutes when its track ends. */
class WatchingRoom extends Room {
  readonly setMusic = () => Promise.resolve();
  readonly #lost = () => this.loseMicrophone();

  override setMicrophone(next: MediaStreamTrack | null): Promise<void> {
    this.microphone?.removeEventListener?.("ended", this.#lost);
    next?.addEventListener("ended", this.#lost);
    return super.setMicrophone(next);
  }
}

/** Each device is a microphone and a speaker. The first is the default. */
let plugged: string[];
let opened: Track[];
/** Runs inside `getUserMedia`. */
let whileOpening: () => unknown;
let page: Page;
let client: Client;
let room: Room;
let session: Session;
let follower: DeviceFollower;

const sent = () => (room.microphone?.readyState === "live" ? room.microphone.label : null);
const toasts = () => page.toasts.list.map(({ text }) => text);

async function refresh(): Promise<void> {
  await page.devices.refresh();
  follower.update();
  await vi.advanceTimersByTimeAsync(0);
}

async function plug(...devices: string[]): Promise<void> {
  plugged = devices;
  for (const track of opened) if (!devices.includes(track.label)) track.end();
  await refresh();
}

async function getUserMedia({ audio, video }: Record<string, { deviceId?: { exact: string } }>) {
  await whileOpening();
  const label = (audio ?? video)!.deviceId?.exact ?? plugged[0] ?? "";
  if (!plugged.includes(label)) throw new DOMException("", "NotFoundError");
  const tracks = [new Track(label)];
  opened.push(...tracks);
  return { getAudioTracks: () => tracks, getVideoTracks: () => tracks };
}

beforeEach(async () => {
  vi.useFakeTimers();
  [plugged, opened, whileOpening] = [["laptop", "headset"], [], () => {}];
  const enumerateDevices = () =>
    plugged.flatMap((label) => ["audioinput", "audiooutput"].map((kind) => ({ kind, label, deviceId: label })));
  vi.stubGlobal("matchMedia", () => ({ matches: false }));
  vi.stubGlobal("HTMLMediaElement", { prototype: { setSinkId: true } });
  vi.stubGlobal("navigator", { languages: ["en"], mediaDevices: { getUserMedia, enumerateDevices } });
  vi.stubGlobal("window", Object.assign(new EventTarget(), { isSecureContext: true }));
  vi.stubGlobal("document", Object.assign(new EventTarget(), { hidden: false, hasFocus: () => true }));
  [page, client, room] = [new Page(null), new Client(), new WatchingRoom()];
  page.preferences.speaker = "headset";
  await room.setMicrophone(await page.microphone.choose("headset"));
  session = sessionIn(page, room, connectionTo(client));
  follower = new DeviceFollower(page, () => session.voice);
  await refresh();
  cues.length = 0;
});
afterEach(() => session.close());

test.each([
  ["granted", "headset"],
  ["prompt", null],
])("a microphone that ends during sleep, with the permission %s, becomes %s", async (state, reopened) => {
  Object.assign(navigator, { permissions: { query: () => Promise.resolve({ state }) } });
  await follower.probe();
  vi.setSystemTime(Date.now() + 3_600_000);
  opened[0]!.end();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(sent()).toBe(reopened);
});

test.each([false, true])("the default replaces a headset until it returns, and muted stays %s", async (muted) => {
  if (muted) await session.voice.toggleMuted();
  const changes = vi.fn();
  room.on("muted", changes);
  await plug("laptop");
  expect([sent(), follower.speaker]).toEqual(["laptop", ""]);
  expect(toasts()).toEqual([
    "Speaker switched to System default.",
    `Microphone switched to laptop.${muted ? " You’re muted." : ""}`,
  ]);
  expect(cues.slice(-2)).toEqual(["microphoneLost", muted ? "mute" : "microphoneChanged"]);
  await vi.advanceTimersByTimeAsync(60_000);
  await plug("laptop", "headset");
  expect([sent(), follower.speaker, page.devices.offer]).toEqual(["headset", "headset", undefined]);
  expect(changes).not.toHaveBeenCalled();
});

test("a mute during the switch holds", async () => {
  whileOpening = () => room.muted || session.voice.toggleMuted();
  await plug("laptop");
  expect([sent(), room.muted]).toEqual(["laptop", true]);
});

test("the system's default microphone is followed there and back", async () => {
  await plug("headset", "laptop");
  await session.voice.useMicrophone("");
  await plug("laptop");
  expect(sent()).toBe("laptop");
  await plug("headset", "laptop");
  expect([sent(), room.muted]).toEqual(["headset", false]);
});

test("the list may change after the track has ended", async () => {
  opened[0]!.end();
  await refresh();
  await vi.advanceTimersByTimeAsync(500);
  await plug("laptop");
  expect([sent(), room.muted]).toEqual(["laptop", false]);
});

test("without any microphone the user is muted, and stays so when it returns", async () => {
  await plug("Monitor of laptop");
  await vi.advanceTimersByTimeAsync(2_000);
  expect([room.microphone, room.muted, page.microphone.error, cues]).toEqual([null, true, "none", ["microphoneLost"]]);
  await plug("headset");
  expect([sent(), room.muted, toasts().at(-1)]).toEqual([
    "headset",
    true,
    "Microphone switched to headset. You’re muted.",
  ]);
});

test("a microphone that the user stops in the browser is not reopened", async () => {
  opened[0]!.end();
  await refresh();
  await vi.advanceTimersByTimeAsync(2_000);
  await plug("laptop", "headset", "webcam");
  expect([opened.length, room.microphone, room.muted]).toEqual([1, null, true]);
});

test("a fallback that fails mutes, and names the cause", async () => {
  whileOpening = () => Promise.reject(new DOMException("", "NotReadableError"));
  const reported = vi.fn<(track: unknown, error?: MicrophoneError) => void>();
  room.on("microphone", reported);
  await plug("laptop");
  expect([reported.mock.lastCall?.[0], room.muted, page.microphone.error]).toEqual([null, true, "busy"]);
});

test("a switch does not mute where the browser ends the old track first", async () => {
  whileOpening = () => Promise.resolve().then(() => opened.at(-1)!.end());
  await session.voice.useMicrophone("laptop");
  expect([sent(), room.muted, cues, toasts()]).toEqual(["laptop", false, [], []]);
});

test("a camera is released before the next one opens, and its preview is never published", async () => {
  const first = await page.camera.choose("laptop");
  const states: unknown[] = [];
  whileOpening = () => states.push(first?.readyState);
  await page.camera.choose("headset");
  await page.camera.reopen();
  expect([states[0], page.camera.track?.label, room.camera]).toEqual(["ended", "headset", null]);
});

test("a new headset is offered once, until it is unplugged", async () => {
  await plug("laptop", "headset", "usb");
  expect([page.devices.offer, sent()]).toMatchObject([
    { microphone: { id: "usb" }, speaker: { id: "usb" } },
    "headset",
  ]);
  await plug("laptop", "headset");
  expect(page.devices.offer).toBeUndefined();
  await plug("laptop", "headset", "usb");
  expect(page.devices.offer).toBeUndefined();
});

test.each([
  ["", undefined],
  ["default", ""],
  ["laptop", "laptop"],
  ["headset", undefined],
  ["gone", undefined],
])("beside a headset, the ringer %j is %j", (chosen, device) => {
  page.preferences.ringer = chosen;
  expect(follower.ringer).toBe(device);
});

test("each change of the user's state has one sound, unless that is switched off", async () => {
  const { voice } = session;
  const steps = async () => {
    const mute = () => voice.toggleMuted();
    const deafen = () => voice.toggleDeafened();
    for (const step of [deafen, deafen, mute, () => voice.pushStart(), () => voice.pushEnd(), mute]) {
      void step();
      await vi.advanceTimersByTimeAsync(0);
    }
    return cues.splice(0);
  };
  expect(await steps()).toEqual(["deafen", "undeafen", "mute", "push", "release", "unmute"]);
  page.preferences.stateSounds = false;
  expect(await steps()).toEqual(["push", "release"]);
  page.preferences.talkSounds = false;
  expect(await steps()).toEqual([]);
});

test("a press that cannot open the microphone sounds once", async () => {
  session.voice.toggleDeafened();
  await vi.advanceTimersByTimeAsync(0);
  for (let renewals = 0; renewals < 5; renewals++) {
    client.ownState.receive("remote_refused", { action: "press" });
    await vi.advanceTimersByTimeAsync(500);
  }
  await vi.advanceTimersByTimeAsync(2_000);
  session.voice.pushStart();
  expect(cues).toEqual(["deafen", "refused", "refused"]);
});

test("being removed from the room has a sound", () => {
  room.emit("left", "removed", undefined);
  expect(cues).toEqual(["disconnected"]);
});

test("a change of processing releases the device before it is opened again", async () => {
  const live: string[] = [];
  whileOpening = () => live.push(opened[0]!.readyState);
  page.preferences.noise = "off";
  await session.voice.useMicrophone("headset");
  expect([live, sent(), room.muted]).toEqual([["ended"], "headset", false]);
});

test("a replacement that stays pending mutes, and is used when it arrives", async () => {
  let allow = () => {};
  whileOpening = () => new Promise<void>((resolve) => (allow = resolve));
  await plug("laptop");
  await vi.advanceTimersByTimeAsync(4_000);
  expect([room.microphone, room.muted]).toEqual([null, true]);
  whileOpening = () => {};
  allow();
  await vi.advanceTimersByTimeAsync(0);
  expect([sent(), room.muted]).toEqual(["laptop", true]);
});

test("a held remote key sounds when its room ends", () => {
  session.voice.useTalkMode("push");
  session.voice.pushRemotely(true);
  session.close();
  expect(cues).toEqual(["refused"]);
});

test("an outage sounds once, and its end when both connections are back", async () => {
  const signaling = (state: "connected" | "reconnecting") => client.emit("state", state, {});
  signaling("reconnecting");
  await vi.advanceTimersByTimeAsync(500);
  signaling("connected");
  await vi.advanceTimersByTimeAsync(5_000);
  expect(cues).toEqual([]);
  signaling("reconnecting");
  for (const state of ["disconnected", "failed", "connecting"] as const) {
    room.emit("media", state, undefined);
    await vi.advanceTimersByTimeAsync(5_000);
  }
  signaling("connected");
  expect(cues).toEqual(["disconnected"]);
  room.emit("media", "connected", undefined);
  expect(cues).toEqual(["disconnected", "reconnected"]);
});
