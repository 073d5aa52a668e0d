import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Source } from "../../src/core/protocol.js";
import { concat, type Bytes } from "../../src/encryption/crypto/bytes.js";
import { FrameCipher, NO_KEY_YET } from "../../src/encryption/frames/frame-cipher.js";
import type { FrameKeys } from "../../src/encryption/frames/messages.js";
import { joinOpus } from "../../src/encryption/frames/opus-packet.js";
import { joinRed } from "../../src/encryption/frames/red.js";
import { HANDOVER_OVERLAP, ReplayWindows } from "../../src/encryption/frames/replay-window.js";
import { SlotState, type Origin } from "../../src/encryption/frames/slot-binding.js";
import { KEY_WAIT, Transforms, type EncodedFrame } from "../../src/encryption/frames/transforms.js";
import { seeded } from "./fake-room.js";

/** By index. Ada listens, and each CSRC is the index plus one. */
const NAMES = ["ada", "ben", "cem"];
const opus = (fill: number): Bytes => concat([0x78], new Uint8Array(20).fill(fill));
const vp8 = Uint8Array.of(1, 0, 0, 7, 7, 7);
const red = (...blocks: Bytes[]) =>
  joinRed(blocks.map((data, i) => ({ payloadType: 111, offset: 960 * (blocks.length - 1 - i), data })));

function keysOf(index: number, number = 1): FrameKeys {
  const senders = NAMES.map((name, i) => (i === index ? null : { id: `member ${name}`, name }));
  return {
    epochs: [{ number, secret: new Uint8Array(16).fill(number), senders }],
    csrcs: { 1: "ada", 2: "ben", 3: "cem", 9: null },
    sending: { epoch: number, index },
  };
}

function cipherOf(keys: FrameKeys, windows?: ReplayWindows): FrameCipher {
  const cipher = new FrameCipher({}, windows);
  cipher.setKeys(keys);
  return cipher;
}

function origin(csrcs: number[], ...occupants: [sender: string, source: Source][]): Origin {
  const slot = new SlotState();
  for (const [sender, source] of occupants) slot.set({ sender, source });
  return { connection: 1, slot, csrcs };
}

let ada: FrameCipher, ben: FrameCipher, cem: FrameCipher;
const say = async (sender: FrameCipher, fill = 1) => (await sender.encrypt("microphone", opus(fill)))!;

beforeEach(() => {
  vi.useFakeTimers();
  [ada, ben, cem] = [cipherOf(keysOf(0)), cipherOf(keysOf(1)), cipherOf(keysOf(2))];
});
afterEach(() => vi.useRealTimers());

