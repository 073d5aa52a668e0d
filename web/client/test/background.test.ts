import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Emitter } from "../src/core/emitter.js";
import { BackgroundAudio } from "../src/media/background-audio.js";
import { Background } from "../src/media/background.js";
import { showOnLockScreen } from "../src/voice/lock-screen.js";
import type { SeatRoom } from "../src/voice/types.js";

const graph = { open: 0, keepsAlive: false, isSilent: false, alerts: 0 };

class CountedContext {
  readonly state = "running";

  constructor() {
    graph.open++;
  }

  close(): Promise<void> {
    graph.open--;
    return Promise.resolve();
  }
}

const DEVICES = {
  android: { userAgent: "Mozilla/5.0 (Linux; Android 10; K)" },
  iPhone: { userAgent: "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X)", maxTouchPoints: 5 },
  computer: { userAgent: "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7)", maxTouchPoints: 0 },
};

function show(visibilityState: "visible" | "hidden"): void {
  Object.assign(document, { visibilityState }).dispatchEvent(new Event("visibilitychange"));
}

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("AudioContext", CountedContext);
  vi.spyOn(BackgroundAudio.prototype, "preventFreezing").mockImplementation(() => void (graph.keepsAlive = true));
  vi.spyOn(BackgroundAudio.prototype, "isDigitalSilence").mockImplementation(() => graph.isSilent);
  vi.spyOn(BackgroundAudio.prototype, "playAlert").mockImplementation(() => void graph.alerts++);
  vi.stubGlobal("document", Object.assign(new EventTarget(), { visibilityState: "visible" }));
  Object.assign(graph, { open: 0, keepsAlive: false, isSilent: false, alerts: 0 });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe("a hidden page", () => {
  function hide(on: keyof typeof DEVICES) {
    vi.stubGlobal("navigator", DEVICES[on]);
    const user = { muted: false, track: { enabled: true, muted: false } };
    const handlers = { changed: vi.fn(), resumePlayback: vi.fn(), returned: vi.fn() };
    const device = () => user.track as MediaStreamTrack;
    const background = new Background({ ...handlers, device, isMuted: () => user.muted });
    show("hidden");
    return { background, user, ...handlers };
  }

  test.each([
    ["android", 1, true],
    ["iPhone", 1, false],
    ["computer", 0, false],
  ] as const)("on %s opens %i audio graphs, and plays a tone: %s", (on, open, keepsAlive) => {
    const { background } = hide(on);
    expect(graph).toMatchObject({ open, keepsAlive });
    background.close();
    expect([graph.open, vi.getTimerCount()]).toEqual([0, 0]);
  });

  test.each([
    ["android", "zeros", true],
    ["iPhone", "a muted track", true],
    ["iPhone", "zeros", false], // its voice processing has a noise gate
    ["computer", "zeros", false],
    ["computer", "a muted track", false],
  ] as const)("on %s takes %s for the system's mute: %s", (on, sign, isNoticed) => {
    const { background, user, returned } = hide(on);
    if (sign === "zeros") graph.isSilent = true;
    else user.track.muted = true;
    vi.advanceTimersByTime(1_500);
    expect(background.systemMuted).toBe(isNoticed);
    vi.advanceTimersByTime(60_000);
    expect(graph.alerts).toBe(Number(isNoticed));
    show("visible");
    expect(background.systemMuted).toBe(false);
    expect(returned.mock.calls).toEqual(isNoticed ? [[{ microphone: true, playback: false }]] : []);
  });

  test("does not alert a muted user, until they unmute", () => {
    const { user } = hide("android");
    [user.muted, graph.isSilent] = [true, true];
    vi.advanceTimersByTime(60_000);
    expect(graph.alerts).toBe(0);
    user.muted = false;
    vi.advanceTimersByTime(500);
    expect(graph.alerts).toBe(1);
  });

  test("resumes playback as soon as it is unfrozen, and says so when it is seen", () => {
    const { background, resumePlayback, returned } = hide("computer");
    document.dispatchEvent(new Event("freeze"));
    expect(background.systemMuted, "the room is notified").toBe(true);
    document.dispatchEvent(new Event("resume"));
    expect(background.systemMuted).toBe(false);
    expect([resumePlayback.mock.calls.length, returned.mock.calls.length]).toEqual([1, 0]);
    show("visible");
    expect(returned.mock.calls).toEqual([[{ microphone: false, playback: true }]]);
  });
});

describe("the lock screen", () => {
  function lock(metadata: object | null = null) {
    const handlers = new Map<string, (() => void) | null>();
    const mediaSession = { metadata, playbackState: "none", setActionHandler: handlers.set.bind(handlers) };
    vi.stubGlobal("navigator", { ...DEVICES.iPhone, mediaSession });
    vi.stubGlobal("MediaMetadata", Object);
    const room = Object.assign(new Emitter<{ muted: () => void }>(), { muted: false, publishing: { deafened: false } });
    const hangUp = vi.fn();
    const setMuted = (muted: boolean) => {
      room.muted = muted;
      room["emit"]("muted");
    };
    const stop = showOnLockScreen(room as unknown as SeatRoom, { title: "Tea", setMuted, hangUp });
    return { mediaSession, room, hangUp, stop, press: (action: string) => handlers.get(action)?.() };
  }

  test("names the room, mutes and hangs up, until the room is left", () => {
    const { mediaSession, room, hangUp, stop, press } = lock();
    press("togglemicrophone");
    press("hangup");
    expect([mediaSession.metadata, room.muted, hangUp.mock.calls.length]).toEqual([{ title: "Tea" }, true, 1]);
    stop();
    press("togglemicrophone");
    expect([mediaSession.metadata, room.muted]).toEqual([null, true]);
  });

  test("unmutes with Play only after its own Pause", () => {
    const { room, press } = lock();
    press("pause");
    expect(room.muted).toBe(true);
    press("play");
    expect(room.muted).toBe(false);
    room.muted = true;
    press("pause");
    press("play");
    expect(room.muted).toBe(true);
  });

  test("is left to a page that uses it itself", () => {
    const { mediaSession, hangUp, stop, press } = lock({ title: "A song" });
    press("hangup");
    stop();
    expect([mediaSession.metadata, hangUp.mock.calls.length]).toEqual([{ title: "A song" }, 0]);
  });
});
