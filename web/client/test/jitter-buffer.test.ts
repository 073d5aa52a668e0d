import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Framer } from "../src/media/socket/framer.js";
import { MS, RATE, type Frame } from "../src/media/socket/playout/audio.js";
import { JitterBuffer } from "../src/media/socket/playout/jitter-buffer.js";
import { BLOCK, Mixer } from "../src/media/socket/playout/mixer.js";
import { Resampler } from "../src/media/socket/playout/resampler.js";
import { cases } from "./properties.js";

const FRAME = 20 * MS;
const PITCH = 160;
/** Vitest reads an import through a getter, which is too slow for each sample. */
const SAMPLE_RATE = RATE;

const voice = (sample: number) => 0.3 * Math.sin((2 * Math.PI * PITCH * sample) / SAMPLE_RATE);
const block = () => ({ left: new Float32Array(BLOCK), right: new Float32Array(BLOCK) });

/** The left channel is a voice. The right one tells when each sample was spoken, in seconds. */
function frameAt(start: number, firstTimestamp = 0, source = 1): Frame {
  const [left, right] = [new Float32Array(FRAME), new Float32Array(FRAME)];
  for (let i = 0; i < FRAME; i++) {
    left[i] = voice(start + i);
    right[i] = (start + i) / SAMPLE_RATE;
  }
  return { left, right, timestamp: (firstTimestamp + start) >>> 0, source };
}

interface Network {
  /** When the frame that began at a time arrives, in milliseconds. Undefined: never. */
  arrival: (spoken: number) => number | undefined;
  firstTimestamp?: (spoken: number) => number;
}

function simulate(seconds: number, { arrival, firstTimestamp = () => 0 }: Network) {
  const buffer = new JitterBuffer();
  const [left, right] = [new Float32Array(seconds * RATE), new Float32Array(seconds * RATE)];
  let next = 0;
  let due = arrival(0);
  for (let now = 0; now + BLOCK <= left.length; now += BLOCK) {
    while (next < 2 * left.length && (due ?? 0) * MS <= now) {
      if (due !== undefined) buffer.push(frameAt(next, firstTimestamp(next / MS)), now);
      next += FRAME;
      due = arrival(next / MS);
    }
    buffer.read({ left: left.subarray(now, now + BLOCK), right: right.subarray(now, now + BLOCK) }, now);
  }
  return {
    left,
    concealed: buffer.counters.concealed / MS,
    /** When the audio that plays at a time was spoken, in milliseconds. A fade can only make it seem older. */
    spokenAt: (time: number) => 1_000 * Math.max(...right.subarray(time * MS - FRAME, time * MS)),
    delayAt(time: number) {
      return time - this.spokenAt(time);
    },
  };
}

/** Arrivals over TCP: a held frame holds all later ones. */
function inOrder(extra: (spoken: number) => number): (spoken: number) => number {
  let last = 0;
  return (spoken) => (last = Math.max(last, spoken + 40 + extra(spoken)));
}

const steepest = (samples: Float32Array) =>
  samples.reduce((most, sample, i) => Math.max(most, Math.abs(sample - (samples[i - 1] ?? 0))), 0);
const SLOPE = voice(1);

