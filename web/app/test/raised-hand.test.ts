import { Emitter, type Participant, type RoomEvents } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RaisedHand, type LowerReason } from "../src/state/room/raised-hand";
import type { VoiceRoom } from "../src/state/app/voice-client";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A room of the user and Ada, as far as hands are concerned. */
class Room extends Emitter<RoomEvents> {
  self = { id: "me", hand: true, muted: false, role: "speaker" } as Participant;
  readonly participants = new Map([
    ["me", this.self],
    ["ada", { id: "ada" } as Participant],
  ]);
  readonly #speaking = new Set<string>();
  readonly why: LowerReason[] = [];
  readonly hand = new RaisedHand(this as unknown as VoiceRoom, (why) => this.why.push(why));

  isSpeaking(id: string): boolean {
    return this.#speaking.has(id);
  }
  async setHand(hand: boolean): Promise<void> {
    this.change({ hand });
  }
  change(change: Partial<Participant>): void {
    const before = this.self;
    this.self = { ...before, ...change };
    this.emit("participantUpdated", this.self, before);
  }
  begin(id: string): void {
    this.#speaking.add(id);
    this.emit("speaking", id, true);
  }
  speak(id: string, milliseconds: number): void {
    this.begin(id);
    vi.advanceTimersByTime(milliseconds);
    this.#speaking.delete(id);
    this.emit("speaking", id, false);
  }
}

test("a hand is lowered after sustained speech, including short pauses", async () => {
  const room = new Room();
  room.speak("me", 2000);
  vi.advanceTimersByTime(800);
  expect(room.self.hand).toBe(true);
  room.speak("me", 1100);
  expect(room.self.hand).toBe(false);
  expect(room.why).toEqual(["spoken"]);
});

test("brief, muted or overlapping speech leaves the hand raised", () => {
  const room = new Room();
  for (let i = 0; i < 10; i++) {
    room.speak("me", 900);
    vi.advanceTimersByTime(6000);
  }
  room.change({ muted: true });
  room.speak("me", 9000);
  room.change({ muted: false });
  room.begin("ada");
  room.speak("me", 9000);
  expect(room.self.hand).toBe(true);
  expect(room.why).toEqual([]);
});

test("promotion lowers the hand without a toast", () => {
  const room = new Room();
  room.change({ role: "listener" });
  room.change({ role: "speaker" });
  expect(room.self.hand).toBe(false);
  expect(room.why).toEqual([]);
});

test("a hand lowered by a host is reported", async () => {
  const room = new Room();
  await room.hand.toggle();
  expect(room.why).toEqual([]);
  await room.hand.toggle();
  room.change({ hand: false });
  expect(room.why).toEqual(["by host"]);
  room.hand.close();
  room.change({ hand: true });
  room.change({ hand: false });
  expect(room.why).toHaveLength(1);
});
