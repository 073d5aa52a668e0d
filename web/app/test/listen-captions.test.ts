import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CaptionFeed } from "../src/listen/caption-feed";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function follow() {
  const streams: { controller: ReadableStreamDefaultController<Uint8Array>; signal: AbortSignal }[] = [];
  vi.stubGlobal("fetch", (_: string, { signal }: { signal: AbortSignal }) => {
    const body = new ReadableStream<Uint8Array>({ start: (controller) => void streams.push({ controller, signal }) });
    return Promise.resolve({ ok: true, body });
  });
  const feed = new CaptionFeed("/captions");
  feed.open();
  const send = async (...events: object[]) => {
    const text = events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join("");
    streams.at(-1)?.controller.enqueue(new TextEncoder().encode(text));
    await vi.advanceTimersByTimeAsync(0);
  };
  await send({ type: "status", transcribing: true });
  return { feed, streams, send, shown: () => feed.lines.map(({ type, text }) => text ?? type) };
}

test("every event of a chunk counts, and a pending caption becomes text, a gap or nothing", async () => {
  const { feed, send, shown } = await follow();
  await send(...["1", "2", "3", "4", "5"].map((id) => ({ type: "pending", id, voice: id === "5" ? "b" : "a" })));
  await send(
    { type: "caption", id: "1", voice: "a", text: "hello", final: true },
    { type: "gap", id: "2", voice: "a" },
    { type: "gap", id: "3", voice: "a" },
    { type: "cancelled", id: "4" },
  );
  expect([feed.state, shown(), feed.pending.length]).toEqual(["transcribing", ["hello", "gap"], 1]);
  await vi.advanceTimersByTimeAsync(35_000);
  expect([shown(), feed.pending]).toEqual([["hello", "gap", "gap"], []]);
  feed.close();
});

test("a silent connection is replaced and marked, and closing ends the request", async () => {
  const { feed, streams, send, shown } = await follow();
  await vi.advanceTimersByTimeAsync(41_000);
  expect([feed.state, shown(), streams.length]).toEqual(["connecting", ["disconnected"], 2]);
  await send({ type: "status", transcribing: false });
  expect(feed.state).toBe("connecting");
  await vi.advanceTimersByTimeAsync(2_000);
  expect(feed.state).toBe("devices");
  feed.close();
  expect([streams.map(({ signal }) => signal.aborted), vi.getTimerCount()]).toEqual([[true, true], 0]);
});

test("a refusal is shown, and retried slowly", async () => {
  const fetch = vi.fn(() => Promise.resolve({ ok: false, status: 429 }));
  vi.stubGlobal("fetch", fetch);
  const feed = new CaptionFeed("/captions");
  feed.open();
  await vi.advanceTimersByTimeAsync(15_000);
  expect([feed.state, fetch.mock.calls.length]).toEqual(["refused", 2]);
  feed.close();
});
