import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { Conversation, Post } from "../src/core/protocol.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer, settle } from "./fakes/server.js";

const [ann, bob, cy] = [
  { id: "u-ann", name: "Ann" },
  { id: "u-bob", name: "Bob" },
  { id: "u-cy", name: "Cy" },
] as const;
const post = (seq: number, text: string, more: Partial<Post> = {}): Post => ({
  ...{ conversation: "7", seq, change: seq, from: bob, time: seq, kind: "text", text },
  ...more,
});
let server: FakeServer;
let stored: Post[];
let group: Conversation;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  stored = [post(1, "one"), post(2, "two")];
  const counts = { last: 2, lastAt: 2, changes: 2, read: 2, unread: 0, mentions: 0 };
  group = { id: "7", kind: "group", name: "", people: [ann, bob, cy], notify: "all", ...counts };
  const home = { name: "", registration: "invite", lasting: true, passkeys: true, guests: false };
  server.answers["connect"] = () => ({ result: { ...server.welcome(false), home } });
  server.answers["conversations"] = () => ({ result: { conversations: [group] } });
  server.answers["posts"] = ({ params }) => ({
    result: { posts: stored.filter(({ change }) => change > Number(params["changed"] ?? 0)) },
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function connected() {
  const client = new Client({ url: "https://voice.example", name: "Ann", conversations: true });
  await client.connect();
  await settle();
  const timeline = client.conversations.timeline("7");
  await timeline.newest();
  return { client, texts: () => timeline.posts.map(({ text }) => text) };
}

it("shows the restored messages after a restore that has reused a seq and undone an edit", async () => {
  const { texts } = await connected();
  server.connection.notify("post", { post: post(1, "lost edit", { change: 3, edited: 3 }) });
  server.connection.close(1006);
  stored = [post(1, "one"), post(2, "new", { change: 100_002 })];
  group = { ...group, changes: 100_002 };
  await vi.advanceTimersByTimeAsync(600);
  server.connection.notify("post", { post: post(3, "live", { change: 100_003 }) });
  expect(texts()).toEqual(["one", "new", "live"]);
});

it("drops an erased user's messages, and requests nothing for a user whom it does not show", async () => {
  const { texts } = await connected();
  stored[1] = post(2, "", { change: 3, deleted: true });
  server.connection.notify("user_erased", { user: "u-unknown" });
  await settle();
  expect(texts()).toEqual(["one", "two"]);
  server.connection.notify("user_erased", { user: bob.id });
  await settle();
  expect(texts()).toEqual(["one", ""]);
});

it("shows nothing in place of purged messages, also of those that were not announced", async () => {
  const { texts } = await connected();
  const purged = { deleted: true, purged: true } as const;
  server.connection.notify("post", { post: post(2, "", { change: 3, ...purged }) });
  expect(texts()).toEqual(["one"]);
  stored = [post(2, "", { change: 3, ...purged })];
  server.connection.notify("posts_purged", { conversation: "7" });
  await settle();
  expect(texts()).toEqual([]);
  server.connection.notify("post", { post: post(3, "live", { change: 5 }) });
  expect(texts()).toEqual(["live"]);
});

/** Stores messages with these `seq`s, and pages through them like the server. Purged ones are the gaps. */
async function paged(...ranges: [from: number, to: number][]) {
  stored = ranges.flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, i) => post(from + i, "")));
  server.answers["posts"] = ({ params }) => {
    const { around, before, after } = params as Record<string, number | undefined>;
    if (after !== undefined) return { result: { posts: stored.filter(({ seq }) => seq > after).slice(0, 50) } };
    const later = stored.filter(({ seq }) => seq >= (around ?? Infinity)).slice(0, 25);
    const earlier = stored.filter(({ seq }) => seq < (around ?? before ?? Infinity)).slice(later.length - 50);
    return { result: { posts: [...earlier, ...later] } };
  };
  const client = new Client({ url: "https://voice.example", name: "Ann", conversations: true });
  await client.connect();
  await settle();
  return client.conversations.timeline("7");
}

it("follows new messages after opening at a purged one near the end", async () => {
  const timeline = await paged([5, 12], [163, 163]);
  await timeline.around(13);
  expect(timeline).toMatchObject({ hasOlder: false, hasNewer: false });
  server.connection.notify("post", { post: post(164, "live") });
  expect(timeline.posts.at(-1)?.text).toBe("live");
});

it("stays at the newest messages when asked for a purged one among them", async () => {
  const timeline = await paged([1, 100], [200, 239]);
  await timeline.newest();
  const { posts } = timeline;
  await timeline.around(150);
  expect(timeline.posts).toBe(posts);
  expect(timeline.hasNewer).toBe(false);
});

it("loads newer messages when a purge empties an older window", async () => {
  const timeline = await paged([1, 60]);
  await timeline.around(25);
  expect(timeline.hasNewer).toBe(true);
  for (const { seq } of stored.splice(0, 55))
    server.connection.notify("post", { post: post(seq, "", { change: 100 + seq, deleted: true, purged: true }) });
  await settle();
  expect(timeline.posts.map(({ seq }) => seq)).toEqual([56, 57, 58, 59, 60]);
  expect(timeline.hasNewer).toBe(false);
});

it("does not move a group up for a blocked user's message, nor show that in the list", async () => {
  const { client } = await connected();
  server.connection.notify("user_state", { status: "online", blocked: [cy] });
  await settle();
  server.connection.notify("post", { post: post(3, "three") });
  server.connection.notify("post", { post: post(4, "blocked", { from: cy }) });
  expect(client.conversations.get("7")).toMatchObject({ last: 4, lastAt: 3, latest: { text: "three" } });
});
