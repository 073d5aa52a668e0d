import { expect, test } from "vitest";
import { previewOf } from "../src/chat/preview";
import { sourcesWhere } from "./sources";

test("a preview mentions accounts by their present name", () => {
  const people = { accountName: (id: string) => (id === "guest-1" ? undefined : "cy") };
  const mentionNames = [
    { id: "u-cy", name: "Insult" },
    { id: "guest-1", name: "Gus" },
    { id: "*", name: "everyone" },
    { id: "group:1", name: "Cooks" },
  ];
  const text = "**@Insult**, @Gus, @Cooks and @everyone";
  expect(previewOf({ text, mentionNames }, people)).toBe("@cy, @Gus, @Cooks and @everyone");
});

test("no view shows a stored message with its names as they were written", () => {
  expect(sourcesWhere((source) => /\/text\/plain"/u.test(source))).toEqual([
    // A report quotes what was written.
    "chat/MessageMenu.svelte",
    "chat/preview.ts",
    // These announce messages as they arrive.
    "state/home/message-alerts.ts",
    "state/room/chat-lifecycle.ts",
  ]);
});
