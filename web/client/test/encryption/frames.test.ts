import { afterEach, describe, expect, it, vi } from "vitest";
import { concat, type Bytes } from "../../src/encryption/crypto/bytes.js";
import { FrameCipher, NO_KEY_YET } from "../../src/encryption/frames/frame-cipher.js";
import type { FrameKeys, TransformOptions } from "../../src/encryption/frames/messages.js";
import { joinOpus, parseOpus } from "../../src/encryption/frames/opus-packet.js";
import { joinRed, parseRed } from "../../src/encryption/frames/red.js";
import { decodeHeader } from "../../src/encryption/frames/sframe.js";
import { SlotState, type Origin } from "../../src/encryption/frames/slot-binding.js";
import { KEY_WAIT, MAX_QUEUED, Transforms, type EncodedFrame } from "../../src/encryption/frames/transforms.js";

const epoch = (number: number) => ({ number, secret: new Uint8Array(16).fill(number) });
/** Ciphers from `cipherWith` send with index 3 and receive as if they had another. */
const keys = (...numbers: number[]): FrameKeys => ({
  epochs: numbers.map((number) => ({ ...epoch(number), senders: [null, null, null, { id: "m", name: "ada" }] })),
  sending: { epoch: numbers.at(-1)!, index: 3 },
});
const opus = (fill: number, length = 60): Bytes => concat([0x78], new Uint8Array(length).fill(fill));
const red = (...blocks: Bytes[]) =>
  joinRed(blocks.map((data, i) => ({ payloadType: 111, offset: 960 * (blocks.length - 1 - i), data })));

const on = (connection: number): Origin => ({ connection, slot: new SlotState() });

function cipherWith(...numbers: number[]): FrameCipher {
  const cipher = new FrameCipher({});
  cipher.setKeys(keys(...numbers));
  return cipher;
}

async function encrypted(sender: FrameCipher, ...packets: Bytes[]): Promise<Bytes[]> {
  return Promise.all(packets.map(async (packet) => (await sender.encrypt("microphone", packet))!));
}

afterEach(() => vi.useRealTimers());

describe("the frame cipher", () => {
  it("adds 23 bytes to a voice packet at most, for four days of speech", async () => {
    const sender = new FrameCipher({ microphone: 2 ** 24 - 1 });
    sender.setKeys(keys(1));
    expect((await encrypted(sender, opus(1)))[0]!.length - opus(1).length).toBe(23);
  });

  it("decrypts packets that were merged across a rotation, and padded", async () => {
    const sender = cipherWith(1);
    const [first] = await encrypted(sender, opus(1, 300));
    sender.setKeys(keys(1, 2));
    const merged = joinOpus([first!, ...(await encrypted(sender, opus(2)))]);
    const padded = concat([merged[0]!, merged[1]! | 0x40, 255, 6], merged.subarray(2), new Uint8Array(260));
    const decrypted = await cipherWith(1, 2).decryptOpus(on(1), padded);
    expect(parseOpus(decrypted as Bytes)).toEqual({
      toc: 0x78,
      frames: [opus(1, 300).subarray(1), opus(2).subarray(1)],
    });
  });

  it("recovers lost packets from RED, and skips those that it has had", async () => {
    const [a, b, c] = await encrypted(cipherWith(1), opus(1), opus(2), opus(3));
    const receiver = cipherWith(1);
    await receiver.decryptOpus(on(1), a!);
    expect(await receiver.decryptRed(on(1), red(a!, b!, c!))).toEqual(red(opus(2), opus(3)));
  });

  it("rejects a replay on one connection, but not the copy on its replacement", async () => {
    const [packet] = await encrypted(cipherWith(1), opus(1));
    const receiver = cipherWith(1);
    expect([
      await receiver.decryptOpus(on(1), packet!),
      await receiver.decryptOpus(on(1), packet!),
      await receiver.decryptOpus(on(2), packet!),
    ]).toEqual([opus(1), undefined, opus(1)]);
  });

  it("never repeats a counter when an old epoch comes back", async () => {
    const sender = cipherWith(1);
    const counters = [];
    for (const number of [1, 2, 1]) {
      sender.setKeys(keys(number));
      counters.push(decodeHeader((await encrypted(sender, opus(1)))[0]!.subarray(1))!.counter);
    }
    expect(counters).toEqual([0, 1, 2]);
  });

  it("waits for a future epoch, but not for a past one", async () => {
    const [packet] = await encrypted(cipherWith(256), opus(1));
    expect([
      await cipherWith(255).decryptOpus(on(1), packet!),
      await cipherWith(257).decryptOpus(on(1), packet!),
    ]).toEqual([NO_KEY_YET, undefined]);
  });

  it("lets no plaintext, damaged or random frame through", async () => {
    const [packet] = await encrypted(cipherWith(1), opus(1, 8));
    let seed = 1;
    const random = () => (seed = (seed * 48_271) % 0x7fff_ffff) & 0xff;
    const inputs = [
      opus(1),
      ...Array.from(packet!, (_, at) => packet!.map((byte, i) => (i === at ? byte ^ 0x10 : byte))),
      ...Array.from({ length: 2_000 }, () => Uint8Array.from({ length: random() % 40 }, random)),
    ];
    const receiver = cipherWith(1);
    const camera = on(1);
    camera.slot.set({ sender: "ada", source: "camera" });
    for (const input of inputs) {
      const results = [
        await receiver.decryptOpus(on(1), input),
        await receiver.decryptRed(on(1), input),
        await receiver.decryptVideo(camera, input),
      ];
      expect(results.filter((result) => result instanceof Uint8Array)).toEqual([]);
    }
  });

  it("sends nothing without a key, or for a packet whose duration has no TOC", async () => {
    expect(await new FrameCipher({}).encrypt("microphone", opus(1))).toBeUndefined();
    expect(await cipherWith(1).encrypt("microphone", Uint8Array.of(0x7b, 4, 1, 2, 3, 4))).toBeUndefined();
  });

  it("parses the RED payloads that it builds", () => {
    expect(parseRed(red(opus(1, 700), opus(2)))).toEqual([
      { payloadType: 111, offset: 960, data: opus(1, 700) },
      { payloadType: 111, offset: 0, data: opus(2) },
    ]);
  });
});

