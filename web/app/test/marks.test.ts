import { expect, test } from "vitest";
import { initials } from "../src/text/initials";
import { limitMarks } from "../src/text/marks";

const marksIn = (text: string) => text.match(/\p{M}/gu)?.length;

test.each([
  ["above", "\u0301"],
  ["below", "\u0316"],
  ["enclosing", "\u20dd"],
  ["Thai", "\u0e47"],
  ["beyond the basic plane", "\u{1d167}"],
  ["with joiners between", "\u0301\u200d"],
  ["with grapheme joiners between", "\u0301\u034f"],
])("a stack of marks is cut to four: %s", (_, mark) => {
  const limited = limitMarks(`a${mark.repeat(100)} and b${mark.repeat(100)}!`);
  expect(marksIn(limited)).toBe(8);
  expect(limited.replace(/[\p{M}\p{Cf}]/gu, "")).toBe("a and b!");
});

test("ordinary writing and emoji stay", () => {
  const texts = ["Tiếng Việt", "น้ำที่นี่", "בְּרֵאשִׁ֖ית", "بِسْمِ ٱللَّٰهِ", "स्त्रियाँ", "བསྒྲུབས", "မြွှေး", "1️⃣ 👩🏽‍❤️‍👨🏻 🏴󠁧󠁢󠁳󠁣󠁴󠁿"];
  for (const text of texts.map((one) => one.normalize("NFD"))) expect(limitMarks(text)).toBe(text);
});

test("an avatar's initials are limited too", () => {
  expect(marksIn(initials(`Z${"\u0301".repeat(60)}`))).toBe(4);
});
