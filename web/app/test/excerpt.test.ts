import { expect, test } from "vitest";
import { excerpt } from "../src/text/excerpt";

const marked = (text: string, wanted: string) =>
  excerpt(text, wanted)
    .map((part) => (part.found ? `[${part.text}]` : part.text))
    .join("");

test.each([
  ["Tea at four, tea at five", "tea", "[Tea] at four, [tea] at five"],
  ["Wir treffen uns im Café", "cafe", "Wir treffen uns im [Café]"],
  ["İstanbul’da çay", "cay", "İstanbul’da [çay]"],
  ["第三章 今天", "三章", "第[三章] 今天"],
  ["nothing of it", "", "nothing of it"],
  [`${"a ".repeat(60)}tea`, "tea", `…${"a ".repeat(20)}[tea]`],
])("%s, %s", (text, wanted, expected) => expect(marked(text, wanted)).toBe(expected));
