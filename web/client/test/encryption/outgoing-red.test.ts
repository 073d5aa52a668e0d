import { describe, expect, it, vi } from "vitest";
import { concat, type Bytes } from "../../src/encryption/crypto/bytes.js";
import { AudioEncryptor } from "../../src/encryption/frames/audio-encryptor.js";
import { FrameCipher } from "../../src/encryption/frames/frame-cipher.js";
import { joinRed, parseRed } from "../../src/encryption/frames/red.js";
import { SlotState } from "../../src/encryption/frames/slot-binding.js";
import { Transforms, type EncodedFrame } from "../../src/encryption/frames/transforms.js";

const [OPUS, RED] = [111, 63];
const KEYS = { epochs: [{ number: 1, secret: new Uint8Array(16).fill(1) }], sending: { epoch: 1, index: 3 } };
const ORIGIN = { connection: 1, slot: new SlotState() };
const opus = (fill: number, length = 60): Bytes => concat([0x78], new Uint8Array(length).fill(fill));
const red = (...blocks: Bytes[]) =>
  joinRed(blocks.map((data, i) => ({ payloadType: OPUS, offset: 960 * (blocks.length - 1 - i), data })));
const blocksOf = (payload: Bytes | undefined) => parseRed(payload!)!.map(({ data }) => data);

function keyed(): FrameCipher {
  const cipher = new FrameCipher({});
  cipher.setKeys(KEYS);
  return cipher;
}

function listener(): FrameCipher {
  const cipher = new FrameCipher({});
  cipher.setKeys({ epochs: KEYS.epochs });
  return cipher;
}

const encryptorOf = (cipher: FrameCipher) => new AudioEncryptor((packet) => cipher.encrypt("microphone", packet));

describe("outgoing RED", () => {
  it("unwraps into packets that decrypt as plain Opus, each once and in any order", async () => {
    const [sender, receiver] = [encryptorOf(keyed()), listener()];
    await sender.encrypt(OPUS, opus(1));
    const [a, b] = blocksOf(await sender.encrypt(RED, red(opus(1), opus(2))));
    const [copy, c] = blocksOf(await sender.encrypt(RED, red(opus(2), opus(3))));
    const d = await sender.encrypt(OPUS, opus(4));
    const decrypted = [];
    for (const packet of [b, a, copy, c, d]) decrypted.push(await receiver.decryptOpus(ORIGIN, packet!));
    expect(decrypted).toEqual([opus(2), opus(1), undefined, opus(3), opus(4)]);
  });

  it("omits a block that was never sent, and drops everything without a key", async () => {
    const cipher = new FrameCipher({});
    const sender = encryptorOf(cipher);
    expect([await sender.encrypt(OPUS, opus(1)), await sender.encrypt(RED, red(opus(1), opus(2)))]).toEqual([
      undefined,
      undefined,
    ]);
    cipher.setKeys(KEYS);
    await sender.encrypt(RED, red(opus(3)));
    const blocks = blocksOf(await sender.encrypt(RED, red(opus(4), opus(5))));
    expect(await Promise.all(blocks.map((block) => listener().decryptOpus(ORIGIN, block)))).toEqual([opus(5)]);
  });

  it("omits a block that would make the packet too large", async () => {
    const sender = encryptorOf(keyed());
    await sender.encrypt(OPUS, opus(1, 550));
    expect(blocksOf(await sender.encrypt(RED, red(opus(1, 550), opus(2, 550))))).toHaveLength(1);
  });

  it("drops a payload that is not RED around Opus", async () => {
    const sender = encryptorOf(keyed());
    await sender.encrypt(OPUS, opus(1));
    for (const payload of [opus(2), Uint8Array.of(0xef, 0, 3), Uint8Array.of(OPUS)])
      expect(await sender.encrypt(RED, payload)).toBeUndefined();
  });

  it("passes through a transform, which reports once that it can tell payload types apart", async () => {
    const seen = vi.fn();
    const transforms = new Transforms(seen);
    transforms.setKeys({ context: 1, keys: KEYS });
    const frame = (payloadType: number, data: Bytes): EncodedFrame => ({
      data: data.buffer,
      getMetadata: () => ({ payloadType, mimeType: "audio/opus" }),
    });
    const sent: Bytes[] = [];
    await transforms.run({
      options: { context: 1, send: "microphone" },
      readable: new ReadableStream({
        start(controller) {
          controller.enqueue(frame(OPUS, opus(1)));
          controller.enqueue(frame(RED, red(opus(1), opus(2))));
          controller.close();
        },
      }),
      // Like a browser, it detaches the buffer.
      writable: new WritableStream({
        write: ({ data }) => void sent.push(new Uint8Array(structuredClone(data, { transfer: [data] }))),
      }),
    });
    expect(await listener().decryptRed(ORIGIN, sent[1]!)).toEqual(red(opus(1), opus(2)));
    expect(seen).toHaveBeenCalledOnce();
  });
});
