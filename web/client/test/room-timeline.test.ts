import { beforeEach, expect, it } from "vitest";
import { Emitter } from "../src/core/emitter.js";
import type { HistoryOptions, RoomEvents } from "../src/media/room-options.js";
import type { Message } from "../src/core/protocol.js";
import { RoomTimeline } from "../src/messaging/room-timeline.js";

class Room extends Emitter<RoomEvents> {
  readonly self = { user: "u-ann", name: "Ann" };
  messages: readonly Message[] = [];
  older: Message[] = [];
  refuse = false;
  network = Promise.resolve();

  addMessage(text: string, user = { id: "u-bob", name: "Bob" }): Message {
    const seq = (this.messages.at(-1)?.seq ?? 0) + 1;
    const message = { id: `m${seq}`, seq, participant: "p", user, text, time: seq };
    this.messages = [...this.messages, message];
    this.emit("messages");
    this.emit("message", message);
    return message;
  }
  async chat(text: string): Promise<Message> {
    await this.network;
    if (this.refuse) throw new Error("away");
    return this.addMessage(text, { id: "u-ann", name: "Ann" });
  }
  async history({ limit = 50 }: HistoryOptions = {}): Promise<Message[]> {
    const page = this.older.splice(-limit);
    this.messages = [...page, ...this.messages];
    this.emit("messages");
    return page;
  }
}

let room: Room;
let timeline: RoomTimeline;
const texts = () => timeline.posts.map(({ text, status }) => `${text} ${status}`);

beforeEach(() => {
  room = new Room();
  timeline = new RoomTimeline(room);
});

it("shows a room's messages, and emits those of others", () => {
  const emitted: string[] = [];
  timeline.on("post", ({ text }) => emitted.push(text));
  room.addMessage("one");
  room.addMessage("mine", room.self && { id: "u-ann", name: "Ann" });
  expect([texts(), emitted]).toEqual([["one sent", "mine sent"], ["one"]]);
});

it("shows a pending message, and keeps its key", async () => {
  let delivered = () => {};
  room.network = new Promise((resolve) => (delivered = resolve));
  timeline.send("hello");
  const [draft] = timeline.posts;
  expect(texts()).toEqual(["hello sending"]);
  delivered();
  await new Promise((resolve) => setTimeout(resolve));
  expect(timeline.posts).toMatchObject([{ key: draft!.key, seq: 1, status: "sent" }]);
});

it("retains a failed message for retry or discard", async () => {
  room.refuse = true;
  timeline.send("one");
  timeline.send("two");
  await new Promise((resolve) => setTimeout(resolve));
  expect(texts()).toEqual(["one failed", "two failed"]);
  room.refuse = false;
  timeline.discard(timeline.posts[0]!.key);
  timeline.retry(timeline.posts[0]!.key);
  await new Promise((resolve) => setTimeout(resolve));
  expect(texts()).toEqual(["two sent"]);
});

it("loads older messages until there are none", async () => {
  room.older = Array.from({ length: 60 }, (_, i) => ({
    id: `o${i}`,
    seq: i + 41,
    participant: "p",
    user: { id: "u", name: "U" },
    text: `o${i}`,
    time: i,
  }));
  await timeline.older();
  expect([timeline.posts.length, timeline.hasOlder]).toEqual([50, true]);
  await timeline.older();
  expect([timeline.posts.length, timeline.hasOlder]).toEqual([60, false]);
});
