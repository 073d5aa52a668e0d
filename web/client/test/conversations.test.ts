import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { Conversation, Post } from "../src/core/protocol.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer, settle, type Request } from "./fakes/server.js";

const ann = { id: "u-ann", name: "Ann" };
const bob = { id: "u-bob", name: "Bob" };
let server: FakeServer;
let kept: Post[];
let conversation: Conversation;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  kept = [];
  conversation = {
    id: "7",
    kind: "direct",
    name: "",
    people: [ann, bob],
    last: 0,
    lastAt: 0,
    changes: 0,
    read: 0,
    unread: 0,
    mentions: 0,
    notify: "all",
  };
  server.answers["connect"] = () => ({
    result: {
      ...server.welcome(false),
      home: { name: "", registration: "invite", lasting: true, passkeys: true, guests: false },
    },
  });
  server.answers["conversations"] = () => ({ result: { conversations: [conversation] } });
  server.answers["posts"] = ({ params }) => ({ result: { posts: find(params as Record<string, number>) } });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function find({ before, after, changed, limit = 50 }: Record<string, number | undefined>): Post[] {
  if (changed !== undefined)
    return kept
      .filter((p) => p.change > changed)
      .sort((a, b) => a.change - b.change)
      .slice(0, limit);
  if (after !== undefined) return kept.filter((p) => p.seq > after).slice(0, limit);
  return kept.filter((p) => p.seq < (before ?? Infinity)).slice(-limit);
}

/** Stores a message on the server. `broadcast` also notifies the client. */
function addPost(
  text: string,
  { from = bob, broadcast = true, ...more }: Partial<Post> & { broadcast?: boolean } = {},
): Post {
  const seq = (kept.at(-1)?.seq ?? 0) + 1;
  conversation = { ...conversation, last: seq, lastAt: seq, changes: conversation.changes + 1 };
  const post: Post = {
    conversation: "7",
    seq,
    change: conversation.changes,
    from,
    time: seq,
    kind: "text",
    text,
    ...more,
  };
  kept.push(post);
  if (broadcast) server.connection.notify("post", { post });
  return post;
}

function change(seq: number, changes: Partial<Post>, broadcast = true): void {
  conversation = { ...conversation, changes: conversation.changes + 1 };
  const post = { ...kept[seq - 1]!, ...changes, change: conversation.changes };
  kept[seq - 1] = post;
  if (broadcast) server.connection.notify("post", { post });
}

async function connected() {
  const client = new Client({ url: "https://voice.example", name: "Ann", conversations: true });
  await client.connect();
  await settle();
  const timeline = client.conversations.timeline("7");
  const emitted: string[] = [];
  timeline.on("post", ({ text }) => emitted.push(text));
  await timeline.newest();
  return { client, timeline, emitted, texts: () => timeline.posts.map(({ text }) => text) };
}

const soon = () => vi.advanceTimersByTimeAsync(600);
const respondToPost = ({ params }: Request) => {
  const { seq, change, time } = addPost(String(params["text"]), { from: ann, broadcast: false });
  return { result: { seq, change, time } };
};

