import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { App } from "../src/state/app.svelte";
import { TabMemory } from "../src/state/app/tab-memory";
import type { VoiceClient } from "../src/state/app/voice-client";
import { safeHref } from "../src/text/key-address";
import { toRoomName } from "../src/text/room-name";
import { Client, fakePage, Room } from "./fakes";

const key = "Zk3_pQ7x-Lm9aB2cVt8RhQ";
const link = `http://localhost/r/tea#k=${key}`;
let stored: { local: Map<string, string>; session: Map<string, string> };

const storageOver = (items: Map<string, string>) => ({
  getItem: (name: string) => items.get(name) ?? null,
  setItem: (name: string, value: string) => items.set(name, value),
  removeItem: (name: string) => items.delete(name),
});

/** Opens a tab on the same device. */
function open(address: string): { app: App; client: Client } {
  fakePage();
  const go = (_state: unknown, _title: string, to: string) => vi.stubGlobal("location", new URL(to, link));
  go(null, "", address);
  vi.stubGlobal("history", { pushState: go, replaceState: go });
  vi.stubGlobal("localStorage", storageOver(stored.local));
  vi.stubGlobal("sessionStorage", storageOver(stored.session));
  vi.stubGlobal(
    "BroadcastChannel",
    class extends EventTarget {
      postMessage(): void {}
    },
  );
  const client = new Client();
  client.join.mockImplementation((name, options) =>
    Promise.resolve(Object.assign(new Room(), { name, key: (options as { key?: string }).key })),
  );
  const app = new App(() => client as unknown as VoiceClient);
  app.page.preferences.name = "me";
  app.page.preferences.joinAs = "listen";
  return { app, client };
}

async function answer({ page }: App, choice: "yes" | "alternative" | "cancel"): Promise<void> {
  await vi.waitUntil(() => page.confirmation.question, { interval: 1 });
  page.confirmation.answer(choice);
}

beforeEach(() => void (stored = { local: new Map(), session: new Map() }));
afterEach(() => void vi.unstubAllGlobals());

test.each([
  [`/r/tea%23k=${key}`, true],
  [`/r/tea%2523k%253D${key}`, true],
  [`/r/tea?k=${key}`, true],
  [`/r/tea?%23k=${key}`, true],
  [`/r/teak${key}`, true],
  [`/r/tea%EF%BC%83k%EF%BC%9D${key}`, true],
  [`/r/tea#K=${key}`, false],
  [`/r/tea#k%3D${key}`, false],
  [`/r/tea#${key}`, false],
])("%s is repaired", async (address, exposed) => {
  const { app, client } = open(address);
  expect([location.href, app.page.keys.isExposed("tea")]).toEqual([link, exposed]);
  await app.rooms.join(true);
  expect(client.join.mock.calls).toMatchObject([["tea", { key }]]);
});

test.each([`/r/tea%23k=${key.slice(0, 9)}`, "/r/tea%23k=", "/r/tea?k=abc", "/r/tea#k", "/r/tea#K="])(
  "%s joins nothing",
  async (address) => {
    const { app, client } = open(address);
    await app.rooms.join(true);
    expect([location.pathname + location.search, client.join.mock.calls]).toEqual(["/r/tea", []]);
    expect(app.navigation.place).toMatchObject({ reason: "wrong_key" });
  },
);

test("a link that is typed into the room field never puts its key into the name", () => {
  for (let typed = link.indexOf("#"); typed <= link.length; typed++)
    expect(toRoomName(link.slice(0, typed))).toBe("tea");
});

test("another tab asks before it enters the room unencrypted, until the user has agreed", async () => {
  open(link);
  const { app, client } = open("/r/Tea");
  await Promise.all([app.rooms.joinFromList("Tea", true), answer(app, "cancel")]);
  expect(client.join).not.toHaveBeenCalled();
  await Promise.all([app.rooms.join(true), answer(app, "yes")]);
  expect([client.join.mock.calls.length, open("/").app.page.keys.isEncrypted("tea")]).toEqual([1, false]);
});

