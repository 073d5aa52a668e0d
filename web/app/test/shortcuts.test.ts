import { expect, test } from "vitest";
import { actionOf, shortcutFor, talkKeyOf, producesText, type KeyState } from "../src/ui/shortcuts";

/** A key on a US keyboard unless told otherwise, with what is held beside it: Ctrl, Shift, Alt, Meta, AltGraph. */
function pressed(key: string, held = "", code = key === " " ? "Space" : `Key${key.toUpperCase()}`): KeyState {
  const has = (modifier: string) => held.split(" ").includes(modifier);
  return {
    key,
    code,
    ctrlKey: has("Ctrl"),
    metaKey: has("Meta"),
    altKey: has("Alt"),
    shiftKey: has("Shift"),
    getModifierState: has,
  };
}

test("plain letters trigger no shortcuts", () => {
  for (const letter of "mvshdcoekf,?") {
    expect([letter, actionOf(pressed(letter), false), producesText(pressed(letter), false)]).toEqual([
      letter,
      undefined,
      true,
    ]);
  }
});

test.each([
  ["M", "mute"],
  ["O", "camera"],
  ["E", "screen"],
  ["K", "hand"],
  ["D", "deafen"],
  ["F", "fullscreen"],
  ["N", undefined],
  ["V", undefined],
])("Ctrl+Shift+%s, Cmd+Shift on a Mac: %s", (letter, action) => {
  expect(actionOf(pressed(letter, "Ctrl Shift"), false)).toBe(action);
  expect(actionOf(pressed(letter, "Meta Shift"), true)).toBe(action);
  expect(actionOf(pressed(letter, "Ctrl Shift"), true)).toBeUndefined();
  expect(actionOf(pressed(letter.toLowerCase(), "Ctrl"), false)).toBeUndefined();
  expect(actionOf(pressed(letter, "Ctrl Shift Alt"), false)).toBeUndefined();
});

test("non-Latin layouts use the physical key, and the slash uses the character", () => {
  expect(actionOf(pressed("Ь", "Ctrl Shift", "KeyM"), false)).toBe("mute");
  expect(actionOf(pressed("/", "Ctrl Shift", "Digit7"), false)).toBe("shortcuts");
  expect(actionOf(pressed("/", "Ctrl", "Slash"), false)).toBe("shortcuts");
});

test("shortcuts are formatted for the platform", () => {
  expect(shortcutFor("camera", false)).toEqual({
    keys: ["Ctrl", "Shift", "O"],
    text: "Ctrl+Shift+O",
    aria: "Control+Shift+O",
  });
  expect(shortcutFor("camera", true)).toMatchObject({ text: "⌘⇧O", aria: "Meta+Shift+O" });
  expect(shortcutFor("shortcuts", false).text).toBe("Ctrl+/");
});

test("detects keys that produce text", () => {
  for (const [key, held] of [
    ["é", ""],
    ["Dead", ""],
    ["Process", ""],
    ["€", "Ctrl Alt AltGraph"],
    ["你", ""],
  ] as const)
    expect(producesText(pressed(key, held), false)).toBe(true);
  for (const [key, held] of [
    ["F2", ""],
    ["Shift", "Shift"],
    ["c", "Ctrl"],
    ["f", "Alt"],
    ["ArrowUp", ""],
  ] as const)
    expect(producesText(pressed(key, held), false)).toBe(false);
  expect(producesText(pressed("ƒ", "Alt"), true)).toBe(true);
});

test("almost any key can be the push-to-talk key", () => {
  expect(talkKeyOf({ key: " ", code: "Space" })).toEqual({ code: "Space", name: "" });
  expect(talkKeyOf({ key: "b", code: "KeyB" })).toEqual({ code: "KeyB", name: "B" });
  expect(talkKeyOf({ key: "Control", code: "ControlRight" })).toEqual({ code: "ControlRight", name: "→ Ctrl" });
  for (const code of ["Escape", "Enter", "Tab", "F5", ""]) expect(talkKeyOf({ key: code, code })).toBeUndefined();
});
