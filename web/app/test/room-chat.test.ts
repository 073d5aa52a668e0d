import { Emitter, type RoomEvents } from "@hubbub/client";
import { beforeEach, expect, test, vi } from "vitest";
import { BlockFilter } from "../src/state/app/block-filter.svelte";
import { Drafts } from "../src/state/app/drafts";
import { RoomChat } from "../src/state/room/room-chat.svelte";
import type { VoiceClient } from "../src/state/app/voice-client";
import { Trays } from "../src/files/uploads/trays";
import { asRoom, Client, fakePage, Room } from "./fakes";

const minute = 60_000;
const noon = new Date(2026, 5, 1, 12).getTime();
const ben = { user: "u-ben", name: "Ben" };
let read: ReturnType<typeof vi.fn>;
let conversations: Emitter<{ list: () => void }> & { get: (id: string) => { read: number } | undefined };
let chat: RoomChat;

beforeEach(() => {
  fakePage();
  read = vi.fn();
  conversations = Object.assign(new Emitter<{ list: () => void }>(), { read, get: () => undefined });
  const client = Object.assign(new Client(), {
    conversations,
    files: {},
    whisper: async () => ({ id: "w", time: noon + 1000, status: "delivered" }),
  }) as unknown as VoiceClient;
  const messages = [0, 2000].map((after, i) => ({
    id: `m${i}`,
    seq: i + 1,
    participant: "ben",
    user: { id: "u-ben", name: "Ben" },
    text: `${i}`,
    time: noon + after,
  }));
  const room = Object.assign(new Room(), { messages }) as unknown as Emitter<RoomEvents> & Room;
  chat = new RoomChat(client, asRoom(room), {
    drafts: new Drafts(),
    trays: new Trays(),
    people: () => [],
    blockFilter: new BlockFilter(() => []),
    preferences: { chatOpen: true, sounds: false },
    inCall: false,
  });
});

test.each([0, 10 * minute, -10 * minute])(
  "an own private message sorts correctly with a clock skew of %i ms",
  async (off) => {
    vi.useFakeTimers({ now: noon + 2000 + off });
    chat.send("psst", ben);
    expect(chat.entries.map(({ text }) => text)).toEqual(["0", "1", "psst"]);
    await vi.advanceTimersByTimeAsync(1);
    expect(chat.entries.map(({ text }) => text)).toEqual(["0", "psst", "1"]); // the server has had it between the two
    vi.useRealTimers();
  },
);

test("a private message read in the room is read everywhere", () => {
  const whisper = {
    id: "7-3",
    from: { id: "u-ben", name: "Ben" },
    to: "u-me",
    text: "psst",
    time: noon,
    conversation: "7",
    seq: 3,
  };
  chat.receive(whisper);
  expect(read).not.toHaveBeenCalled();
  chat.watch(true);
  chat.receive({ ...whisper, id: "7-4", seq: 4 });
  expect(read.mock.calls).toEqual([
    ["7", 3],
    ["7", 4],
  ]);
});

test("a private message read elsewhere is read in the room", () => {
  const whisper = {
    id: "7-3",
    from: { id: "u-ben", name: "Ben" },
    to: "u-me",
    text: "psst",
    time: noon,
    conversation: "7",
    seq: 3,
  };
  chat.receive(whisper);
  chat.receive({ ...whisper, id: "7-4", seq: 4 });
  expect(chat.unread).toBe(2);
  conversations.get = () => ({ read: 3 });
  (conversations as unknown as { emit: (event: "list") => void }).emit("list");
  expect(chat.unread).toBe(1);
});

test("an ephemeral room counts mentions until its chat is read", () => {
  const mentioned = vi.fn();
  chat.onmention = mentioned;
  const entry = { key: "m", kind: "message", ...ben, text: "@everyone", mentions: ["*"] };
  const arrive = () => (chat as unknown as { handleIncoming(entry: object): void }).handleIncoming(entry);
  arrive();
  chat.shown = true; // but scrolled up
  arrive();
  expect([chat.unreadMentions, mentioned.mock.calls.length]).toEqual([2, 2]);
  chat.watch(true);
  arrive();
  expect(chat.unreadMentions).toBe(0);
});

test("text that was typed for one person stays theirs when private messages end", () => {
  chat.whisperTo(ben);
  chat.draft = "the code is 1234";
  expect([chat.endPrivate(), chat.target, chat.draft]).toEqual([true, null, '/w "Ben" the code is 1234']);
});

test("an own private message that returns from another tab is shown once", () => {
  chat.send("psst", ben);
  chat.restore(chat.snapshot());
  chat.restore(chat.snapshot());
  expect(chat.entries.filter(({ text }) => text === "psst")).toHaveLength(1);
});
