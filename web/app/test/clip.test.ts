import { expect, test } from "vitest";
import { leadingSilence, cut, normalizationGain, isSilent, maxClipSeconds, secondsOf } from "../src/audio/clip";

const rate = 32_000;
/** Seconds of silence, and then of a tone. */
const sound = (silence: number, lasts: number, amplitude = 0.5) =>
  Float32Array.from({ length: (silence + lasts) * rate }, (_, i) =>
    i < silence * rate ? 0 : amplitude * Math.sin((2 * Math.PI * 440 * i) / rate),
  );
const loudest = (samples: Float32Array) => samples.reduce((most, sample) => Math.max(most, Math.abs(sample)), 0);

test("a clip is trimmed of leading and trailing silence", () => {
  const whole = sound(2, 1);
  expect(leadingSilence(whole)).toBeCloseTo(1.99, 2);
  const padded = new Float32Array(5 * rate);
  padded.set(whole);
  const { samples } = cut(padded, leadingSilence(padded));
  expect(secondsOf(samples)).toBeCloseTo(1.06, 2);
  expect(leadingSilence(sound(0, 1))).toBe(0);
});

test("a long clip is truncated with a fade-out", () => {
  const { samples } = cut(sound(0, 20), 3);
  expect(secondsOf(samples)).toBeCloseTo(maxClipSeconds, 1);
  expect(loudest(samples.subarray(0, rate))).toBeCloseTo(0.5, 2);
  expect(loudest(samples.subarray(-100))).toBeLessThan(0.02);
  expect(loudest(cut(sound(0, 2), 0).samples.subarray(-100))).toBeCloseTo(0.5, 1);
});

test("clips are loudness-normalized without clipping", () => {
  const played = (samples: Float32Array) => loudest(samples) * normalizationGain(samples, rate);
  const expected = 0.1 * Math.SQRT2;
  for (const amplitude of [1, 0.5, 0.01]) expect(played(sound(0, 1, amplitude))).toBeCloseTo(expected, 3);
  // Its loudest part counts, however long it is quiet besides.
  expect(played(sound(5, 1))).toBeCloseTo(expected, 2);
  const click = new Float32Array(rate);
  click[5] = 0.9;
  expect(played(click)).toBeCloseTo(0.95, 5);
  expect(normalizationGain(new Float32Array(rate), rate)).toBe(0);
});

test("a cut from a silent passage is silent", () => {
  const whole = sound(8, 1);
  expect([0, 1.9, 3, 8].map((from) => isSilent(cut(whole, from).samples))).toEqual([true, true, false, false]);
});
