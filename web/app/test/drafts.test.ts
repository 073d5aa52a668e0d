import type { Post } from "@hubbub/client";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { fakeBrowser } from "../../client/test/fakes/browser";
import { FakeServer, settle } from "../../client/test/fakes/server";
import { AppClient } from "../src/state/app/client-chunk";
import { startEdit, startReply } from "../src/chat/composer-modes";
import { Trays } from "../src/files/uploads/trays";
import { en } from "../src/i18n/en";
import { BlockFilter } from "../src/state/app/block-filter.svelte";
import { Confirmation } from "../src/state/app/confirmation.svelte";
import { Drafts, maxDrafts } from "../src/state/app/drafts";
import type { Page } from "../src/state/app/page.svelte";
import type { VoiceClient } from "../src/state/app/voice-client";
import { Chat } from "../src/state/room/chat.svelte";
import { RoomChat } from "../src/state/room/room-chat.svelte";
import { FakeStorage } from "./fake-storage";
import { asRoom, Client as FakeClient, Room } from "./fakes";

const link = "https://voice.example/r/tea#k=Zk3_pQ7x-Lm9aB2cVt8RhQ";
const ben = { user: "u-ben", name: "Ben" };
let storage: FakeStorage;
const stored = () => [...storage.items].filter(([key]) => key.startsWith("hubbub.draft.")).join("\n");
const options = (drafts: Drafts) => ({
  drafts,
  trays: new Trays(),
  people: () => [],
  blockFilter: new BlockFilter(() => []),
});

/** Effects do not run in these tests, so this does what the composer's would. */
function type(chat: Chat, text: string): void {
  chat.draft = text;
  chat.saver.sync();
}

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  vi.stubGlobal("window", new EventTarget());
  storage = FakeStorage.install();
});

