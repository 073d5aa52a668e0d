import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Recorder } from "../src/files/recorder.svelte";
import type { Microphone } from "../src/state/app/microphone.svelte";

const started: FakeMediaRecorder[] = [];

class FakeMediaRecorder {
  static isTypeSupported = () => true;
  state = "inactive";
  mimeType = "audio/webm";
  onstop = () => {};

  start() {
    this.state = "recording";
    started.push(this);
  }

  stop() {
    this.state = "inactive";
    this.onstop();
  }
}

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("MediaRecorder", FakeMediaRecorder);
  vi.stubGlobal("MediaStream", class {});
  vi.stubGlobal("navigator", { vendor: "" });
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function passTimeLimit() {
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 31 * 60_000);
  vi.advanceTimersToNextTimer();
}

test.each<[string, string, (recorder: Recorder) => void]>([
  ["the user finishes", "unmuted", (recorder) => recorder.finish()],
  ["the user cancels", "unmuted", (recorder) => recorder.cancel()],
  ["the app interrupts", "muted", (recorder) => recorder.interrupt()],
  ["the browser stops", "muted", () => started.at(-1)?.stop()],
  ["the time limit ends", "muted", passTimeLimit],
])("after a voice message that %s, its author is %s", async (_, wanted, end) => {
  const results: string[] = [];
  const recorder = new Recorder({
    microphone: { track: {}, level: 0, ready: () => Promise.resolve({}), resumeMeter() {} } as unknown as Microphone,
    holdBack: () => ({
      confirmed: Promise.resolve(true),
      release: () => results.push("unmuted"),
      interrupt: () => results.push("muted"),
    }),
    isShared: () => true,
  });
  await recorder.begin();
  end(recorder);
  expect(results).toEqual([wanted]);
});
