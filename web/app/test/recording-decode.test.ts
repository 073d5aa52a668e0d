import { readFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import { decoderFor } from "../src/recordings/decode";
import { OggFile } from "../src/recordings/ogg-file";

const rate = 48_000;

/** A file with a page for each second, whose only packet begins with the number of that second. */
function track(seconds: number): Uint8Array {
  const page = (granule: number, packet: Buffer) => {
    const header = Buffer.alloc(27);
    header.write("OggS");
    header.writeBigUInt64LE(BigInt(granule), 6);
    const segments = [...Array<number>(Math.floor(packet.length / 255)).fill(255), packet.length % 255];
    header[26] = segments.length;
    return Buffer.concat([header, Buffer.from(segments), packet]);
  };
  const audio = Array.from({ length: seconds }, (_, second) => {
    const packet = Buffer.alloc(second % 700 < 400 ? 20 : 4080 + (second % 3));
    packet.writeUInt16LE(second);
    return page((second + 1) * rate, packet);
  });
  return Buffer.concat([page(0, Buffer.from("OpusHead")), page(0, Buffer.from("OpusTags")), ...audio]);
}

afterEach(() => void vi.unstubAllGlobals());

test.each([0, 1, 399, 400, 3456.5, 7199])("second %s of a long track is found in a few requests", async (second) => {
  const bytes = track(7200);
  const read = vi.fn(async (offset: number, length: number) => bytes.subarray(offset, offset + length));
  const { value } = await new OggFile(read, bytes.length).pagesFrom(second * rate).next();
  expect([value.start / rate, Buffer.from(value.packets[0]).readUInt16LE()]).toEqual([
    Math.floor(second),
    Math.floor(second),
  ]);
  expect(read.mock.calls.length).toBeLessThan(12);
});

test("a truncated track is an error", async () => {
  const bytes = track(3).subarray(0, -5);
  const read = async () => {
    for await (const page of new OggFile(async (offset) => bytes.subarray(offset), bytes.length).pagesFrom(0))
      expect(page.packets).toHaveLength(1);
  };
  await expect(read()).rejects.toThrow("no Ogg page");
});

test("a part that is decoded by itself sounds as it does within the whole", async () => {
  const file = readFileSync(new URL("../../e2e/src/speech.opus", import.meta.url));
  vi.stubGlobal("fetch", async () => new Response(file));
  const samples = async (from: number, length: number) =>
    new Int16Array(await (await decoderFor("/track", file.length)(from, length)).arrayBuffer(), 44);
  const [whole, part] = [(await samples(0, 3)).subarray(2 * rate * 2), await samples(2, 1)];
  const energy = (values: Int16Array) => values.reduce((sum, value) => sum + value ** 2, 0);
  expect(part).toHaveLength(rate * 2);
  expect(energy(part)).toBeGreaterThan(0);
  expect(energy(part.map((value, i) => value - whole[i]!))).toBeLessThan(energy(whole) / 100);
});
