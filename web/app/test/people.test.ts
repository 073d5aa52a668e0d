import type { Person } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Connection } from "../src/state/app/connection.svelte";
import { People } from "../src/state/app/people.svelte";
import { hueOf } from "../src/text/hue";

const person = (id: string, picture = ""): Person => ({ id, name: id, account: true, picture });
const listeners = new Map<string, (value: unknown) => void>();
const ask = vi.fn(async (users: readonly string[]) =>
  users.filter((id) => id !== "guest").map((id) => person(id, "old")),
);
const client = {
  home: {},
  accounts: { people: ask },
  on: (event: string, listener: (value: unknown) => void) => {
    listeners.set(event, listener);
    return () => listeners.delete(event);
  },
};
let people: People;

beforeEach(() => {
  vi.useFakeTimers();
  ask.mockClear();
  people = new People({ client } as unknown as Connection);
});
afterEach(() => vi.useRealTimers());

test("profiles are fetched in batches of 100, and guests only once", async () => {
  const everyone = ["guest", ...Array.from({ length: 149 }, (_, i) => `user-${i}`)];
  for (const id of [...everyone, ...everyone]) people.of(id);
  await vi.runAllTimersAsync();
  expect(ask.mock.calls.map(([users]) => users.length)).toEqual([100, 50]);
  expect([people.of("guest"), people.of("user-148")?.picture]).toEqual([undefined, "old"]);
  await vi.runAllTimersAsync();
  expect(ask).toHaveBeenCalledTimes(2);
});

test("profiles update on events and after a reconnect", async () => {
  people.of("ada");
  await vi.runAllTimersAsync();
  listeners.get("person")!(person("ada", "new"));
  expect(people.of("ada")?.picture).toBe("new");
  ask.mockResolvedValueOnce([person("ada", "newest")]);
  listeners.get("state")!("connected");
  expect(people.of("ada")?.picture, "until the answer is there").toBe("new");
  await vi.runAllTimersAsync();
  expect(people.of("ada")?.picture).toBe("newest");
});

test("a user's color is that of their profile, and otherwise their default one", async () => {
  ask.mockResolvedValueOnce([{ ...person("ada"), hue: 0 }, person("ben")]);
  const hues = () => ["ada", "ben", "guest"].map((id) => people.hue(id));
  expect(hues()).toEqual(["ada", "ben", "guest"].map(hueOf));
  await vi.runAllTimersAsync();
  expect(hues()).toEqual([0, hueOf("ben"), hueOf("guest")]);
});

test("a failed lookup is retried on the next use", async () => {
  ask.mockRejectedValueOnce(new Error("away"));
  people.of("ada");
  await vi.runAllTimersAsync();
  people.of("ada");
  await vi.runAllTimersAsync();
  expect([ask.mock.calls.length, people.of("ada")?.picture]).toEqual([2, "old"]);
});

test("an account has its present name wherever older data names it, also after a ban", async () => {
  const names = () => [
    people.label({ id: "cy", name: "Insult" }),
    people.nameOf({ user: "cy", name: "Insult" }),
    people.nameOf({ id: "guest", name: "Gus" }),
  ];
  ask.mockResolvedValueOnce([{ id: "cy", name: "Insult", account: true }]);
  names();
  await vi.runAllTimersAsync();
  // A lookup shows a banned user without an account.
  ask.mockResolvedValueOnce([{ id: "cy", name: "cy", account: false }]);
  listeners.get("person")!({ id: "cy", name: "cy", account: true });
  expect(names()).toEqual(["cy", "cy", "Gus"]);
  await vi.runAllTimersAsync();
  expect(names()).toEqual(["cy", "cy", "Gus"]);
});
