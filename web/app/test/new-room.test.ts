import { HubbubError, type RoomSummary } from "@hubbub/client";
import { expect, test, vi } from "vitest";
import { accessIn, createNamed, isDuplicate } from "../src/room-settings/new-room";

const room = (name: string, lasting: object) =>
  ({ name, participants: 0, lasting: { name, ...lasting } }) as RoomSummary;
const rooms = [
  room("general", { title: "💬・general", enter: "invited", textOnly: true }),
  room("mods", { category: "Staff", enter: "invited", textOnly: true }),
  room("plans", { category: "Club", enter: "invited" }),
  room("lounge", { category: "Club", enter: "members" }),
  room("stage", { category: "Open", enter: "link" }),
  room("backstage", { category: "Open", enter: "invited" }),
];

test.each([
  [" staff", "link", "invited"],
  ["Club", "link", "members"],
  ["Open", "link", "link"],
  ["Open", "invited", "invited"],
  ["New", "link", "link"],
  ["", "link", "link"],
] as const)("in the category %j, the access %s becomes %s", (category, chosen, access) =>
  expect(accessIn(rooms, category, chosen)).toBe(access),
);

test.each([
  ["Mods", "staff", true, true],
  ["Mods", "Staff", false, false],
  ["mods", "Club", true, false],
  ["General", "", true, false],
])("%s in %j with textOnly %s is a duplicate: %s", (title, category, textOnly, duplicate) =>
  expect(isDuplicate(rooms, title, { category, textOnly })).toBe(duplicate),
);

const refusal = (reason: string) => Object.assign(Object.create(HubbubError.prototype) as HubbubError, { reason });

test("a taken name gets a suffix, also if its room is hidden", async () => {
  const create = vi.fn().mockRejectedValueOnce(refusal("conflict"));
  expect(await createNamed(rooms, "General", create)).toBe("General-3");
  expect(create.mock.calls).toEqual([["General-2"], ["General-3"]]);
});

test("a new room does not take over an occupied ephemeral room", async () => {
  expect(await createNamed([{ name: "staff", participants: 1 }], "staff", vi.fn())).toBe("staff-2");
});

test("the suffix fits the longest name", async () => {
  const name = "茶".repeat(64);
  expect(await createNamed([room(name, {})], name, vi.fn())).toBe(`${"茶".repeat(58)}-2`);
});

test.each([
  ["conflict", 5],
  ["forbidden", 1],
])("it gives up on %s after %i requests", async (reason, requests) => {
  const create = vi.fn().mockRejectedValue(refusal(reason));
  await expect(createNamed(rooms, "Tea", create)).rejects.toMatchObject({ reason });
  expect(create).toHaveBeenCalledTimes(requests);
});