describe("an account's conversation", () => {
  let server: FakeServer;
  let posts: Post[];
  let clients: AppClient[];
  const refuse = () => ({ error: { code: 400, message: "", data: { reason: "invalid" } } });

  /** Opens the conversation in a new tab, which is also what follows a crash. */
  async function openTab(): Promise<Chat & { drafts: Drafts }> {
    const client = new AppClient({ url: "https://voice.example", name: "Ann", conversations: true });
    clients.push(client);
    await client.connect();
    await settle();
    const drafts = new Drafts();
    drafts.setAccount(client.user!.id);
    const chat = new Chat(client, options(drafts));
    await chat.open("7");
    await settle();
    return Object.assign(chat, { drafts });
  }

  beforeEach(() => {
    server = new FakeServer();
    clients = [];
    posts = [
      { conversation: "7", seq: 1, change: 1, from: { id: "u-bob", name: "Bob" }, time: 1, kind: "text", text: "Tea?" },
    ];
    const home = { name: "", registration: "invite", account: { name: "Ann" } };
    server.answers["connect"] = () => ({ result: { ...server.welcome(false), home } });
    server.answers["conversations"] = () => ({ result: { conversations: [] } });
    server.answers["posts"] = () => ({ result: { posts } });
  });
  afterEach(() => Promise.all(clients.map((client) => client.close())));

  test("a draft survives a crash, with its reply target", async () => {
    const chat = await openTab();
    chat.startReply(chat.entries[0]!);
    type(chat, "Yes, pl");
    const next = await openTab();
    expect([next.draft, next.replying?.text]).toEqual(["Yes, pl", "Tea?"]);
  });

  test("a draft and an unsent message remember which namesake was picked", async () => {
    const sent: unknown[] = [];
    server.answers["post"] = ({ params }) => (sent.push(params["mentionNames"]), refuse());
    const other = { id: "u-bob2", name: "Bob" };
    const chat = await openTab();
    chat.mentions.pick(other);
    type(chat, "@Bob hi");
    const next = await openTab();
    next.sendMessage(next.draft);
    await settle();
    const last = await openTab();
    last.retry(last.entries.at(-1)!);
    await settle();
    expect(sent).toEqual([[other], [other]]);
  });

  test("a joined room is loading until its history is there", async () => {
    const conversation = { id: "7", kind: "room", room: "tea", last: 1, read: 1 };
    server.answers["open_conversation"] = () => ({ result: { conversation } });
    server.answers["groups"] = () => ({ result: { groups: [] } });
    await openTab();
    const preferences = { chatOpen: true, sounds: false };
    const chat = new RoomChat(clients[0]!, asRoom(new Room()), {
      ...options(new Drafts()),
      preferences,
      inCall: false,
    });
    expect([chat.loading, chat.entries.length]).toEqual([true, 0]);
    await settle();
    expect([chat.loading, chat.entries.length]).toEqual([false, 1]);
  });

  test("two tabs share it, and one that missed the sending does not bring it back", async () => {
    const [one, two] = [await openTab(), await openTab()];
    type(one, "hello");
    storage.deliver();
    expect(two.draft).toBe("hello");
    type(one, "");
    two.close();
    expect([stored(), (await openTab()).draft]).toEqual(["", ""]);
  });

  test("what two tabs typed without seeing each other is joined", async () => {
    const [one, two] = [await openTab(), await openTab()];
    type(one, "first");
    type(two, "second");
    storage.deliver();
    expect([one.draft, two.draft]).toEqual(["first\nsecond", "first\nsecond"]);
  });

  test("editing a message leaves the draft", async () => {
    const chat = await openTab();
    type(chat, "unsent");
    chat.startEdit(chat.entries[0]!);
    type(chat, "edited");
    expect((await openTab()).draft).toBe("unsent");
    chat.editing = null;
    type(chat, "");
    expect(chat.draft).toBe("unsent");
    expect(stored()).not.toContain("edited");
  });

  async function editOwn(text: string): Promise<Chat> {
    posts[0] = { ...posts[0]!, from: { id: "u-ann", name: "Ann" } };
    const chat = await openTab();
    type(chat, "unsent");
    chat.startEdit(chat.entries[0]!);
    type(chat, text);
    return chat;
  }

  const asker = () => ({ confirmation: new Confirmation(), language: { t: en } as Page["language"] });

  test.each([startReply, startEdit])("%o asks before it discards a changed edit", async (start) => {
    const [chat, page] = [await editOwn("Coffee?"), asker()];
    const other = { ...chat.entries[0]!, key: "other", seq: 2, text: "Cake?" };
    void start(page, chat, other);
    page.confirmation.answer("cancel");
    await settle();
    expect([chat.draft, chat.editing?.text, chat.replying]).toEqual(["Coffee?", "Tea?", null]);
    void start(page, chat, other);
    page.confirmation.answer("yes");
    await settle();
    expect(chat.replying ?? chat.editing).toBe(other);
  });

  test("an edit asks only before it replaces a draft that would not return", async () => {
    const [chat, page] = [await editOwn("Coffee?"), asker()];
    const entry = chat.entries[0]!;
    await startEdit(page, chat, entry);
    expect(chat.draft).toBe("Coffee?");
    type(chat, "Tea?");
    await startReply(page, chat, entry);
    type(chat, "stored");
    await startEdit(page, chat, entry);
    expect(chat.editing).toBe(entry);
    chat.editing = null;
    type(chat, link);
    void startEdit(page, chat, entry);
    expect([page.confirmation.question, chat.draft]).toEqual([en.pages.discard, link]);
  });

  test("an edit survives a crash, and no other tab brings it back once it has ended", async () => {
    const first = await editOwn("Coffee?");
    const next = await openTab();
    expect([next.draft, next.editing?.text]).toEqual(["Coffee?", "Tea?"]);
    next.editing = null;
    type(next, "");
    first.close();
    expect([next.draft, (await openTab()).editing]).toEqual(["unsent", null]);
  });

  test("the edit of a deleted message is dropped", async () => {
    await editOwn("Coffee?");
    posts[0] = { ...posts[0]!, text: "", deleted: true };
    expect((await openTab()).draft).toBe("unsent");
    expect(stored()).not.toContain("Coffee?");
  });

  test("an edit with a room key is not stored", async () => {
    await editOwn(link);
    expect(stored()).not.toContain("voice.example");
  });

  test.each([false, true])("a refused edit returns (chat closed: %s)", async (closed) => {
    server.answers["edit"] = refuse;
    const chat = await editOwn("Coffee?");
    const failure = chat.edit(chat.editing!, chat.draft).catch(() => "refused");
    chat.editing = null;
    type(chat, "");
    if (closed) chat.close();
    await settle();
    expect(await failure).toBe("refused");
    const shown = closed ? await openTab() : chat;
    expect([shown.draft, shown.editing?.seq]).toEqual(["Coffee?", 1]);
  });

  const pairing = "https://voice.example/#ptt=hbr_dS1hZGE.n4Wc8YtE1uHs6DjKf0Xo";
  test.each([link, link.slice(0, -3), pairing])("text with %s stays in memory", async (address) => {
    const chat = await openTab();
    server.answers["post"] = refuse;
    type(chat, "see ");
    type(chat, `see ${address}`);
    chat.sendMessage(chat.draft);
    chat.close();
    expect(stored()).not.toContain("voice.example");
    const again = new Chat(clients[0]!, options(chat.drafts));
    await again.open("7");
    expect(again.draft).toBe(`see ${address}`);
  });

  test("a failed message returns, and its retry has the same idempotency key", async () => {
    const nonces: unknown[] = [];
    server.answers["post"] = ({ params }) => (nonces.push(params["nonce"]), refuse());
    const chat = await openTab();
    chat.startReply(chat.entries[0]!);
    chat.sendMessage("Yes");
    await settle();
    const next = await openTab();
    expect(next.entries.at(-1)).toMatchObject({ text: "Yes", reply: 1, delivery: "failed" });

    server.answers["post"] = ({ params }) => (
      nonces.push(params["nonce"]),
      { result: { conversation: "7", seq: 2, change: 2, time: 2 } }
    );
    next.retry(next.entries.at(-1)!);
    await settle();
    storage.deliver();
    expect([nonces[1], stored(), chat.entries.length]).toEqual([nonces[0], "", 1]);
  });

  test("a pending message that had arrived does not return", async () => {
    server.answers["post"] = refuse;
    const chat = await openTab();
    chat.sendMessage("Yes");
    expect(stored()).toContain("Yes");
    posts.push({ ...posts[0]!, seq: 2, change: 2, from: clients[0]!.user!, text: "Yes" });
    const next = await openTab();
    expect([next.entries.map(({ delivery }) => delivery), stored()]).toEqual([["sent", "sent"], ""]);
  });

  test("a sign-out deletes the drafts, and another tab cannot write any", async () => {
    const [one, two] = [await openTab(), await openTab()];
    type(one, "private");
    one.drafts.setAccount(undefined);
    type(two, "more");
    one.close();
    two.close();
    expect(stored()).toBe("");
  });

  test("another account deletes them", async () => {
    type(await openTab(), "private");
    new Drafts().setAccount("u-other");
    expect(stored()).toBe("");
  });
});

