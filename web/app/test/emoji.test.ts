import { expect, test } from "vitest";
import { all, search } from "../src/emoji/emoji";

test.each([
  ["party", "🎉"],
  ["heart", "❤️"],
  ["thumbs up", "👍️"],
  ["笑", "😀"],
  ["庆祝", "🎉"],
  ["thumbs", "👍️"],
])("%s finds %s", (words, emoji) =>
  expect(
    search(words)
      .slice(0, 40)
      .map((found) => found.emoji),
  ).toContain(emoji),
);

test("each has a name in both languages", () => {
  expect(all.length).toBeGreaterThan(1500);
  expect(all.filter(({ emoji, en, zh }) => !emoji || !en[0] || !zh[0])).toEqual([]);
});

test("nonsense finds nothing", () => expect(search("qqzzqq")).toEqual([]));