/** Runs packets through a transform, and resolves to those that come out. */
async function through(
  transforms: Transforms,
  options: TransformOptions,
  packets: Bytes[],
  mimeType?: string,
): Promise<Bytes[]> {
  const out: Bytes[] = [];
  const frames = packets.map((packet): EncodedFrame => ({
    data: packet.slice().buffer,
    getMetadata: () => (mimeType ? { mimeType } : {}),
  }));
  const readable = new ReadableStream<EncodedFrame>({
    start(controller) {
      for (const frame of frames) controller.enqueue(frame);
      controller.close();
    },
  });
  await transforms.run({
    options,
    readable,
    writable: new WritableStream({ write: ({ data }) => void out.push(new Uint8Array(data)) }),
  });
  return out;
}

describe("the worker's transforms", () => {
  const receiving = { context: 1, receive: "audio", connection: 1, slot: 2 } as const;

  it("holds a bounded number of frames for a key that is on its way", async () => {
    vi.useFakeTimers();
    const plain = Array.from({ length: MAX_QUEUED + 20 }, (_, i) => opus(i));
    const transforms = new Transforms();
    const out = through(transforms, receiving, await encrypted(cipherWith(1), ...plain), "audio/opus");
    await vi.advanceTimersByTimeAsync(KEY_WAIT - 1);
    transforms.setKeys({ context: 1, keys: keys(1) });
    expect(await out).toEqual(plain.slice(0, MAX_QUEUED));
  });

  it("drops frames whose key does not come", async () => {
    vi.useFakeTimers();
    const out = through(new Transforms(), receiving, await encrypted(cipherWith(1), opus(1), opus(2)), "audio/opus");
    await vi.advanceTimersByTimeAsync(KEY_WAIT);
    expect(await out).toEqual([]);
  });

  it("recognizes RED where the browser does not name the codec", async () => {
    const [a, b, c] = await encrypted(cipherWith(1), opus(1), opus(2), opus(3));
    const transforms = new Transforms();
    transforms.setKeys({ context: 1, keys: keys(1) });
    expect(await through(transforms, receiving, [a!, red(b!, c!)])).toEqual([opus(1), red(opus(2), opus(3))]);
  });

  it("sends only empty frames once its context is closed", async () => {
    const transforms = new Transforms();
    transforms.setKeys({ context: 1, keys: keys(1) });
    transforms.setKeys({ context: 1 });
    expect(await through(transforms, { context: 1, send: "microphone" }, [opus(1), new Uint8Array()])).toEqual([
      new Uint8Array(),
    ]);
  });
});
