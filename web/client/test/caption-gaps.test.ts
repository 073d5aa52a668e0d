import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Captions, type CaptionsParts } from "../src/captions/captions.js";
import { recognitionLanguage } from "../src/captions/language.js";
import type { Participant } from "../src/core/protocol.js";
import { participant } from "./fakes/server.js";

const speech = (id: string, speaker = "ada") => ({
  id,
  participant: speaker,
  user: { id: speaker, name: speaker },
  time: 0,
});

async function reader(transcribing: boolean, cipher?: CaptionsParts["cipher"]) {
  let speakers: Participant[] = [];
  const captions = new Captions({
    request: () => Promise.resolve({}),
    hasEngine: () => transcribing,
    status: () => ({ transcribing }),
    settings: () => ({ language: "", vocabulary: "" }),
    speakers: () => speakers,
    audibleVoice: () => null,
    cipher,
  });
  await captions.setEnabled(true);
  return {
    captions,
    /** These speakers are audible for so many milliseconds. */
    hear: (ms: number, ...ids: string[]) => {
      speakers = ids.map((id) => participant(id));
      captions.speakersChanged();
      vi.advanceTimersByTime(ms);
    },
    say: (id: string, text: string, final = true) => captions.receive({ ...speech(id), text, final }),
    shown: () =>
      captions.entries.map((entry) =>
        "text" in entry ? entry.text : `${entry.participant ?? "all"} ${entry.missing} ${entry.count}`,
      ),
    awaited: () => captions.pending.map((pending) => pending.participant),
  };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("in a transcribed room", () => {
  test("a pending caption becomes text, a gap or nothing, and never hangs", async () => {
    const { captions, say, shown, awaited } = await reader(true);
    for (const id of ["text", "gap", "noise"]) captions.receivePending(speech(id));
    captions.receivePending(speech("lost", "ben"));
    expect([shown(), awaited().length]).toEqual([[], 4]);
    say("text", "hello");
    captions.receiveGap({ ...speech("gap"), cause: "failed" });
    captions.receiveCancelled("noise");
    expect(awaited()).toEqual(["ben"]);
    vi.advanceTimersByTime(35_000);
    expect([shown(), awaited()]).toEqual([["hello", "ada failed 1", "ben slow 1"], []]);
    expect(captions.lines.map(({ text }) => text)).toEqual(["hello"]);
  });

  test("repeated gaps share a line, and a late caption replaces only its own", async () => {
    const { captions, say, shown } = await reader(true);
    say("0", "hello");
    for (let i = 1; i <= 300; i++) captions.receiveGap({ ...speech(`${i}`), cause: "slow" });
    expect(shown()).toEqual(["hello", "ada slow 300"]);
    say("1", "late");
    expect(shown()).toEqual(["hello", "late", "ada slow 299"]);
  });

  test("a reconnect is marked, with the captions that were on their way", async () => {
    const { captions, shown, awaited } = await reader(true);
    captions.receivePending(speech("1"));
    captions.rejoined();
    expect([shown(), awaited()]).toEqual([["ada interrupted 1", "all disconnected 1"], []]);
  });

  test("loudness alone makes no gap, and turning captions off leaves no timer", async () => {
    const { captions, hear, shown, awaited } = await reader(true);
    hear(20_000, "ada");
    expect([shown(), awaited()]).toEqual([[], []]);
    captions.receivePending(speech("1"));
    await captions.setEnabled(false);
    expect([awaited(), vi.getTimerCount()]).toEqual([[], 0]);
  });
});

describe("with captions from devices", () => {
  test("a speaker without captions gets one gap for each turn, and a click gets none", async () => {
    const { hear, shown, awaited } = await reader(false);
    hear(600, "ada");
    expect(awaited()).toEqual(["ada"]);
    hear(5_000);
    expect([shown(), awaited()]).toEqual([[], []]);
    hear(60_000, "ada");
    expect([shown(), awaited()]).toEqual([["ada not_captioned 1"], []]);
    hear(100);
    hear(900, "ada");
    hear(2_000);
    expect(shown()).toEqual(["ada not_captioned 2"]);
  });

  test("a captioned speaker gets no gap until their recognizer stops", async () => {
    const { hear, say, shown, awaited } = await reader(false);
    for (let i = 0; i < 30; i++) {
      hear(1_000, "ada");
      say("1", "good", false);
    }
    expect(awaited()).toEqual([]);
    hear(500, "ada");
    hear(500);
    say("1", "good morning");
    hear(20_000);
    expect(shown()).toEqual(["good morning"]);
    hear(2_000, "ada");
    hear(4_000);
    expect(shown()).toEqual(["good morning", "ada not_captioned 1"]);
  });

  test("a partial caption that is never completed is followed by a gap", async () => {
    const { captions, say, shown } = await reader(false);
    say("1", "call me at", false);
    vi.advanceTimersByTime(15_000);
    expect([shown(), captions.lines[0]!.final]).toEqual([["call me at", "ada interrupted 1"], true]);
    say("1", "call me at six");
    expect(shown()).toEqual(["call me at six"]);
  });

  test("with end-to-end encryption, the server's gaps are ignored", async () => {
    const { captions, shown, awaited } = await reader(false, { seal: vi.fn(), open: vi.fn() });
    captions.receivePending(speech("1"));
    captions.receiveGap({ ...speech("2"), cause: "failed" });
    expect([shown(), awaited()]).toEqual([[], []]);
  });
});

test("a language gets the region that browsers need", () => {
  expect(["de", "zh-Hant", "en-GB", "no tag"].map(recognitionLanguage)).toEqual(["de-DE", "zh-TW", "en-GB", "no tag"]);
});

test("an interruption is marked only for a reader", async () => {
  const { captions, shown } = await reader(true);
  captions.markInterruption();
  expect(shown()).toEqual(["all disconnected 1"]);
  await captions.setEnabled(false);
  captions.markInterruption();
  expect(shown()).toEqual([]);
});

test("a sentence that a word-by-word recognizer misses is a gap before its next result", async () => {
  const { hear, say, shown } = await reader(false);
  hear(500, "ada");
  say("1", "good", false);
  say("1", "good morning");
  hear(6_000, "ada");
  say("2", "thanks");
  expect(shown()).toEqual(["good morning", "ada not_captioned 1", "thanks"]);
});