describe("the jitter buffer", () => {
  test("adds little delay on a clean link, and conceals nothing", () => {
    const heard = simulate(30, { arrival: inOrder(() => 0) });
    expect(heard.delayAt(1_000)).toBeLessThan(40 + 35);
    expect(heard.delayAt(29_000)).toBeLessThan(40 + 25);
    expect(heard.concealed).toBe(0);
  });

  test.each([0.9995, 1.0005])("follows a clock that runs at %f, without clicks", (pace) => {
    const heard = simulate(120, { arrival: (spoken) => spoken / pace + 40 });
    expect(119_000 - heard.spokenAt(119_000) / pace).toBeLessThan(40 + 30);
    expect(heard.concealed).toBeLessThan(100);
    expect(steepest(heard.left.subarray(RATE))).toBeLessThan(6 * SLOPE);
  });

  test.each([150, 350, 1_000, 3_000])("has caught up two seconds after a stall of %i ms", (stall) => {
    const heard = simulate(10, { arrival: inOrder((spoken) => (spoken === 3_000 ? stall : 0)) });
    expect(heard.delayAt(3_040 + stall + 2_000)).toBeLessThan(heard.delayAt(2_900) + 15);
  });

  test("learns nothing from the slow start after long stalls", () => {
    const extra = (spoken: number) => ({ 0: 1_000, 1_900: 120 })[spoken % 4_000] ?? 0;
    const heard = simulate(16, { arrival: inOrder((spoken) => (spoken < 4_000 ? 0 : extra(spoken))) });
    expect(heard.delayAt(15_900)).toBeLessThan(heard.delayAt(3_900) + 15);
  });

  test("plays nothing that a long stall has made late", () => {
    const heard = simulate(6, { arrival: inOrder((spoken) => (spoken === 3_000 ? 1_000 : 0)) });
    expect(heard.delayAt(4_100)).toBeLessThan(150);
  });

  test("learns to wait for retransmissions that keep coming", () => {
    const heard = simulate(30, { arrival: inOrder((spoken) => (spoken % 1_000 === 500 ? 80 : 0)) });
    expect(heard.concealed).toBeLessThan(2 * 80);
    expect(heard.delayAt(29_200)).toBeLessThan(40 + 80 + 25);
  });

  test("plays again when the delay has grown for good", () => {
    const heard = simulate(8, { arrival: inOrder((spoken) => (spoken >= 3_000 ? 900 : 0)) });
    expect(heard.delayAt(5_000)).toBeLessThan(940 + 50);
  });

  test("keeps a pause as long as it was, and does not count it as concealed", () => {
    const heard = simulate(6, { arrival: (spoken) => (spoken >= 2_000 && spoken < 4_000 ? undefined : spoken + 40) });
    expect(steepest(heard.left.subarray(2_300 * MS, 4_000 * MS))).toBe(0);
    expect(heard.delayAt(4_200)).toBeLessThan(40 + 35);
    expect(heard.concealed).toBe(0);
  });

  test("plays the whole onset of speech that arrives at once", () => {
    const heard = simulate(3, { arrival: (spoken) => Math.max(spoken, 100) + 40 });
    expect(heard.spokenAt(200)).toBeLessThan(60);
    expect(heard.delayAt(2_500)).toBeLessThan(40 + 45);
  });

  test("recovers from any jump of the timestamps, and their wrapping around", () => {
    const timestamp = fc.integer({ min: 0, max: 2 ** 32 - 1 });
    const property = fc.property(timestamp, timestamp, (before, after) => {
      const heard = simulate(5, { arrival: inOrder(() => 0), firstTimestamp: (at) => (at < 1_000 ? before : after) });
      expect(heard.delayAt(4_500)).toBeLessThan(40 + 45);
    });
    fc.assert(property, { numRuns: cases(15), examples: [[2 ** 32 - RATE, 2 ** 32 - RATE]] });
  });
});

describe("the mixer", () => {
  function mix(gains: Record<string, [number, number]>): { left: number; right: number } {
    const mixer = new Mixer();
    const output = block();
    const peak = { left: 0, right: 0 };
    for (const [mid, pair] of Object.entries(gains)) mixer.setGains(mid, pair);
    for (let now = 0, next = 0; now < RATE / 4; now += BLOCK) {
      for (; next <= now; next += FRAME) {
        const { left, timestamp } = frameAt(next);
        for (const mid of ["1", "2"]) mixer.push(mid, { left, right: left, timestamp, source: 1 });
      }
      mixer.render(output);
      peak.left = Math.max(peak.left, ...output.left);
      peak.right = Math.max(peak.right, ...output.right);
    }
    return peak;
  }

  test("plays each slot at its gains, and none without", () => {
    expect(mix({})).toEqual({ left: 0, right: 0 });
    const { left, right } = mix({ 1: [1, 0], 2: [1, 0.5] });
    expect(left).toBeCloseTo(0.6);
    expect(right).toBeCloseTo(0.15);
  });

  test("does not clip", () => {
    expect(mix({ 1: [2, 2], 2: [2, 2] }).left).toBeLessThan(1);
  });
});

test.each([44_100, 96_000])("the resampler keeps the pitch at %i Hz", (rate) => {
  let rendered = 0;
  const resampler = new Resampler(rate, ({ left }) => left.forEach((_, i) => (left[i] = voice(rendered++))));
  const output = { left: new Float32Array(rate), right: new Float32Array(rate) };
  resampler.render(output);
  const errors = output.left.map((sample, i) => Math.abs(sample - voice((i * RATE) / rate - 2))).subarray(8);
  expect(errors.reduce((a, b) => Math.max(a, b))).toBeLessThan(1e-4);
});

test("a captured frame never joins audio from before and after a mute", () => {
  const frames: [number: number, values: number[]][] = [];
  const framer = new Framer("microphone", 882, ({ number, samples }) => frames.push([number, [...new Set(samples)]]));
  for (let time = 0; time < 30 * BLOCK; time += BLOCK) {
    const isMuted = time === 10 * BLOCK;
    framer.add(isMuted ? [] : [new Float32Array(BLOCK).fill(time < 10 * BLOCK ? 1 : 2)], time);
  }
  expect(frames).toEqual([
    [0, [1]],
    [1, [2]],
    [2, [2]],
  ]);
});