describe("a conversation", () => {
  it("orders and deduplicates messages", async () => {
    const { texts, emitted } = await connected();
    const one = addPost("one", { broadcast: false });
    addPost("two");
    expect(texts()).toEqual([]);
    server.connection.notify("post", { post: one });
    server.connection.notify("post", { post: one });
    expect([texts(), emitted]).toEqual([
      ["one", "two"],
      ["one", "two"],
    ]);
  });

  it("fetches a gap that persists for a second", async () => {
    const { texts } = await connected();
    addPost("one", { broadcast: false });
    addPost("two");
    await vi.advanceTimersByTimeAsync(900);
    expect(texts()).toEqual([]);
    await vi.advanceTimersByTimeAsync(200);
    expect(texts()).toEqual(["one", "two"]);
  });

  it("catches up on new and changed messages once after a reconnect", async () => {
    const { texts, emitted } = await connected();
    addPost("one");
    addPost("two");
    server.connection.close(1006);
    addPost("three", { broadcast: false });
    change(1, { text: "ONE", edited: 9 }, false);
    change(2, { text: "", deleted: true }, false);
    await soon();
    expect([texts(), emitted]).toEqual([
      ["ONE", "", "three"],
      ["one", "two", "three"],
    ]);
  });

  it.each([1, 3])("drops the messages that a restore has lost, with %i new ones", async (count) => {
    const { texts } = await connected();
    for (const text of ["kept", "lost", "lost"]) addPost(text);
    server.connection.close(1006);
    kept.length = 1;
    conversation = { ...conversation, last: 1, changes: 100_001 };
    for (let i = 0; i < count; i++) addPost("new", { broadcast: false });
    await soon();
    addPost("live");
    expect(texts()).toEqual(["kept", ...Array<string>(count).fill("new"), "live"]);
  });

  it("drops the messages that a new retention period deletes", async () => {
    const { client, texts } = await connected();
    addPost("old");
    server.connection.notify("server_changed", { retentionDays: 30 });
    expect(texts()).toEqual([]);
    expect(client.conversations.get("7")).toMatchObject({ unread: 0 });
    expect(client.conversations.get("7")?.latest).toBeUndefined();
  });

  it("drops the messages of an account that it has deleted", async () => {
    const { client, texts } = await connected();
    addPost("private");
    change(1, { text: "", deleted: true }, false);
    server.answers["remove_account"] = () => ({ result: {} });
    await client.admin.removeAccount(bob.id, "password");
    await soon();
    expect(texts()).toEqual([""]);
  });

  it("shows messages immediately when retention is off", async () => {
    for (let i = 0; i < 9; i++) addPost("forgotten", { broadcast: false });
    server.answers["posts"] = () => ({ result: { posts: [] } });
    const { texts } = await connected();
    addPost("now");
    expect(texts()).toEqual(["now"]);
  });

  it("finds the first message since a time, even if older ones expired", async () => {
    for (let i = 1; i <= 120; i++) addPost(`p${i}`, { broadcast: false });
    kept = kept.slice(30);
    const { timeline } = await connected();
    expect(await Promise.all([0, 31, 77.5, 120, 121].map((time) => timeline.since(time)))).toEqual([
      31,
      31,
      78,
      120,
      undefined,
    ]);
  });

  it("loads a long history page by page", async () => {
    for (let i = 1; i <= 120; i++) addPost(`p${i}`, { broadcast: false });
    const { timeline, texts } = await connected();
    expect([texts()[0], timeline.hasOlder]).toEqual(["p71", true]);
    await Promise.all([timeline.older(), timeline.older()]);
    expect([texts()[0], texts().length, timeline.hasOlder]).toEqual(["p1", 120, false]);
  });

  it("shows an own message immediately, and keeps its key once it has a seq", async () => {
    const { timeline } = await connected();
    server.answers["post"] = respondToPost;
    timeline.send("hello", { reply: 3, mentions: ["u-bob"] });
    const [draft] = timeline.posts;
    expect(draft).toMatchObject({ text: "hello", seq: 0, status: "sending", reply: 3 });
    await settle();
    expect(timeline.posts).toMatchObject([
      { key: draft!.key, text: "hello", seq: 1, status: "sent", reply: 3, mentions: ["u-bob"] },
    ]);
  });

  it("shows a message once when the notification precedes the response", async () => {
    const { timeline } = await connected();
    server.answers["post"] = ({ params }) => {
      const { seq, change, time } = addPost(String(params["text"]), { from: ann });
      return { result: { seq, change, time } };
    };
    timeline.send("hello");
    await settle();
    expect(timeline.posts).toHaveLength(1);
  });

  it("resends with the same nonce after a reconnect, and retries failures on request", async () => {
    const { timeline } = await connected();
    server.answers["post"] = () => "pending";
    timeline.send("hello");
    await settle();
    const nonce = server.connection.last("post")?.params["nonce"];
    server.answers["post"] = () => ({ error: { code: 413, message: "long", data: { reason: "too_large" } } });
    server.connection.close(1006);
    await soon();
    expect(server.connection.last("post")?.params["nonce"]).toBe(nonce);
    expect(timeline.posts).toMatchObject([{ status: "failed" }]);
    server.answers["post"] = respondToPost;
    timeline.retry(timeline.posts[0]!.key);
    await settle();
    expect(timeline.posts).toMatchObject([{ status: "sent", seq: 1 }]);
  });

  it("shows a message that is not stored yet, and replaces it with the stored one", async () => {
    const { timeline, emitted } = await connected();
    server.answers["post"] = () => ({ result: { seq: 0, change: 0, time: 5, pending: "x1" } });
    timeline.send("mine");
    await settle();
    server.connection.notify("post", {
      post: { conversation: "7", seq: 0, change: 0, from: bob, time: 6, kind: "text", text: "theirs", pending: "x2" },
    });
    const keys = timeline.posts.map(({ key }) => key);
    expect(timeline.posts.map(({ status }) => status)).toEqual(["unkept", "unkept"]);
    addPost("mine", { from: ann, pending: "x1" });
    addPost("theirs", { pending: "x2" });
    expect(timeline.posts).toMatchObject([
      { seq: 1, status: "sent", key: keys[0] },
      { seq: 2, status: "sent", key: keys[1] },
    ]);
    expect(emitted).toEqual(["theirs"]);
  });

  it("shows a typing indicator until the message arrives", async () => {
    const { timeline } = await connected();
    server.connection.notify("typing", { conversation: "7", user: bob });
    expect(timeline.typing).toEqual([bob]);
    addPost("there");
    expect(timeline.typing).toEqual([]);
    server.connection.notify("typing", { conversation: "7", user: bob });
    await vi.advanceTimersByTimeAsync(5_000);
    expect(timeline.typing).toEqual([]);
    timeline.type();
    timeline.type();
    expect(server.connection.count("typing")).toBe(1);
  });
});

