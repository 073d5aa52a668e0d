import type { User } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PersonSearch } from "../src/state/app/person-search.svelte";
import { sourcesWhere } from "./sources";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const named = (name: string): User[] => [{ id: name, name }];

test("every picker of people is a PersonPicker", () => {
  expect(sourcesWhere((source) => source.includes("accounts.find("))).toEqual([
    // These three also find rooms, messages or groups, in a field that has the focus.
    "home/QuickSwitcher.svelte",
    "state/home/search.svelte.ts",
    "state/room/mentions.svelte.ts",
    "ui/PersonPicker.svelte",
  ]);
});

test("typing searches once, after a pause", async () => {
  const find = vi.fn((text: string) => Promise.resolve(named(text)));
  const search = new PersonSearch(find);
  search.typed = "B";
  search.typed = "Ben ";
  expect(search.isSettled).toBe(false);
  await vi.runAllTimersAsync();
  expect(find.mock.calls).toEqual([["Ben"]]);
  expect([search.isSettled, search.found]).toEqual([true, named("Ben")]);
  search.typed = "";
  expect([search.isSettled, search.found]).toEqual([true, []]);
});

test("settling does not wait for the pause, and drops the result for an earlier text", async () => {
  const search = new PersonSearch((text) => Promise.resolve(named(text)));
  search.typed = "Ben";
  const outdated = search.settle();
  search.typed = "Cy";
  expect([await outdated, search.found]).toEqual([false, []]);
  expect([await search.settle(), search.found]).toEqual([true, named("Cy")]);
});
