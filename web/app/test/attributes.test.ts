import type { Participant } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { agentStateOf, attributesOf, AttributePublisher } from "../src/state/room/attributes";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function publisher() {
  const sent: Record<string, string>[] = [];
  return { sent, publisher: new AttributePublisher((attributes) => sent.push(attributes)) };
}

test("quality is published after five stable seconds", () => {
  const { sent, publisher: p } = publisher();
  p.quality("good");
  vi.advanceTimersByTime(4900);
  expect(sent).toEqual([]);
  vi.advanceTimersByTime(200);
  expect(sent).toEqual([{ quality: "good" }]);
});

test("flapping or unchanged quality is not published", () => {
  const { sent, publisher: p } = publisher();
  p.quality("good");
  vi.advanceTimersByTime(5000);
  p.quality("poor");
  vi.advanceTimersByTime(2000);
  p.quality("good");
  p.quality("good");
  vi.advanceTimersByTime(20_000);
  expect(sent).toEqual([{ quality: "good" }]);
});

test("deafening is published immediately, with the quality", () => {
  const { sent, publisher: p } = publisher();
  p.quality("fair");
  vi.advanceTimersByTime(5000);
  p.deafened(true);
  p.deafened(false);
  expect(sent).toEqual([{ quality: "fair" }, { quality: "fair", deafened: "yes" }, { quality: "fair" }]);
});

test("other participants' attributes are validated", () => {
  const person = (attributes: Record<string, string>) => ({ attributes }) as unknown as Participant;
  expect(attributesOf(person({ quality: "poor", deafened: "yes" }))).toEqual({ quality: "poor", deafened: true });
  expect(attributesOf(person({ quality: "<b>", deafened: "maybe" }))).toEqual({ quality: "unknown", deafened: false });
  expect(attributesOf(person({}))).toEqual({ quality: "unknown", deafened: false });
});

test.each([
  ["speaking", { muted: false, role: "speaker" }, "speaking"],
  ["speaking", { muted: true, role: "speaker" }, undefined],
  ["speaking", { muted: false, role: "listener" }, undefined],
  ["thinking", { muted: true, role: "speaker" }, "thinking"],
])("an agent that claims %s with %o is shown as %s", (agentState, state, shown) => {
  expect(agentStateOf({ ...state, attributes: { agentState } } as unknown as Participant)).toBe(shown);
});