describe("the conversation list", () => {
  it("counts unread messages and mentions until read on any device", async () => {
    const { client } = await connected();
    const counts = () => client.conversations.list.map(({ unread, mentions }) => [unread, mentions]);
    addPost("one");
    addPost("two", { mentions: ["u-ann"] });
    addPost("mine", { from: ann });
    expect(counts()).toEqual([[2, 1]]);
    client.conversations.read("7", 3);
    client.conversations.read("7", 3);
    expect(counts()).toEqual([[0, 0]]);
    await soon();
    expect(server.connection.requests.filter(({ method }) => method === "read").map(({ params }) => params)).toEqual([
      { conversation: "7", seq: 3 },
    ]);
    addPost("four");
    server.connection.notify("read", { conversation: "7", seq: 4, unread: 0, mentions: 0 });
    expect(counts()).toEqual([[0, 0]]);
  });

  it.each([
    ["room", 2],
    ["group", 2],
    ["direct", 1],
  ] as const)("of kind %s counts %i unread when the first of two posts is missing", async (kind, unread) => {
    conversation = { ...conversation, kind };
    const { client } = await connected();
    addPost("overtaken, or our own whisper", { broadcast: false });
    addPost("two");
    expect(client.conversations.get("7")?.unread).toBe(unread);
  });

  it("tracks the latest message through changes", async () => {
    const { client } = await connected();
    const latest = () => client.conversations.get("7")?.latest;
    addPost("one");
    addPost("two".repeat(100));
    expect(latest()).toEqual({ seq: 2, from: bob, kind: "text", text: "two".repeat(100).slice(0, 200) });
    change(1, { text: "ONE", edited: 9 });
    change(2, { text: "2", edited: 9 });
    expect(latest()).toMatchObject({ seq: 2, text: "2" });
    change(2, { text: "", deleted: true });
    expect(latest()).toBeUndefined();
    await settle();
    expect(latest()).toMatchObject({ seq: 1, text: "ONE" });
  });

  it("reflects local sends and edits, which the server does not echo", async () => {
    server.answers["post"] = respondToPost;
    server.answers["edit"] = ({ params }) => (
      change(1, { text: String(params["text"]), edited: 9 }, false),
      { result: { post: kept[0] } }
    );
    const { client, timeline } = await connected();
    timeline.send("mine");
    await settle();
    expect(client.conversations.get("7")).toMatchObject({
      last: 1,
      read: 1,
      unread: 0,
      latest: { from: ann, text: "mine" },
    });
    await timeline.edit(1, "my own");
    expect(client.conversations.get("7")?.latest?.text).toBe("my own");
  });

  it("counts a call as unread only for the user who missed it", async () => {
    const { client } = await connected();
    const unread = ["missed", "cancelled", "declined", "ended"].map((state) => {
      addPost("", { kind: "call", call: { media: "audio", state } as Post["call"] & object });
      return client.conversations.get("7")?.unread;
    });
    expect(unread).toEqual([1, 2, 2, 2]);
  });

  it("counts a group chat's call as unread, like the server", async () => {
    const { client } = await connected();
    addPost("", { kind: "call", call: { media: "audio", state: "ended", people: ["u-bob"] } });
    expect(client.conversations.get("7")?.unread).toBe(1);
  });

  it("emits a mention added by an edit once", async () => {
    const { client } = await connected();
    const emitted: string[] = [];
    client.conversations.on("post", ({ text }) => emitted.push(text));
    addPost("one");
    addPost("two @Ann", { mentions: ["u-ann"] });
    change(1, { text: "one @Ann", mentions: ["u-ann"], edited: 10 });
    expect(client.conversations.get("7")).toMatchObject({ unread: 2, mentions: 2 });
    change(1, { text: "One @Ann", mentions: ["u-ann"], edited: 11 });
    change(1, { reactions: [] });
    change(2, { text: "Two @Ann", edited: 12 });
    expect(emitted).toEqual(["one", "two @Ann", "one @Ann"]);
  });

  it("is requested again while the database is unavailable", async () => {
    const answer = server.answers["conversations"]!;
    server.answers["conversations"] = () => ({
      error: { code: 503, message: "away", data: { reason: "unavailable", retryAfter: 2_000 } },
    });
    const { client } = await connected();
    expect(client.conversations.loaded).toBe(false);
    server.answers["conversations"] = answer;
    await vi.advanceTimersByTimeAsync(2_000);
    expect(client.conversations.list).toHaveLength(1);
  });

  it("discovers a conversation on its first message", async () => {
    const { client } = await connected();
    const emitted: unknown[] = [];
    client.conversations.on("post", ({ text }, found) => emitted.push([text, found?.id]));
    const fresh = { ...conversation, id: "8", last: 1, lastAt: 99, unread: 1 };
    server.answers["conversations"] = () => ({ result: { conversations: [conversation, fresh] } });
    for (const seq of [1, 2])
      server.connection.notify("post", {
        post: { conversation: "8", seq, change: seq, from: bob, time: 99, kind: "text", text: `hi ${seq}` },
      });
    await settle();
    // The second message arrived while the list was loading.
    expect([client.conversations.list[0], server.connection.count("conversations")]).toMatchObject([
      { ...fresh, last: 2, changes: 2, unread: 2, latest: { text: "hi 2" } },
      2,
    ]);
    expect(emitted).toEqual([
      ["hi 1", "8"],
      ["hi 2", "8"],
    ]);
  });

  it("counts new messages in a room that is not open", async () => {
    conversation = { ...conversation, kind: "room", room: "den", last: 3, read: 3 };
    const { client } = await connected();
    server.connection.notify("conversation", { conversation: { id: "7", last: 5, lastAt: 9 } });
    expect(client.conversations.get("7")).toMatchObject({ kind: "room", room: "den", last: 5, unread: 2 });
  });

  it("recounts a room that is not open after a deletion, unless nothing is unread", async () => {
    conversation = { ...conversation, kind: "room", room: "den", last: 4, read: 3, unread: 1 };
    const { client } = await connected();
    const load = vi.fn(() => ({ result: { conversations: [{ ...conversation, unread: 0 }] } }));
    server.answers["conversations"] = load;
    for (let i = 0; i < 2; i++) {
      server.connection.notify("conversation", { conversation: { id: "7", last: 4, lastAt: 9, recount: true } });
      await settle();
    }
    expect([client.conversations.get("7")?.unread, load.mock.calls.length]).toEqual([0, 1]);
  });

  it.each([
    ["all", ["later"]],
    ["mentions", ["@Ann"]],
    ["nothing", []],
  ] as const)("reports once what a disconnect has missed, at the level %s", async (notify, want) => {
    addPost("before", { broadcast: false });
    conversation = { ...conversation, notify, unread: 1 };
    const { client } = await connected();
    const missed: string[] = [];
    client.conversations.on("missed", ({ text }) => missed.push(text));
    server.connection.close(1006);
    const mention = addPost("@Ann", { broadcast: false, mentions: [ann.id] });
    addPost("later", { broadcast: false });
    addPost("", { broadcast: false, deleted: true });
    conversation = { ...conversation, unread: 3, mentions: 1 };
    server.answers["mentions"] = () => ({ result: { mentions: [{ post: mention, unread: true }] } });
    await soon();
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(5_000);
    expect([client.state, missed]).toEqual(["connected", want]);
  });

  it("reports edits and deletions", async () => {
    const { client } = await connected();
    const revised = vi.fn();
    client.conversations.on("revised", revised);
    const post = addPost("hi");
    const versions = [
      { ...post, change: 2, edited: 2 },
      { ...post, change: 3, deleted: true },
    ];
    for (const version of versions) server.connection.notify("post", { post: version });
    expect(revised.mock.calls.flat()).toEqual(versions);
  });

  it("counts messages that arrive while a stale list is loading", async () => {
    const { client } = await connected();
    let requested: Request | undefined;
    server.answers["conversations"] = (request) => ((requested = request), "pending");
    server.connection.close(1006);
    await soon();
    const before = conversation;
    addPost("new");
    server.connection.send({ id: requested!.id, result: { conversations: [before] } });
    await settle();
    expect(client.conversations.get("7")).toMatchObject({ last: 1, unread: 1 });
  });

  it("removes a group after leaving it", async () => {
    const { client } = await connected();
    server.connection.notify("conversation", { conversation: { id: "7", left: true } });
    expect(client.conversations.list).toEqual([]);
  });
});