describe("a guest's room", () => {
  const join = (room: Partial<Room> = {}, inCall = false) =>
    new RoomChat(new FakeClient() as unknown as VoiceClient, asRoom(Object.assign(new Room(), room)), {
      ...options(new Drafts()),
      preferences: { chatOpen: true, sounds: false },
      inCall,
    });

  test("a draft survives a crash, for a day", () => {
    type(join(), "hello");
    expect([join().draft, join({ name: "other" }).draft]).toEqual(["hello", ""]);
    vi.advanceTimersByTime(86_400_000);
    expect([join().draft, stored()]).toEqual(["", ""]);
  });

  test("an encrypted room and a call store nothing", () => {
    for (const chat of [join({ key: "A".repeat(22) }), join({}, true)]) {
      type(chat, "secret");
      chat.sendMessage("secret");
      expect(stored()).toBe("");
      chat.close();
    }
  });

  test.each([
    ["a recipient", (chat: RoomChat) => (chat.whisperTo(ben), type(chat, "psst"))],
    ["a command", (chat: RoomChat) => type(chat, "/w Ben psst")],
  ])("text that becomes private by %s never returns as public", (_, makePrivate) => {
    const chat = join();
    type(chat, "psst");
    makePrivate(chat);
    const handedOver = chat.snapshot();
    chat.close();
    expect([stored(), join().draft]).toEqual(["", ""]);

    type(join(), "public");
    const next = join();
    next.restore(handedOver);
    next.saver.sync();
    expect([next.draft, next.target, join().draft]).toEqual([chat.draft, chat.target, "public"]);
  });

  test("with full storage, the draft is handed to the next page", () => {
    storage.full = true;
    const chat = join();
    type(chat, "hello");
    expect(chat.snapshot().draft).toBe("hello");
  });
});

test("the oldest drafts are evicted", () => {
  const drafts = new Drafts();
  for (let i = 0; i <= maxDrafts; i++) {
    drafts.set(`guest ${i}`, { text: "a" });
    vi.advanceTimersByTime(1);
  }
  expect([drafts.keys("").length, drafts.get("guest 0"), drafts.get("guest 1")?.text]).toEqual([
    maxDrafts,
    undefined,
    "a",
  ]);
});
