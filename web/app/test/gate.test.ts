import { expect, test } from "vitest";
import { defaultInput, lookahead, NoiseGate, type InputSettings } from "../src/audio/input/gate";

const rate = 48_000;

/** A 300 Hz tone whose RMS in dBFS follows `level`, given the time in seconds. */
const tone = (seconds: number, level: (time: number) => number) =>
  Float32Array.from(
    { length: seconds * rate },
    (_, i) => Math.SQRT2 * 10 ** (level(i / rate) / 20) * Math.sin((2 * Math.PI * 300 * i) / rate),
  );

function run(input: Float32Array, settings: Partial<InputSettings>): Float32Array {
  const gate = new NoiseGate(rate);
  gate.settings = { ...defaultInput, ...settings };
  const output = new Float32Array(input.length);
  for (let at = 0; at < input.length; at += 128)
    gate.process(input.subarray(at, at + 128), output.subarray(at, at + 128));
  return output;
}

const part = (samples: Float32Array, from: number, to: number) =>
  samples.subarray(Math.round(from * rate), Math.round(to * rate));
const peak = (samples: Float32Array) => samples.reduce((most, sample) => Math.max(most, Math.abs(sample)), 0);

test.each(["manual", "auto"] as const)(
  "the %s gate removes steady noise and passes a word with its soft onset",
  (gate) => {
    // Noise, then 25 ms below the threshold, a word, a short pause and another word.
    const input = tone(8, (time) =>
      time < 6 ? -52 : time < 6.025 ? -48 : time < 6.3 || (time > 6.6 && time < 7) ? -20 : -52,
    );
    const output = run(input, { gate });
    expect(peak(part(output, 5, 6))).toBe(0);
    expect(part(output, 6 + lookahead, 7 + lookahead)).toEqual(part(input, 6, 7));
    expect(peak(part(output, 7.6, 8))).toBe(0);
  },
);

test("the automatic gate stays open during long, quiet speech", () => {
  const input = tone(30, () => -32);
  expect(part(run(input, { gate: "auto" }), 29 + lookahead, 30)).toEqual(part(input, 29, 30 - lookahead));
});

test("input volume scales without delay, and does not clip", () => {
  const quiet = tone(1, () => -20);
  expect(part(run(quiet, { volume: 0.5 }), 0.1, 0.2)).toEqual(part(quiet, 0.1, 0.2).map((sample) => sample / 2));
  expect(
    peak(
      run(
        tone(1, () => -6),
        { volume: 2 },
      ),
    ),
  ).toBeLessThan(1);
});
