import type { Conversation, RoomSummary } from "@hubbub/client";
import { expect, test } from "vitest";
import { Switcher } from "../src/state/home/switcher.svelte";
import { adjacent, isUnread, rank, type Destination } from "../src/text/destinations";
import { Match, matchOf } from "../src/text/fuzzy";
import { placeMenu } from "../src/ui/context-menu";
import { navigationKeyOf } from "../src/ui/navigation-keys";

const room = (name: string, conversation?: Partial<Conversation>): Destination => ({
  key: `/r/${name}`,
  title: name,
  aliases: [],
  room: { name } as RoomSummary,
  conversation: conversation as Conversation | undefined,
});
const all = [room("community"), room("muted", { unread: 3, notify: "nothing" }), room("news", { unread: 1 })];

test.each([
  ["cafe", "Café", Match.exact],
  ["ＤＥＮ", "den", Match.exact],
  ["reading c", "reading-circle", Match.start],
  ["circ read", "reading-circle", Match.words],
  ["评审", "设计评审", Match.inside],
  ["🎮", "games 🎮", Match.words],
  ["gnrl", "general", Match.letters],
  ["genreal", "general", Match.typo],
  ["genneral", "general", Match.typo],
  ["ganeral", "general", Match.typo],
  ["music", "general", Match.none],
  ["(", "general", Match.none],
])("%s matches %s with %i", (query, name, expected) => {
  expect(matchOf(query, name)).toBe(expected);
});

test("recent destinations come first, then unread ones, and a prefix selects the kind", () => {
  const titles = (query: string) => rank(all, query, ["/r/muted"]).map(({ destination }) => destination.title);
  expect(titles("")).toEqual(["muted", "news", "community"]);
  expect(titles("#new")).toEqual(["news"]);
  expect(titles("@new")).toEqual([]);
});

test("Enter right after typing a name waits for the accounts", async () => {
  const switcher = new Switcher(all, [], () => Promise.resolve([{ id: "u", name: "Cy" }]));
  switcher.setQuery("cy");
  expect((await switcher.choose())?.title).toBe("Cy");
});

test("a switcher that was closed while it waited chooses nothing", async () => {
  const switcher = new Switcher(all, [], () => Promise.resolve([{ id: "u", name: "Cy" }]));
  switcher.setQuery("cy");
  const chosen = switcher.choose();
  switcher.stop();
  expect(await chosen).toBeUndefined();
});

test("stepping goes round, and skips muted rooms among the unread", () => {
  const view = { kind: "room", room: "community" } as const;
  const unread = ({ conversation }: Destination) => isUnread(conversation);
  expect(adjacent(all, view, -1, () => true)?.title).toBe("news");
  expect(adjacent(all, { kind: "start" }, 1, () => true)?.title).toBe("community");
  expect(adjacent(all, view, 1, unread)?.title).toBe("news");
  expect(adjacent(all, { kind: "room", room: "news" }, 1, unread)).toBeUndefined();
});

test("navigation leaves text editing, lists and input methods their keys", () => {
  const none = { ctrlKey: false, metaKey: false, altKey: false, shiftKey: false, isComposing: false };
  const k = { ...none, key: "k", code: "KeyK", getModifierState: () => false };
  const down = { ...k, key: "ArrowDown", code: "ArrowDown", altKey: true };
  expect(navigationKeyOf(down, "text", false)).toEqual({ kind: "step", step: 1, unread: false });
  expect(navigationKeyOf({ ...down, shiftKey: true }, "other", true)).toEqual({ kind: "step", step: 1, unread: true });
  expect(navigationKeyOf({ ...k, metaKey: true }, "text", true)).toEqual({ kind: "switcher" });
  expect(navigationKeyOf({ ...k, key: "л", ctrlKey: true }, "text", false)).toEqual({ kind: "switcher" });
  expect(navigationKeyOf(down, "text", true)).toBeUndefined();
  expect(navigationKeyOf(down, "list", false)).toBeUndefined();
  expect(navigationKeyOf({ ...down, isComposing: true }, "other", false)).toBeUndefined();
  expect(navigationKeyOf({ ...k, ctrlKey: true }, "text", true)).toBeUndefined();
  expect(navigationKeyOf({ ...k, ctrlKey: true, shiftKey: true }, "other", false)).toBeUndefined();
  const enter = { ...k, key: "Enter", code: "Enter", ctrlKey: true };
  expect(navigationKeyOf({ ...enter, shiftKey: true }, "text", false)).toEqual({ kind: "join" });
  expect(navigationKeyOf(enter, "text", false)).toBeUndefined();
});

test("a menu flips or shifts to stay in the viewport", () => {
  const place = (x: number, y: number, height: number) =>
    placeMenu({ left: x, right: x, top: y, bottom: y }, { width: 200, height }, { width: 800, height: 600 });
  expect(place(100, 100, 300)).toEqual({ left: 100, top: 102 });
  expect(place(790, 590, 300)).toEqual({ left: 590, top: 288 });
  expect(place(100, 300, 500)).toEqual({ left: 100, top: 92 });
});
