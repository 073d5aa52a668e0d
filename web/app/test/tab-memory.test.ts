import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Connection } from "../src/state/app/connection.svelte";
import type { ChatState } from "../src/state/app/suspended";
import { TabMemory } from "../src/state/app/tab-memory";
import type { VoiceClient } from "../src/state/app/voice-client";
import { Client, connectionTo, fakePage, person, Room, sessionIn } from "./fakes";

function fakeStorage(): Storage {
  const items = new Map<string, string>();
  return {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  } as unknown as Storage;
}

const chat = (draft: string): ChatState => ({ entries: [], draft, target: null });

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a reloaded tab keeps its state, and a duplicated tab does not", () => {
  const storage = fakeStorage();
  const memory = new TabMemory();
  memory.guest = "proof";
  for (let i = 0; i < 12; i++) memory.saveChat("u-me", `room-${i}`, chat(`draft ${i}`));
  memory.save(storage);
  const next = new TabMemory();
  next.load(storage);
  expect([next.guest, next.chatOf("u-me", "room-11"), next.chatOf("u-me", "room-1")]).toEqual([
    "proof",
    chat("draft 11"),
    undefined,
  ]);
  expect(next.chatOf("u-other", "room-11"), "of somebody else").toBeUndefined();
  const copy = new TabMemory();
  copy.load(storage);
  expect(copy.guest).toBeUndefined();
  memory.save(storage);
  memory.clearSaved(storage);
  copy.load(storage);
  expect(copy.guest).toBeUndefined();
});

test("the guest token is sent on each connection until sign-in", () => {
  const made: unknown[][] = [];
  let client = Object.assign(new Client(), {
    guest: undefined as string | undefined,
    home: undefined as object | undefined,
  });
  const connection = new Connection((...how) => {
    made.push(how.slice(0, 3));
    return (client = Object.assign(new Client(), { guest: undefined, home: undefined })) as unknown as VoiceClient;
  });
  const told = (guest: string | undefined, home?: object) => {
    Object.assign(client, { guest, home });
    client.emit("state", "connected", {});
  };
  connection.open("Ada");
  told("first");
  connection.close();
  connection.open("Ada Lee");
  client.emit("state", "connecting", {}); // the server has said nothing yet
  connection.close();
  connection.open("Ada Lee");
  told(undefined, { account: { id: "a" } });
  connection.close();
  connection.open("Ada");
  expect(made).toEqual([
    ["Ada", undefined, undefined],
    ["Ada Lee", undefined, "first"],
    ["Ada Lee", undefined, "first"],
    ["Ada", undefined, undefined],
  ]);
});

test("rejoining a room restores private messages and the recipient", () => {
  const page = fakePage();
  const enter = (room: Room) => sessionIn(page, room);
  const first = enter(new Room());
  first.chat.receive({ id: "w1", from: { id: "u-ben", name: "ben" }, to: "u-me", text: "psst", time: 1 });
  first.chat.whisperTo({ user: "u-ben", name: "ben" });
  first.chat.draft = "for ben";
  void first.leave();
  expect(first.chat.draft, "what the room's own draft becomes").toBe("");
  const again = enter(new Room());
  expect([again.chat.entries.map(({ text }) => text), again.chat.target, again.chat.draft]).toEqual([
    ["psst"],
    { user: "u-ben", name: "ben" },
    "for ben",
  ]);
  expect(enter(Object.assign(new Room(), { name: "den" })).chat.entries).toEqual([]);
});

test("the recipient is cleared once offline, and the draft stays private", async () => {
  const page = fakePage();
  const room = new Room();
  const client = Object.assign(new Client(), { users: vi.fn(async () => [{ id: "u-ben", name: "ben" }]) });
  const { chat } = sessionIn(page, room, connectionTo(client));
  chat.whisperTo({ user: "u-ben", name: "ben" });
  chat.draft = "just for you";
  const { participants } = room;
  room.participants = new Map([["me", room.self]]);
  await vi.advanceTimersByTimeAsync(10_000);
  room.participants = new Map([...participants, ["ben-2", { ...person("ben-2"), user: "u-ben" }]]);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(client.users, "they had only reloaded the page").not.toHaveBeenCalled();

  room.participants = new Map([["me", room.self]]);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(chat.target, "they are online elsewhere").not.toBeNull();
  client.users.mockResolvedValue([]);
  await vi.advanceTimersByTimeAsync(10_000);
  expect([chat.target, chat.draft]).toEqual([null, '/w "ben" just for you']);
  expect(vi.mocked(page.toasts.show).mock.lastCall).toEqual([
    "ben left. Your draft is saved and won’t be sent to anyone else.",
  ]);
});
