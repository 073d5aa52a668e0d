import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Output } from "../src/audio/output";

let inGesture = false;
let made: WebKitContext[];

/** Starts only in a gesture, and resumes freely once it has. Refused resumes stay pending. */
class WebKitContext {
  state = "suspended";
  #allowed = false;
  readonly #waiting: (() => void)[] = [];

  constructor() {
    made.push(this);
  }

  resume(): Promise<void> {
    const resumed = new Promise<void>((resolve) => this.#waiting.push(resolve));
    if ((this.#allowed ||= inGesture)) {
      this.state = "running";
      for (const resolve of this.#waiting.splice(0)) resolve();
    }
    return resumed;
  }

  suspend(): Promise<void> {
    this.state = "suspended";
    return Promise.resolve();
  }
}

let page: EventTarget;
let output: Output;

async function click(): Promise<void> {
  inGesture = true;
  page.dispatchEvent(new Event("click"));
  inGesture = false;
  await vi.advanceTimersByTimeAsync(0);
}

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("AudioContext", WebKitContext);
  vi.stubGlobal("navigator", {});
  [made, page, output] = [[], new EventTarget(), new Output("")];
  output.unlockOnGesture(page);
});
afterEach(() => void vi.useRealTimers());

test("a sound plays long after the click, and the context runs only while it does", async () => {
  await click();
  expect(made.map(({ state }) => state)).toEqual(["suspended"]);
  const source = new EventTarget();
  const schedule = vi.fn(() => source as AudioScheduledSourceNode);
  await output.play(schedule);
  expect([schedule.mock.calls.length, made.map(({ state }) => state)]).toEqual([1, ["running"]]);
  source.dispatchEvent(new Event("ended"));
  expect(made[0]!.state).toBe("suspended");
});

test("sounds that could not start are not played at the next gesture", async () => {
  const schedule = vi.fn();
  for (let i = 0; i < 3; i++) void output.play(schedule);
  await vi.advanceTimersByTimeAsync(1_000);
  await click();
  expect(schedule).not.toHaveBeenCalled();
});

test("the latest alert of each kind waits for a click, and the page can ask for one", async () => {
  const [earlier, ring, chime] = [vi.fn(), vi.fn(), vi.fn()];
  void output.alert("ring", earlier);
  void output.alert("recording", chime);
  await vi.advanceTimersByTimeAsync(60_000);
  void output.alert("ring", ring);
  expect(output.isBlocked).toBe(true);
  await click();
  expect([earlier, ring, chime].map(({ mock }) => mock.calls.length)).toEqual([0, 1, 1]);
  expect(output.isBlocked).toBe(false);
});

test("a page that could not ring finds that out before a call comes", async () => {
  output.probe();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(output.isBlocked).toBe(true);
  await click();
  expect([output.isBlocked, made.map(({ state }) => state)]).toEqual([false, ["suspended"]]);
});

test("an alert plays without a click where the browser allows it", async () => {
  const ring = vi.fn();
  inGesture = true; // as with a granted microphone, or a site that the user visits often
  const played = output.alert("ring", ring);
  inGesture = false;
  await played;
  expect([ring.mock.calls.length, output.isBlocked]).toEqual([1, false]);
});

test("on Android, a click opens no output before the microphone", async () => {
  vi.stubGlobal("navigator", { userAgent: "Mozilla/5.0 (Linux; Android 10; K)" });
  await click();
  expect(made).toEqual([]);
});

test("an element follows the device, at the latest in the next gesture", async () => {
  const element = Object.assign(new EventTarget(), {
    sinkId: "",
    setSinkId: (id: string) => (inGesture ? Promise.resolve((element.sinkId = id)) : Promise.reject(new Error("no"))),
  });
  Object.assign(WebKitContext.prototype, { setSinkId: () => Promise.resolve() });
  output.follow(element as unknown as HTMLMediaElement);
  output.setDevice("headset");
  expect(element.sinkId).toBe("");
  await click();
  expect(element.sinkId).toBe("headset");
});

test("an output without a device opens no context", async () => {
  output.setDevice(undefined);
  await click();
  await output.play(vi.fn());
  expect(made).toEqual([]);
});

/** Files that create a context or a media element which plays nothing. */
const silent = [
  "audio/builtin-sounds.ts", // renders offline
  "audio/clip.ts", // reads metadata
  "files/uploads/measure.ts",
  "audio/input/processor.ts", // process the microphone
  "audio/noise/graph.ts",
];

test("all audio plays through the output, which follows the chosen speaker", () => {
  const root = join(import.meta.dirname, "../src");
  const bypass = /new Audio(Context)?\b|createElement\("(audio|video)"|context\.destination|setSinkId|speechSynthesis/;
  const tags = /<(audio|video)\s.*?<\/\1/gs;
  const bypassing = readdirSync(root, { recursive: true, encoding: "utf8" })
    // The listen page has no settings.
    .filter((file) => /\.(ts|svelte)$/.test(file) && !/^(listen|fixture)\//.test(file))
    .filter((file) => {
      const text = readFileSync(join(root, file), "utf8");
      return bypass.test(text) || text.match(tags)?.some((tag) => !/\smuted[\s>]|@attach output\.follow/.test(tag));
    });
  expect(bypassing.sort()).toEqual(["audio/output.ts", ...silent].sort());
});
