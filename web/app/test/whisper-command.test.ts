import { describe, expect, test } from "vitest";
import { beginsWhisper, parseWhisper, type Recipient } from "../src/text/whisper-command";

const people: Recipient[] = ["Anna", "Anna Lee", "Ben", "王小明", "李 娜", "İpek"].map((name, i) => ({
  user: `u${i}`,
  name,
}));
const twins: Recipient[] = [
  { user: "a", name: "Alex" },
  { user: "b", name: "alex" },
];

describe("parseWhisper", () => {
  test.each([
    ["hello", "none"],
    ["/wave", "none"],
    ["say /w Ben hi", "none"],
    ["/w", "naming"],
    [" /w Ben hi", "whisper"],
    ["/w an", "naming"],
    ["/w Anna", "naming"],
    ["/w Anna ", "naming"],
    ["/w Anna Lee ", "whisper"],
    ["/w nobody hi", "naming"],
  ])("%s is %s", (input, kind) => expect(parseWhisper(input, people).kind).toBe(kind));

  test.each([
    ["/w Ben hi there", "Ben", "hi there"],
    ["/W ben hi", "Ben", "hi"],
    ["/whisper Ben ", "Ben", ""],
    ["/w Anna Lee hi", "Anna Lee", "hi"],
    ["/w Anna Leeds is far", "Anna", "Leeds is far"],
    ["/w Anna hi", "Anna", "hi"],
    ["/w 王小明 你好", "王小明", "你好"],
    ["/w 李 娜 你好", "李 娜", "你好"],
    ['/w "Anna" Lee is here', "Anna", "Lee is here"],
    ["/w “李 娜” 你好", "李 娜", "你好"],
    ["/w İpek selam", "İpek", "selam"],
    ["/w Ben two\nlines", "Ben", "two\nlines"],
  ])("%s goes to %s", (input, name, text) => {
    expect(parseWhisper(input, people)).toMatchObject({ kind: "whisper", to: { name }, text });
  });

  test("identical names stay ambiguous", () => {
    expect(parseWhisper("/w Alex hi", twins)).toEqual({ kind: "naming", typed: "Alex", candidates: twins, text: "hi" });
  });

  const usernameOf = (user: string) => ({ u2: "ben", u3: "wang", u4: "anna" })[user];

  test.each([
    ["/w @Ben hi", "Ben"],
    ["/w @Anna Lee hi", "Anna Lee"],
    ['/w @"Anna" hi', "Anna"],
    ["/w ＠王小明 hi", "王小明"],
    ["/w wang hi", "王小明"],
    ["/w @Wang hi", "王小明"],
  ])("%s names %s", (input, name) => {
    expect(parseWhisper(input, people, usernameOf)).toMatchObject({ kind: "whisper", to: { name }, text: "hi" });
  });

  test.each([
    ["/w anna hi", ["Anna", "李 娜"]],
    ["/w @anna hi", ["Anna", "李 娜"]],
    ["/w wa", ["王小明"]],
    ["/w @le", ["Anna Lee"]],
  ])("%s offers %j", (input, names) => {
    const candidates = names.map((name) => ({ name }));
    expect(parseWhisper(input, people, usernameOf)).toMatchObject({ kind: "naming", candidates });
  });

  test("a guest comes after the account with the same name", () => {
    const guest = { user: "guest-1", name: "Ben" };
    expect(parseWhisper("/w Ben hi", [guest, ...people])).toMatchObject({ candidates: [{ user: "u2" }, guest] });
  });

  test("an unknown name does not include the message", () => {
    expect(parseWhisper("/w nobody a\nsecret", people)).toEqual({ kind: "naming", typed: "nobody", candidates: [] });
  });
});

test.each([
  ["/", true],
  ["/Whis", true],
  ["/ms", true],
  ["", false],
  ["/wave", false],
  ["w", false],
])("the menu offers /w for %j: %s", (input, offered) => {
  expect(beginsWhisper(input)).toBe(offered);
});
