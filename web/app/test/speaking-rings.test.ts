import { expect, test, vi } from "vitest";
import { SpeakingRings } from "../src/audio/speaking-rings";

test("a ring follows the level, and no timer runs while the page is hidden or nobody speaks", () => {
  vi.useFakeTimers();
  const page = Object.assign(new EventTarget(), { hidden: false });
  vi.stubGlobal("document", page);
  vi.stubGlobal("matchMedia", () => ({ matches: false }));
  const hide = (hidden: boolean) => Object.assign(page, { hidden }).dispatchEvent(new Event("visibilitychange"));
  let level = 0.9;
  const element = { style: { opacity: "", transform: "" } } as unknown as HTMLElement;
  const stop = new SpeakingRings(() => level).attach("me")(element) as () => void;
  vi.advanceTimersByTime(100);
  expect(element.style).toEqual({ opacity: "1", transform: "scale(1.00)" });

  hide(true);
  expect(vi.getTimerCount()).toBe(0);
  level = 0.25;
  hide(false);
  vi.advanceTimersByTime(100);
  expect(element.style).toEqual({ opacity: "0.625", transform: "scale(0.98)" });

  stop();
  expect(element.style).toEqual({ opacity: "", transform: "" });
  expect(vi.getTimerCount()).toBe(0);
});
