import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { compareSpeech } from "./mouth-to-ear.ts";

const RATE = 16_000;
const WAV_HEADER = 44;

function sentenceAt(milliseconds: number): Float32Array {
  const file = readFileSync(new URL("../../../test/helpers/speechcorpus/sentence.wav", import.meta.url));
  const samples = new Float32Array(6 * RATE);
  for (let at = WAV_HEADER; at < file.length; at += 2)
    samples[(milliseconds * RATE) / 1_000 + (at - WAV_HEADER) / 2] = file.readInt16LE(at) / 32_768;
  return samples;
}

test("finds the delay whatever the volume", () => {
  const heard = sentenceAt(637).map((sample) => sample / 3);
  const { delays, firstSyllables } = compareSpeech(sentenceAt(500), heard, RATE);
  expect(new Set(delays)).toEqual(new Set([137]));
  expect(firstSyllables[0]).toBeCloseTo(1, 1);
});

test("notices a clipped first syllable", () => {
  const heard = sentenceAt(637);
  const onset = heard.findIndex((sample) => Math.abs(sample) > 0.05);
  heard.fill(0, 0, onset + RATE / 10);
  expect(compareSpeech(sentenceAt(500), heard, RATE).firstSyllables[0]).toBeLessThan(0.6);
});
