import { afterEach, expect, test, vi } from "vitest";
import { Emitter } from "../src/core/emitter.js";
import type { Room } from "../src/room.js";
import { chimeOnCapture } from "../src/voice/capture-chime.js";

afterEach(() => {
  vi.unstubAllGlobals();
});

const CHIME = [440, 440, 880];
const played: number[] = [];

class FakeNode extends EventTarget {
  readonly gain = { setValueAtTime() {}, linearRampToValueAtTime() {}, exponentialRampToValueAtTime() {} };
  readonly #frequency: number;

  constructor(_context: unknown, { frequency = 0 }) {
    super();
    this.#frequency = frequency;
  }

  connect = (next: unknown) => next;
  start = () => played.push(this.#frequency);
  stop() {}
}

class FakeRoom extends Emitter<Record<string, () => void>> {
  captions = {};

  change(event: string, state: object): void {
    Object.assign(this, state).emit(event);
  }
}

function seatedRoom(visibilityState: string, state: object = {}): FakeRoom {
  vi.stubGlobal("document", { visibilityState });
  vi.stubGlobal("AudioContext", EventTarget);
  vi.stubGlobal("OscillatorNode", FakeNode);
  vi.stubGlobal("GainNode", FakeNode);
  played.length = 0;
  const room = Object.assign(new FakeRoom(), state);
  chimeOnCapture(undefined, room as unknown as Room);
  return room;
}

test.each([
  ["recording", { recording: { id: "a" } }],
  ["broadcast", { broadcast: { listeners: 0 } }],
  ["participants", { captions: { status: { transcribing: true } } }],
])("a hidden page chimes once for a capture that begins with the event %s", (event, state) => {
  const room = seatedRoom("hidden");
  room.change(event, state);
  room.change(event, state);
  expect(played).toEqual(CHIME);
});

test("the end of a recording makes no sound, and the next one does", () => {
  const room = seatedRoom("hidden", { recording: { id: "a" } });
  room.change("participants", {});
  room.change("recording", { recording: undefined });
  expect(played).toEqual([]);
  room.change("recording", { recording: { id: "b" } });
  expect(played).toEqual(CHIME);
});

test("a visible page relies on its own notice", () => {
  seatedRoom("visible").change("recording", { recording: { id: "a" } });
  expect(played).toEqual([]);
});
