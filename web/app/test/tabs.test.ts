import { afterEach, expect, test, vi } from "vitest";
import { suspendedSession, type SuspendedSession } from "../src/state/app/suspended";
import { Tabs } from "../src/state/room/tabs.svelte";

const stay = { at: 1_000, room: "tea", name: "Ada", resume: "r" } as SuspendedSession;

/** Milliseconds. */
const patience = 30_000;

// Channels of Node keep the process alive, and hear those of other tests.
const channels: BroadcastChannel[] = [];
vi.stubGlobal(
  "BroadcastChannel",
  class extends BroadcastChannel {
    constructor(name: string) {
      super(name);
      channels.push(this);
    }
  },
);
/** Gives each lock to one after the other, as browsers do. */
class Locks {
  readonly #last = new Map<string, Promise<unknown>>();

  request(name: string, callback: () => unknown): Promise<unknown> {
    const done = (this.#last.get(name) ?? Promise.resolve()).then(callback);
    this.#last.set(name, done);
    return done;
  }
}
const locks = new Locks();
vi.stubGlobal("navigator", { locks });
afterEach(() => channels.splice(0).forEach((channel) => channel.close()));

test("tabs learn each other's rooms in either start order", async () => {
  const first = new Tabs(() => undefined);
  first.enter("tea");
  const second = new Tabs(() => undefined);
  await vi.waitFor(() => expect(second.has("tea")).toBe(true), patience);
  expect([second.has("den"), first.has("tea")]).toEqual([false, false]);
  expect([first.otherRoom, second.otherRoom]).toEqual([undefined, "tea"]);
  first.enter("");
  await vi.waitFor(() => expect(second.has("tea")).toBe(false), patience);
});

test("a crashed tab is dropped", async () => {
  const other = new Tabs(() => undefined);
  const ended = new Set<() => void>();
  // The browser ends the tab's locks, whatever the tab itself would do with them.
  vi.spyOn(locks, "request").mockImplementationOnce((name, callback) =>
    Locks.prototype.request.call(locks, name, () => {
      callback();
      return new Promise<void>((resolve) => ended.add(resolve));
    }),
  );
  new Tabs(() => undefined).enter("tea");
  await vi.waitFor(() => expect(other.has("tea")).toBe(true), patience);
  for (const end of ended) end();
  await vi.waitFor(() => expect(other.has("tea")).toBe(false), patience);
});

test("a hold reaches the tab in voice and later tabs, until its release", async () => {
  const [inVoice, recording] = [new Tabs(() => undefined), new Tabs(() => undefined)];
  inVoice.enter("tea");
  await vi.waitFor(() => expect(recording.has("tea")).toBe(true), patience);
  const hold = recording.holdOthers();
  expect([await hold.confirmed, inVoice.heldBack, recording.heldBack]).toEqual([true, true, false]);
  const later = new Tabs(() => undefined);
  await vi.waitFor(() => expect(later.heldBack).toBe(true), patience);
  hold.release();
  await vi.waitFor(() => expect([inVoice.heldBack, later.heldBack]).toEqual([false, false]), patience);
});

test("the tab in voice learns of an interruption while it is still held back", async () => {
  const [inVoice, recording] = [new Tabs(() => undefined), new Tabs(() => undefined)];
  const wasHeld: boolean[] = [];
  inVoice.oninterrupted = () => wasHeld.push(inVoice.heldBack);
  const hold = recording.holdOthers();
  await vi.waitFor(() => expect(inVoice.heldBack).toBe(true), patience);
  hold.interrupt();
  await vi.waitFor(() => expect(inVoice.heldBack).toBe(false), patience);
  expect(wasHeld).toEqual([true]);
});

test("a hold fails if a tab in voice does not confirm it", async () => {
  const recording = new Tabs(() => undefined);
  new BroadcastChannel("hubbub.tabs").postMessage({ kind: "in", tab: "older", room: "tea" });
  await vi.waitFor(() => expect(recording.has("tea")).toBe(true), patience);
  vi.useFakeTimers();
  const { confirmed } = recording.holdOthers();
  await vi.runAllTimersAsync();
  vi.useRealTimers();
  expect(await confirmed).toBe(false);
});

test("only the tab in the room hands over its session", async () => {
  const asked: string[] = [];
  new Tabs(() => (asked.push("there"), stay)).enter("tea");
  new Tabs(() => (asked.push("elsewhere"), stay)).enter("den");
  expect(await new Tabs(() => undefined).takeOver("tea")).toEqual(stay);
  expect(asked).toEqual(["there"]);
});

test("a suspended session is restored once, and expires", () => {
  const items = new Map<string, string>();
  const tab = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  } as unknown as Storage;
  suspendedSession.save(stay, tab);
  expect([suspendedSession.take(tab, 2_000), suspendedSession.take(tab, 2_000)]).toEqual([stay, undefined]);
  suspendedSession.save(stay, tab);
  expect(suspendedSession.take(tab, 32_000)).toBeUndefined();
});