describe("binding frames to their senders", () => {
  const [PLAYS, WAITS, DROPPED] = ["plays", "waits", "is dropped"];

  it.each<[Source, string, string, () => Origin]>([
    ["microphone", "in his slot", PLAYS, () => origin([2], ["ben", "microphone"])],
    ["microphone", "before any slot is announced", PLAYS, () => origin([2])],
    ["microphone", "before his handover is announced", PLAYS, () => origin([2], ["cem", "microphone"])],
    ["microphone", "trailing his handover", PLAYS, () => origin([2], ["ben", "microphone"], ["cem", "microphone"])],
    ["microphone", "in his slot without a CSRC", PLAYS, () => origin([], ["ben", "microphone"])],
    ["microphone", "under Cem's CSRC", DROPPED, () => origin([3], ["ben", "microphone"])],
    ["microphone", "under both CSRCs", DROPPED, () => origin([2, 3], ["ben", "microphone"])],
    ["microphone", "under an ambiguous CSRC", DROPPED, () => origin([9], ["ben", "microphone"])],
    ["microphone", "in Cem's slot without a CSRC", WAITS, () => origin([], ["cem", "microphone"])],
    ["microphone", "in Cem's slot under an unknown CSRC", WAITS, () => origin([77], ["cem", "microphone"])],
    ["microphone", "in the slot of his screen audio", WAITS, () => origin([2], ["ben", "screen_audio"])],
    ["screen_audio", "in its slot", PLAYS, () => origin([2], ["ben", "screen_audio"])],
    ["screen_audio", "in the slot of his voice", WAITS, () => origin([2], ["ben", "microphone"])],
    ["camera", "in its slot", PLAYS, () => origin([2], ["ben", "camera"])],
    ["camera", "in Cem's slot", WAITS, () => origin([2], ["cem", "camera"])],
    ["camera", "in the slot of his screen", WAITS, () => origin([2], ["ben", "screen"])],
    ["camera", "in no announced slot", WAITS, () => origin([2])],
    ["camera", "trailing its handover", DROPPED, () => origin([2], ["ben", "camera"], ["cem", "camera"])],
  ])("Ben's %s %s %s", async (source, _, expected, at) => {
    const frame = (await ben.encrypt(source, source === "camera" ? vp8 : opus(1)))!;
    const result = await (source === "camera" ? ada.decryptVideo(at(), frame) : ada.decryptOpus(at(), frame));
    expect(result === NO_KEY_YET ? WAITS : result ? PLAYS : DROPPED).toBe(expected);
  });

  it("rejects the own index, in a room and in a call", async () => {
    expect(await ada.decryptOpus(origin([]), await say(ada))).toBeUndefined();
    const call = (index: number) =>
      cipherOf({ epochs: [{ number: 0, secret: new Uint8Array(16) }], sending: { epoch: 0, index } });
    const frame = await say(call(0));
    expect([await call(0).decryptOpus(origin([]), frame), await call(1).decryptOpus(origin([]), frame)]).toEqual([
      undefined,
      opus(1),
    ]);
  });

  it("lets no other sender ride in a merged packet or a redundant block", async () => {
    const at = origin([2], ["ben", "microphone"]);
    expect(await ada.decryptOpus(at, joinOpus([await say(ben), await say(cem)]))).toBeUndefined();
    const payload = red(await say(cem, 1), await say(ben, 2), await say(ben, 3));
    expect(await ada.decryptRed(at, payload)).toEqual(red(opus(2), opus(3)));
  });

  it("holds a video frame that overtakes its slot", async () => {
    const transforms = new Transforms();
    transforms.setKeys({ context: 1, keys: keysOf(0) });
    const data = (await ben.encrypt("camera", vp8))!.buffer;
    const out: Bytes[] = [];
    const done = transforms.run({
      options: { context: 1, receive: "video", connection: 2, slot: 3 },
      readable: new ReadableStream<EncodedFrame>({
        start(controller) {
          controller.enqueue({ data, getMetadata: () => ({ contributingSources: [2] }) });
          controller.close();
        },
      }),
      writable: new WritableStream({ write: (frame) => void out.push(new Uint8Array(frame.data)) }),
    });
    await vi.advanceTimersByTimeAsync(KEY_WAIT - 1);
    expect(out).toEqual([]);
    transforms.setSlot({ slot: 3, occupant: { sender: "ben", source: "camera" } });
    await done;
    expect(out).toEqual([vp8]);
  });
});

describe("replay protection", () => {
  const on = (connection: number, csrc = 2): Origin => ({ ...origin([csrc]), connection });

  it("loses nothing in a handover, and accepts nothing again on a later connection", async () => {
    const frames: Bytes[] = [];
    for (let i = 0; i < 600; i++) frames.push(await say(ben));
    const played = async (connection: number, some: Bytes[]) => {
      let count = 0;
      for (const frame of some) if (await ada.decryptOpus(on(connection), frame)) count++;
      return count;
    };
    expect([await played(1, frames.slice(0, 550)), await played(2, frames.slice(500))]).toEqual([550, 100]);
    vi.advanceTimersByTime(HANDOVER_OVERLAP);
    expect(await played(3, frames)).toBe(0);
  });

  it("outlasts an epoch or voice whisper that the server brings back", async () => {
    const windows = new ReplayWindows();
    const [frame, listener] = [await say(ben), cipherOf(keysOf(0), windows)];
    expect(await listener.decryptOpus(on(1), frame)).toEqual(opus(1));
    listener.setKeys(keysOf(0, 2));
    listener.setKeys(keysOf(0, 1));
    vi.advanceTimersByTime(HANDOVER_OVERLAP);
    for (const cipher of [listener, cipherOf(keysOf(0), windows)])
      expect(await cipher.decryptOpus(on(2), frame)).toBeUndefined();
  });

  it.each([1, 2, 3, 4])("holds against a server that swaps, drops, delays and replays (seed %i)", async (seed) => {
    const random = seeded(seed);
    const packets: { sender: number; frame: Bytes; played: { connection: number; at: number }[] }[] = [];
    for (let step = 0; step < 300; step++) {
      vi.advanceTimersByTime(random(600));
      const speaker = random(3);
      if (step === 0 || random(3) === 0)
        packets.push({ sender: speaker, frame: await say([ada, ben, cem][speaker]!), played: [] });
      const { sender, frame, played } = packets.at(-1 - random(Math.min(packets.length, 5)))!;
      const [as, connection, at] = [random(2) ? sender : random(3), random(3), performance.now()];
      const isCopy =
        played.length === 1 && played[0]!.connection !== connection && at - played[0]!.at < HANDOVER_OVERLAP;
      const plays = (await ada.decryptOpus(on(connection, as + 1), frame)) instanceof Uint8Array;
      expect(plays).toBe(as === sender && sender !== 0 && (played.length === 0 || isCopy));
      if (plays) played.push({ connection, at });
    }
  });
});
