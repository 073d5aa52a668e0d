import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const run = promisify(execFile);
const SENTENCE = fileURLToPath(new URL("../../../test/helpers/speechcorpus/sentence.wav", import.meta.url));

export const RATE = 16_000;
/** The card's channels. A browser captures a mouth, or plays to the ear. */
const CHANNELS = { firstMouth: "front-left", secondMouth: "front-right", ear: "front-center" } as const;
export type Jack = keyof typeof CHANNELS;
export type Mouth = Exclude<Jack, "ear">;
/** A `headset` has the first mouth and the ear. A `speakerphone` plays into its own microphone, the second mouth. */
export type Devices = Jack | "headset" | "speakerphone";
const JACKS = Object.keys(CHANNELS) as Jack[];
const LAYOUT = Object.values(CHANNELS).join(",");

/** Adds a virtual card to the PulseAudio server of `scripts/with-null-audio`. One clock drives all its channels. */
export async function plugInSoundCard(): Promise<void> {
  const load = (name: string, ...options: string[]) => run("pactl", ["load-module", `module-${name}`, ...options]);
  await load("null-sink", "sink_name=card", "rate=48000", "channels=3", `channel_map=${LAYOUT}`);
  for (const jack of JACKS) {
    const mono = ["channels=1", "channel_map=mono", `master_channel_map=${CHANNELS[jack]}`, "remix=no"];
    await load("remap-sink", `sink_name=${jack}`, "master=card", ...mono);
    if (jack !== "ear") await load("remap-source", `source_name=${jack}In`, "master=card.monitor", ...mono);
  }
}

/** The environment of a browser whose default microphone or speaker is a jack. Its other device is silent. */
export function environmentOf(jack: Devices): Record<string, string> {
  if (jack === "headset") return { PULSE_SINK: "ear", PULSE_SOURCE: "firstMouthIn" };
  if (jack === "speakerphone") return { PULSE_SINK: "secondMouth", PULSE_SOURCE: "secondMouthIn" };
  return jack === "ear"
    ? { PULSE_SINK: jack, PULSE_SOURCE: "null.monitor" }
    : { PULSE_SINK: "null", PULSE_SOURCE: `${jack}In` };
}

/** Plays a spoken sentence of 3 s into a microphone. */
export function say(mouth: Mouth): Promise<void> {
  return play(mouth, SENTENCE);
}

/** Plays a WAV file into a microphone. */
export async function play(mouth: Mouth, path: string): Promise<void> {
  await run("paplay", [`--device=${mouth}`, "--latency-msec=100", path]);
}

/** Returns a function that plays the first second of the sentence without delay, from its first syllable on. */
export async function prepareWords(mouth: Mouth): Promise<() => void> {
  const [header, second] = [44, 2 * RATE]; // in bytes
  const onset = header + 0.28 * second;
  const words = (await readFile(SENTENCE)).subarray(onset, onset + second);
  const player = spawn("pacat", [`--device=${mouth}`, "--latency-msec=20", `--rate=${RATE}`, "--channels=1"]);
  return () => void player.stdin.end(words);
}

/** Records all channels while `during` runs. `began` is the Unix time of the first sample, in milliseconds. */
export async function record(during: () => Promise<void>): Promise<Record<Jack, Float32Array> & { began: number }> {
  const format = [`--rate=${RATE}`, "--format=float32le", "--channels=3", `--channel-map=${LAYOUT}`];
  const recorder = spawn("parec", ["--device=card.monitor", "--latency-msec=100", ...format]);
  const chunks: Buffer[] = [];
  let [began, bytes] = [Infinity, 0];
  recorder.stdout.on("data", (chunk: Buffer) => {
    chunks.push(chunk);
    bytes += chunk.length;
    began = Math.min(began, Date.now() - (1_000 * bytes) / (4 * JACKS.length * RATE)); // by the least delayed chunk
  });
  const closed = once(recorder, "close");
  try {
    await once(recorder.stdout, "data");
    await during();
  } finally {
    recorder.kill();
    await closed;
  }
  const all = Buffer.concat(chunks);
  const length = Math.floor(all.length / 4 / JACKS.length);
  const channel = (at: number) => Float32Array.from({ length }, (_, i) => all.readFloatLE(4 * (JACKS.length * i + at)));
  return { firstMouth: channel(0), secondMouth: channel(1), ear: channel(2), began };
}