describe("stored whispers", () => {
  const whisper = { id: "w1", from: bob, to: "u-ann", text: "psst", time: 1, room: "tea", conversation: "7", seq: 1 };

  it.each([true, false])("that have waited for the database are shown once (delivered before: %s)", async (before) => {
    const { client } = await connected();
    const shown: string[] = [];
    client.on("whisper", ({ text }) => void shown.push(text));
    client.conversations.on("post", ({ text }) => void shown.push(text));
    const { conversation: _, seq: __, ...unstored } = whisper;
    server.connection.notify("whisper", before ? unstored : whisper);
    addPost("psst", { pending: whisper.id });
    await settle();
    expect(shown).toEqual(["psst"]);
  });

  it("are acknowledged, and shown once as a message", async () => {
    const { client, texts } = await connected();
    const received: string[] = [];
    client.on("whisper", ({ text }) => received.push(text));
    server.connection.notify("whisper", whisper);
    addPost("psst", { room: "tea" });
    expect(server.connection.last("ack")?.params).toEqual({ whisper: "w1" });
    expect([received, texts()]).toEqual([[], ["psst"]]);
  });

  it("are emitted as whispers by a client without conversations", async () => {
    const client = new Client({ url: "https://voice.example", name: "Ann" });
    await client.connect();
    const received: string[] = [];
    client.on("whisper", ({ text }) => received.push(text));
    server.connection.notify("whisper", whisper);
    expect([received, server.connection.count("conversations")]).toEqual([["psst"], 0]);
  });
});

