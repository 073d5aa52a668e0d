import type { Conversation, Post } from "@hubbub/client";
import { beforeEach, expect, test, vi } from "vitest";
import { Connection } from "../src/state/app/connection.svelte";
import { membersCover } from "../src/state/app/global-dialogs.svelte";
import type { Page } from "../src/state/app/page.svelte";
import { Home } from "../src/state/home/home.svelte";
import { Navigation } from "../src/state/room/navigation.svelte";
import type { Session } from "../src/state/room/session.svelte";
import type { VoiceClient } from "../src/state/app/voice-client";
import { Client, fakePage } from "./fakes";

const heard = vi.hoisted(() => vi.fn());
vi.mock("../src/state/app/tab-channel", () => ({ openTabChannel: () => undefined }));
vi.mock("../src/audio/chimes", () => ({
  Chimes: class {
    whisper = heard;
    close() {}
  },
}));

const me = { id: "u-me", name: "me" };
const ben = { id: "u-ben", name: "Ben" };
const conversation = (id: string, more: Partial<Conversation>): Conversation => ({
  id,
  kind: "direct",
  name: "",
  people: [me, ben],
  last: 9,
  lastAt: 9,
  changes: 9,
  read: 9,
  unread: 0,
  mentions: 0,
  notify: "all",
  latest: { seq: 9, from: ben, kind: "text", text: "nine" },
  ...more,
});
const all = [conversation("1", {}), conversation("2", { kind: "room", room: "tea", notify: "mentions" })];
const mention: Post = {
  conversation: "2",
  seq: 10,
  change: 10,
  from: ben,
  time: 10,
  kind: "text",
  text: "@me",
  mentions: [me.id],
};

let page: Page;
let home: Home;
let chat: { shown: boolean; panel: { open: () => void }; find: (seq: number) => void };
let say: (post: Post) => void;

beforeEach(() => {
  page = fakePage();
  page.preferences.sounds = true;
  vi.stubGlobal("location", { pathname: "/", search: "", hash: "" });
  vi.stubGlobal("history", { pushState: vi.fn() });
  heard.mockClear();
  chat = { shown: false, panel: { open: vi.fn(() => (chat.shown = true)) }, find: vi.fn() };
  const told = new Map<string, (...args: unknown[]) => void>();
  const conversations = {
    list: all,
    loaded: true,
    get: (id: string) => all.find((each) => each.id === id),
    on: (event: string, listener: () => void) => (told.set(event, listener), () => {}),
  };
  say = (post) => told.get("post")!(post, conversations.get(post.conversation));
  const client = Object.assign(new Client(), {
    conversations,
    roomList: { rooms: new Map(), on: () => () => {}, watch: () => () => {} },
    notifications: { told: vi.fn(), on: () => () => {} },
  }) as unknown as VoiceClient;
  const connection = new Connection(() => client);
  connection.open("me");
  connection.home = { account: me } as unknown as NonNullable<Connection["home"]>;
  const navigation = new Navigation({ open: null });
  navigation.go({ kind: "room", session: { roomInfo: { name: "tea" }, chat } as unknown as Session });
  home = new Home(page, connection, navigation);
  home.follow(client);
});

test.each([
  ["in the room with its chat closed", () => home.show({ kind: "room", room: "tea" }), 1],
  ["in the room with its chat open", () => (home.show({ kind: "room", room: "tea" }), (chat.shown = true)), 0],
  ["in another conversation", () => home.show({ kind: "conversation", id: "1" }), 1],
  [
    "in another window",
    () => (home.show({ kind: "room", room: "tea" }), (chat.shown = true), vi.stubGlobal("document", { hidden: true })),
    1,
  ],
])("a mention chimes %s", async (_, go, times) => {
  vi.useFakeTimers();
  go();
  say(mention);
  await vi.advanceTimersByTimeAsync(2000);
  vi.useRealTimers();
  expect(heard).toHaveBeenCalledTimes(times);
});

test("room messages without a mention, and those the room already chimed for, are silent", () => {
  const { mentions: _, ...post } = mention;
  say(post);
  say({ ...post, conversation: "1", room: "tea" });
  expect(heard).not.toHaveBeenCalled();
  say({ ...post, conversation: "1", seq: 11 });
  expect(heard).toHaveBeenCalledTimes(1);
});

test("a search result opens its message, even in the joined room with the chat closed", () => {
  home.showConversation("1", 3);
  expect([home.view, vi.mocked(chat.find).mock.calls]).toEqual([{ kind: "conversation", id: "1", seq: 3 }, []]);
  home.showConversation("2", 4);
  home.showConversation("2"); // a notification leads to the newest
  expect(home.view).toEqual({ kind: "room", room: "tea", seq: 9 });
  expect([chat.shown, vi.mocked(chat.find).mock.calls]).toEqual([true, [[4], [9]]]);
});

test("message permalinks", () => {
  vi.stubGlobal("location", { pathname: "/r/tea", search: "", hash: "#post=12" });
  home.syncFromUrl();
  expect(home.view).toEqual({ kind: "room", room: "tea", seq: 12 });
});

test("a conversation behind a phone's member list is not being read", () => {
  home.show({ kind: "conversation", id: "1" });
  const reading = [true, false].map((shown) => ((membersCover.shown = shown), home.reading?.id));
  expect(reading).toEqual([undefined, "1"]);
});

test("a sign-out forgets the rooms' titles, and keeps the lobby from opening the microphone", () => {
  page.titles.update([{ room: "p3", title: "Layoffs" }]);
  home.leave();
  expect([page.titles.of("p3"), page.leavesDevicesOff]).toEqual(["p3", true]);
});