test("a move into a room that is known as encrypted asks, and cancelling stays", async () => {
  open(link);
  const { app } = open("/r/lounge");
  await app.rooms.join(true);
  await Promise.all([app.rooms.moveTo({ by: "Eve", from: "lounge", room: "tea" }), answer(app, "cancel")]);
  expect(app.navigation.room).toBe("lounge");
});

test("signing out drops the stored room names and the keys", () => {
  const { app } = open(link);
  history.pushState(null, "", "/");
  app.home.leave();
  const left = [...stored.local.keys()].filter((name) => !name.startsWith("hubbub.preference"));
  expect([app.page.keys.of("tea"), left]).toEqual([undefined, []]);
});

test.each([true, false])("storage holds neither key nor whispers when the tab goes away (left: %s)", async (left) => {
  const { app, client } = open(link);
  await app.rooms.join(true);
  const whisper = { id: "w1", from: { id: "u-ben", name: "Ben" }, to: "u-me", time: 1, room: "tea" };
  client.emit("whisper", { ...whisper, text: "secret whisper", encrypted: true });
  expect(app.navigation.session!.chat.entries).toHaveLength(1);
  app.navigation.session!.chat.draft = "secret draft";
  if (left) app.rooms.leave();
  window.dispatchEvent(new Event("pagehide"));
  expect(stored.session.has("hubbub.stay")).toBe(!left);
  expect([...stored.session.values(), ...stored.local.values()].join()).not.toMatch(new RegExp(`secret|${key}`));
});

test("a key crosses a sign-in redirect, as it does in what an earlier release saved", () => {
  const { memory } = open(link).app.page;
  memory.carriedRoom = "tea";
  memory.save();
  const next = new TabMemory();
  next.load();
  expect([next.keys.of("tea"), stored.session.size]).toEqual([key, 0]);
});

test("a reload that lost the fragment does not resume unencrypted, even if the device forgot the room", async () => {
  await open(link).app.rooms.join(true);
  window.dispatchEvent(new Event("pagehide"));
  stored.local.clear();
  const { app, client } = open("/r/tea");
  await answer(app, "cancel");
  await vi.waitUntil(() => app.navigation.place.kind === "lobby", { interval: 1 });
  expect(client.join).not.toHaveBeenCalled();
});

test("a damaged link in a message is repaired before it is followed", () => {
  open("/");
  const other = `https://example.org/r/tea?k=${key}`;
  expect([link.replace("#", "%23"), link, other].map(safeHref)).toEqual([`/r/tea#k=${key}`, link, other]);
});

test("a new key replaces the one in the address bar", () => {
  open(link).app.page.keys.replace("tea", "new");
  expect(location.hash).toBe("#k=new");
});

test("consent to a draft covers one request, and searches never ask", async () => {
  const { app } = open("/");
  const { keyConsent } = app.page;
  expect(await keyConsent.decide({ action: "search", texts: [link] })).toBe("strip");
  await Promise.all([keyConsent.review(`/w Ben ${link}`), answer(app, "yes")]);
  const request = { action: "whisper", texts: [link] };
  expect(await keyConsent.decide(request)).toBe("send");
  expect((await Promise.all([keyConsent.decide(request), answer(app, "cancel")]))[0]).toBe("cancel");
});

test("a device refuses a link that it has seen replaced, and stores no key", async () => {
  const next = "EBESExQVFhcYGRobHB0eHw";
  const first = open(link);
  await first.app.rooms.join(true);
  ((await first.client.join.mock.results[0]!.value) as Room).emit("key", next, "u-me");
  await vi.waitUntil(() => stored.local.has("hubbub.replaced-keys"), { interval: 1 });
  for (const secret of [key, next]) expect([...stored.local.values()].join()).not.toContain(secret);

  const { app, client } = open(link);
  await app.rooms.join(true);
  expect([client.join.mock.calls, app.navigation.place]).toEqual([
    [],
    { kind: "ended", reason: "key_changed", room: "tea" },
  ]);
  const current = open(`/r/tea#k=${next}`);
  await current.app.rooms.join(true);
  expect(current.app.navigation.place.kind).toBe("room");
});
