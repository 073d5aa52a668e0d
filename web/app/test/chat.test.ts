import type { Conversation, Post } from "@hubbub/client";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { fakeBrowser } from "../../client/test/fakes/browser";
import { FakeServer, settle } from "../../client/test/fakes/server";
import { AppClient } from "../src/state/app/client-chunk";
import { BlockFilter } from "../src/state/app/block-filter.svelte";
import { Drafts } from "../src/state/app/drafts";
import { Chat } from "../src/state/room/chat.svelte";
import type { SlowModeRule } from "../src/state/room/slow-mode.svelte";
import { Trays } from "../src/files/uploads/trays";

const bob = { id: "u-bob", name: "Bob" };
const cy = { id: "u-cy", name: "Cy" };
let server: FakeServer;
let kept: Post[];
let conversation: Conversation;
let client: AppClient;
let chat: Chat;
let slowMode: SlowModeRule;

/** Stores a post on the server, which does not tell the client. */
function keep(text: string, from = bob): Post {
  const seq = kept.length + 1;
  const post: Post = { conversation: "7", seq, change: seq, from, time: seq, kind: "text", text };
  kept.push(post);
  conversation = { ...conversation, last: seq, lastAt: seq, changes: seq, unread: seq - conversation.read };
  return post;
}

const tell = (post: Post) => server.connection.notify("post", { post });
const later = () => vi.advanceTimersByTimeAsync(3000);

/** A chat of a user who has blocked Cy. */
const newChat = () =>
  new Chat(client, {
    drafts: new Drafts(),
    trays: new Trays(),
    people: () => [],
    blockFilter: new BlockFilter(() => [cy]),
    slowMode: () => slowMode,
  });

beforeEach(async () => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  kept = [];
  conversation = {
    id: "7",
    kind: "group",
    name: "",
    people: [bob],
    last: 0,
    lastAt: 0,
    changes: 0,
    read: 0,
    unread: 0,
    mentions: 0,
    notify: "all",
  };
  const home = { name: "", registration: "invite", lasting: true, passkeys: true, guests: false };
  server.answers["connect"] = () => ({ result: { ...server.welcome(false), home } });
  server.answers["conversations"] = () => ({ result: { conversations: [conversation] } });
  server.answers["posts"] = ({ params }) => ({
    result: { posts: kept.slice(Number(params["changed"] ?? params["after"] ?? 0)) },
  });
  server.answers["read"] = ({ params }) => {
    const read = Number(params["seq"]);
    conversation = { ...conversation, read, unread: conversation.last - read };
    return { result: {} };
  };
  keep("one");
  client = new AppClient({ url: "https://voice.example", name: "Ann", conversations: true });
  await client.connect();
  await settle();
  slowMode = { interval: 0, exempt: false };
  chat = newChat();
  await chat.open("7");
  chat.watch(true);
  await later();
});

afterEach(async () => {
  chat.close();
  await client.close();
});

// In each case the list of conversations counts a post before the chat can show it.
describe.each<[string, () => void]>([
  [
    "are written while the line is broken",
    () => {
      server.connection.close(1006);
      keep("two");
      keep("three");
    },
  ],
  ["overtake each other", () => [keep("two"), keep("three")].reverse().forEach(tell)],
  [
    "come after one that was lost",
    () => {
      keep("two");
      tell(keep("three"));
    },
  ],
  [
    "come after the news of their room",
    () => {
      const posts = [keep("two"), keep("three")];
      server.connection.notify("conversation", { conversation: { id: "7", last: 3, lastAt: 3 } });
      posts.forEach(tell);
    },
  ],
])("messages that %s", (_, happen) => {
  test("are read on all devices while the end is in view", async () => {
    let changes = 0;
    client.conversations.on("list", () => changes++);
    happen();
    await later();
    expect(chat.entries.map(({ text }) => text)).toEqual(["one", "two", "three"]);
    expect(changes).toBeLessThan(5);
    expect({ unread: chat.unread, read: conversation.read }).toEqual({ unread: 0, read: 3 });
  });

  test("stay unread while it is not", async () => {
    chat.watch(false);
    happen();
    await later();
    expect({ unread: chat.unread, read: conversation.read }).toEqual({ unread: 2, read: 1 });
  });
});

test("a blocked user reaches no view of the chat", async () => {
  const heard = (chat.onmessage = vi.fn());
  const post = keep("secret", cy);
  server.answers["pins"] = () => ({ result: { posts: [post] } });
  tell(post);
  for (const user of [bob, cy]) server.connection.notify("typing", { conversation: "7", user });
  await Promise.all([chat.loadPins(), settle()]);
  expect([chat.entries.at(-1)?.text, chat.messageAt(2)?.text, chat.pins, chat.typing]).toEqual(["", "", [], [bob]]);
  expect(heard).not.toHaveBeenCalled();
  chat.reveal(chat.entries);
  expect(chat.messageAt(2)?.text).toBe("secret");
});

describe("slow mode", () => {
  beforeEach(() => {
    slowMode = { interval: 30, exempt: false };
    server.answers["post"] = () => ({ result: { seq: 2, change: 2, time: 2 } });
  });

  test("counts down from a message, also after the chat was reopened", async () => {
    chat.sendMessage("two");
    await later();
    chat.close();
    chat = newChat();
    await chat.open("7");
    expect(chat.slowMode.secondsLeft).toBe(27);
    await vi.advanceTimersByTimeAsync(27_000);
    expect(chat.slowMode.secondsLeft).toBe(0);
  });

  test("does not hold back a host", () => {
    slowMode = { interval: 30, exempt: true };
    chat.sendMessage("two");
    expect(chat.slowMode.secondsLeft).toBe(0);
  });

  test("takes the server's wait, and returns a refused reply to the composer", async () => {
    server.answers["post"] = () => ({
      error: { code: 429, message: "slow mode is on", data: { reason: "rate_limited", retryAfter: 12_000 } },
    });
    chat.startReply(chat.entries[0]!);
    chat.sendMessage("two");
    await later();
    expect([chat.draft, chat.replying?.seq, chat.entries.length]).toEqual(["two", 1, 1]);
    expect(chat.slowMode.secondsLeft).toBe(9);
  });

  test("does not count a message that failed", async () => {
    server.answers["post"] = () => ({ error: { code: 400, message: "", data: { reason: "invalid" } } });
    chat.sendMessage("two");
    await later();
    expect([chat.entries.at(-1)?.delivery, chat.slowMode.secondsLeft]).toEqual(["failed", 0]);
  });
});
