import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { guardStrayTyping } from "../src/ui/stray-typing";

class Field {
  isConnected = true;
  localName = "textarea";
  audience: string | undefined;
  focus = vi.fn();
  hasAttribute = () => false;
  closest = () => ({ dataset: { audience: this.audience } });
}
vi.mock("../src/ui/shortcuts", async (original) => ({
  ...(await original<object>()),
  isTextInput: (target: unknown) => target instanceof Field,
}));

const dropped = vi.fn();
let field: Field;

/** Returns the keys that got through. */
function press(target: object, ...keys: string[]): string[] {
  return keys.filter((key) => {
    const event = Object.assign(new Event("keydown", { cancelable: true }), { key, getModifierState: () => false });
    return window.dispatchEvent(Object.defineProperty(event, "target", { value: target }));
  });
}

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("window", new EventTarget());
  vi.stubGlobal("navigator", { platform: "Linux" });
  vi.stubGlobal("document", {});
  dropped.mockClear();
  guardStrayTyping(dropped);
  field = new Field();
  press(field, "p", "i", "n");
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("the rest of a text reaches neither the page nor another field", () => {
  expect(press(field, ":")).toEqual([":"]);
  field.isConnected = false;
  vi.advanceTimersByTime(4000);
  expect(press({}, " ", "Shift", "A")).toEqual(["Shift"]);
  vi.advanceTimersByTime(4000);
  expect(press(new Field(), "1", "Backspace", "Enter")).toEqual([]);
  expect(dropped).toHaveBeenCalledOnce();
});

test.each([
  ["a pause", () => void vi.advanceTimersByTime(5000)],
  ["a click", () => void window.dispatchEvent(new Event("pointerdown"))],
  ["Escape", () => void press({}, "Escape")],
])("typing works again after %s", (_, act) => {
  field.isConnected = false;
  act();
  expect(press({}, "a")).toEqual(["a"]);
});

test("typing goes on in a new field for the same audience", () => {
  const next = new Field();
  vi.stubGlobal("CSS", { escape: String });
  vi.stubGlobal("document", { querySelector: (selector: string) => (selector.includes('"d1"') ? next : null) });
  field.audience = "d1";
  press(field, "g");
  field.isConnected = false;
  expect(press({}, " ")).toEqual([" "]);
  expect(next.focus).toHaveBeenCalledOnce();
});

test("keys that a dialog takes from the field are reported, and Tab reaches its buttons", () => {
  const activeElement = { closest: () => ({ contains: () => false }) };
  field.audience = "d1";
  press(field, "g");
  vi.stubGlobal("CSS", { escape: String });
  vi.stubGlobal("document", { activeElement, querySelector: () => field });
  expect(press(activeElement, "a", "Enter", "Tab", "Enter")).toEqual(["Tab", "Enter"]);
  expect(dropped).toHaveBeenCalledOnce();
});

test("typing goes on after the user has submitted the field", () => {
  press(field, "Enter");
  field.isConnected = false;
  expect(press({}, "a")).toEqual(["a"]);
});

test("no pause lets the rest of a private text into another field", () => {
  field.hasAttribute = () => true;
  press(field, "g");
  field.isConnected = false;
  vi.advanceTimersByTime(60_000);
  expect(press(new Field(), "1", "Enter")).toEqual([]);
});
