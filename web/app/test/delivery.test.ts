import type { Conversation, Post } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { fakeBrowser } from "../../client/test/fakes/browser";
import { FakeServer, settle } from "../../client/test/fakes/server";
import { AppClient } from "../src/state/app/client-chunk";
import { Trays } from "../src/files/uploads/trays";
import { Language } from "../src/i18n/language.svelte";
import { BlockFilter } from "../src/state/app/block-filter.svelte";
import { Drafts } from "../src/state/app/drafts";
import type { Toasts } from "../src/state/app/toasts.svelte";
import { Chat } from "../src/state/room/chat.svelte";
import { Mentions } from "../src/state/room/mentions.svelte";

const [bob, cy, otherCy] = [
  { id: "u-bob", name: "Bob" },
  { id: "u-cy", name: "Cy" },
  { id: "u-cy2", name: "Cy" },
];
const post = (seq: number, from = bob): Post => ({
  conversation: "7",
  seq,
  change: seq,
  from,
  time: seq,
  kind: "text",
  text: "hi",
});
const toast = vi.fn();
const page = { language: new Language(() => "en"), toasts: { show: toast } as unknown as Toasts };
const later = () => vi.advanceTimersByTimeAsync(3000);
let server: FakeServer;
let room: Conversation;
let client: AppClient;
let chat: Chat;
let sent: Record<string, unknown>;

beforeEach(async () => {
  vi.useFakeTimers();
  fakeBrowser();
  toast.mockClear();
  server = new FakeServer();
  const counts = { last: 2, lastAt: 2, changes: 2, read: 2, unread: 0, mentions: 0 };
  room = { id: "7", kind: "room", room: "tea", name: "", people: [], notify: "mentions", ...counts };
  const readUpTo = (read: number) => (room = { ...room, read, unread: room.last - read });
  const home = { name: "", registration: "invite", lasting: true, passkeys: true, guests: false };
  server.answers["connect"] = () => ({ result: { ...server.welcome(false), home } });
  server.answers["conversations"] = () => ({ result: { conversations: [room] } });
  server.answers["posts"] = () => ({ result: { posts: [post(1), post(2)] } });
  server.answers["read"] = ({ params }) => (readUpTo(Number(params["seq"])), { result: {} });
  server.answers["mark_unread"] = ({ params }) => ({ result: { conversation: readUpTo(Number(params["seq"]) - 1) } });
  server.answers["post"] = ({ params }) => {
    sent = params;
    const unreached = [{ id: "*", name: "everyone", reason: "forbidden" }];
    return { result: { seq: 3, change: 3, time: 3, ...(params["text"] === "@everyone" && { unreached }) } };
  };
  client = new AppClient({ url: "https://voice.example", name: "Ann", conversations: true });
  await client.connect();
  await settle();
  chat = new Chat(client, {
    drafts: new Drafts(),
    trays: new Trays(),
    people: () => [cy, otherCy],
    mentionRules: { page, mayMentionAll: () => false },
    blockFilter: new BlockFilter(() => []),
  });
  await chat.open("7");
  chat.shown = true;
  chat.watch(true);
});

afterEach(async () => {
  chat.close();
  await client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([
  ["here", () => client.conversations.markUnread("7", 2)],
  [
    "on another device",
    () => {
      room = { ...room, read: 1, unread: 1 };
      server.connection.notify("read", { conversation: "7", seq: 1, unread: 1, mentions: 0, markedUnread: true });
      return Promise.resolve();
    },
  ],
])("what is marked as unread %s stays so while the chat is open", async (_, mark) => {
  await mark();
  await later();
  chat.watch(false);
  chat.watch(true);
  await later();
  expect([room.read, chat.unread, chat.blocks.map(({ kind }) => kind)]).toEqual([
    1,
    1,
    expect.arrayContaining(["unread"]),
  ]);
  chat.shown = false;
  chat.shown = true;
  chat.watch(true);
  await later();
  expect([room.read, chat.unread]).toEqual([2, 0]);
});

test("a receipt that is still waiting does not undo marking as unread", async () => {
  room = { ...room, last: 3 };
  server.connection.notify("post", { post: post(3) });
  await settle();
  await client.conversations.markUnread("7", 3);
  await later();
  expect([room.read, chat.unread]).toEqual([2, 1]);
});

test("a blocked user's messages are not counted", async () => {
  chat.watch(false);
  server.connection.notify("user_state", { status: "online", blocked: [cy] });
  await settle();
  server.connection.notify("post", { post: post(3, cy) });
  await settle();
  expect(chat.unread).toBe(0);
  room = { ...room, last: 5, unread: 1 };
  server.connection.notify("conversation", { conversation: { id: "7", last: 5, lastAt: 5, recount: true } });
  await settle();
  expect(chat.unread).toBe(1);
});

test("a room that the list lacks is fetched when it has a message", async () => {
  room = { ...room, id: "8", room: "news", unread: 1 };
  server.connection.notify("conversation", { conversation: { id: "8", last: 2, lastAt: 2 } });
  await settle();
  expect(client.conversations.list.map(({ id, unread }) => [id, unread])).toEqual([
    ["8", 1],
    ["7", 0],
  ]);
});

test("the server resolves names, and a pick decides between namesakes", async () => {
  chat.mentions.pick(otherCy);
  chat.sendMessage("@Cy @Dee `@Bob`");
  await settle();
  expect(sent).toMatchObject({ parseMentions: true, mentions: [otherCy.id], mentionNames: [otherCy] });
});

test("the sender learns of a mention that was not allowed", async () => {
  chat.sendMessage("@everyone");
  await settle();
  expect(toast).toHaveBeenCalledExactlyOnceWith(expect.stringContaining("@everyone"));
  expect(chat.mentions.in(chat.entries.at(-1)!)).toEqual([]);
});

test("in an ephemeral room readers resolve mentions, and only hosts mention everybody", () => {
  const rules = { page, mayMentionAll: () => true, isHost: (user: string) => user === bob.id };
  const mentions = new Mentions(client, { conversation: () => undefined, people: () => [], rules });
  const { id, name } = client.user!;
  expect(mentions.resolve(`@here @${name}`, bob).mentions).toEqual(["*", id]);
  expect(mentions.resolve(`@everyone \`@${name}\``, cy).mentions).toEqual([]);
  expect(mentions.people.map((one) => one.name)).toEqual(["everyone", "here"]);
});
