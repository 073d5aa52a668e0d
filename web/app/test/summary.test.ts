import type { LatestPost } from "@hubbub/client";
import { expect, test } from "vitest";
import { en } from "../src/i18n/en";
import { summarize } from "../src/chat/summary";
import { plain } from "../src/text/plain";

const ann = { id: "ann", name: "Ann" };
const ben = { id: "ben", name: "Ben" };
const cem = { id: "cem", name: "Cem" };
const post = (from: typeof ann, more: Partial<LatestPost>): LatestPost => ({
  seq: 1,
  from,
  kind: "text",
  text: "",
  ...more,
});
const people = { label: ({ name }: { name: string }) => name, accountName: () => undefined };
const line = (of: LatestPost, ...others: { id: string; name: string }[]) =>
  summarize(of, "ann", others.length > 0 ? others : [ben], { t: en, locale: "en" }, people);

test.each([
  ["what somebody said to one", line(post(ben, { text: "**Hello** there\n- a" })), "Hello there • a"],
  ["what one said", line(post(ann, { text: "hi" })), "You: hi"],
  ["what somebody said to several", line(post(ben, { text: "hi" }), ben, cem), "Ben: hi"],
  [
    "a voice message",
    line(
      post(ben, { files: [{ id: "1", name: "v.webm", type: "audio/webm", size: 9, kind: "voice", duration: 7000 }] }),
    ),
    "Voice message (00:07)",
  ],
])("%s", (_, shown, expected) => expect(shown).toBe(expected));

test("describes call outcomes for both sides", () => {
  const calls = (["missed", "cancelled", "declined", "ended"] as const).map((state) => ({
    media: "audio" as const,
    state,
    duration: 65_000,
  }));
  expect(calls.map((call) => line(post(ann, { kind: "call", call })))).toEqual([
    "Ben didn’t answer your call",
    "You cancelled your call to Ben",
    "Ben declined your call",
    "You called Ben and talked for 01:05",
  ]);
  expect(calls.map((call) => line(post(ben, { kind: "call", call })))).toEqual([
    "You missed a call from Ben",
    "You missed a call from Ben",
    "You declined a call from Ben",
    "Ben called you, and you talked for 01:05",
  ]);
});

test("strips Markdown", () => {
  expect(plain("**A** `b` [notes](https://example.org)\n> _c_\n```\nd\n```\n1. e\n2. f ¯\\_(ツ)_/¯")).toBe(
    "A b notes\nc\nd\n1. e\n2. f ¯\\_(ツ)_/¯",
  );
});