describe("a persistent room", () => {
  it("updates Room.messages from post notifications", async () => {
    conversation = { ...conversation, kind: "room", room: "lounge" };
    const client = new Client({ url: "https://voice.example", name: "Ann", conversations: true });
    const room = await client.join("lounge");
    await settle();
    addPost("hello");
    expect(room.messages).toMatchObject([{ seq: 1, text: "hello", user: bob }]);
  });

  it("is reopened on a new connection before catching up", async () => {
    conversation = { ...conversation, kind: "room", room: "lounge" };
    server.answers["open_conversation"] = () => ({ result: { conversation } });
    await connected();
    server.connection.close(1006);
    await soon();
    const requested = server.connection.requests
      .map(({ method }) => method)
      .filter((method) => /conversation|posts/.test(method));
    expect(requested).toEqual(["conversations", "open_conversation", "posts"]);
  });
});

describe("the room list", () => {
  it("stays current while watched, across reconnects", async () => {
    const { client } = await connected();
    const names = () => [...client.roomList.rooms.keys()];
    server.answers["rooms"] = () => ({ result: { rooms: [{ name: "tea", participants: 1 }] } });
    const stop = client.roomList.watch();
    await settle();
    server.connection.notify("rooms", { rooms: [{ name: "den", participants: 2 }], gone: ["tea"] });
    expect(names()).toEqual(["den"]);
    server.connection.close(1006);
    await soon();
    expect([names(), server.connection.last("rooms")?.params]).toEqual([["tea"], { watch: true }]);
    stop();
    await settle();
    expect(server.connection.last("rooms")?.params).toEqual({ watch: false });
  });
});
