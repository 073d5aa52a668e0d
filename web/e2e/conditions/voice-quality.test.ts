// Records what a listener hears of a passage. `test/speech/passage.py` writes the passage, and `score.py` rates the result.

import { appendFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, expect } from "vitest";
import { median } from "../src/flashes.ts";
import { compareSpeech } from "../src/mouth-to-ear.ts";
import type { Call, Part } from "./call.ts";
import { type CaseOptions, setUpComparison } from "./comparison.ts";
import { fixed } from "./figures.ts";
import type { Link, Shape } from "./link.ts";
import { settings } from "./settings.ts";
import { play, plugInSoundCard, RATE, record, say } from "./sound-card.ts";

/** Disturbs a link until the signal aborts. */
type Disturbance = (link: Link, signal: AbortSignal) => Promise<void> | void;

interface Case extends CaseOptions {
  disturb?: Disturbance;
  /** The passage's file for each speaker. */
  files?: [string] | [string, string];
  speaker?: Part;
  listener?: Part;
}

/** Longer than any case's delay, in milliseconds. */
const TAIL = 1_200;

beforeAll(plugInSoundCard);
const compare = setUpComparison();

declare("clean", "a clean link", {});
for (const percent of [15, 30, 50]) declare(`loss-${percent}`, `${percent} % loss`, { disturb: lose(percent) });
declare("uplink-30", "30 % loss on the speaker's link", {
  disturb: lose(30),
  speaker: { linked: true },
  listener: { linked: false },
});
declare("bursts", "100 ms lost in every second", { disturb: repeat({ down: { loss: 1 } }, 100, 1_000) });
// The link keeps packets in order, so a few late ones hold back all that follow.
declare("stalls", "a stall of 400 ms every 5 s", { disturb: repeat({ down: { delay: 420 } }, 40, 5_000) });
declare("takeovers", "two speakers take over one slot", { files: ["first", "second"], listener: { slots: 1 } });
declare("encrypted", "an encrypted room", { encrypted: true, direct: false });
declare("mixed", "a mixed audience", { flags: ["--mix-above=1"], direct: false });
declare("websocket", "voice over a WebSocket", {
  flags: ["--websocket-voice=first"],
  speaker: { transport: "websocket" },
  listener: { transport: "websocket" },
  direct: false,
});
declare("clean-off", "noise suppression Off", { speaker: { preferences: { noise: "off" } }, direct: false });
declare("clean-high", "noise suppression High", { speaker: { preferences: { noise: "strong" } }, direct: false });
for (const [id, label, noise] of [
  ["noisy-off", "Off", "off"],
  ["noisy-standard", "Standard", "light"],
  ["noisy-high", "High", "strong"],
] as const) {
  const speaker = { preferences: { noise } };
  declare(id, `noisy speech, ${label}`, { files: ["noisy"], speaker, direct: noise === "light" });
}

function declare(id: string, title: string, { disturb, files = ["clean"], speaker, listener, ...options }: Case): void {
  const mouths = (["firstMouth", "secondMouth"] as const).slice(0, files.length);
  const measure = async (call: Call) => {
    const speakers = mouths.map((jack): [string, Part] => [jack, { voice: "microphone", jack, ...speaker }]);
    await call.start({ listener: { linked: true, jack: "ear", ...listener }, ...Object.fromEntries(speakers) });
    const ended = new AbortController();
    const disturbing = disturb?.(call.link, ended.signal);
    try {
      // Not scored: both kinds of call learn of loss only from packets.
      const opening = await listen(() => say("firstMouth"));
      const passage = await listen(() =>
        Promise.all(mouths.map((mouth, i) => play(mouth, join(settings.recordings, `${files[i]}.wav`)))),
      );
      await save(`${id}-${call.kind}.f32`, title, passage.heard);
      return [`mouth to ear ${fixed(passage.delay)} ms, in the first sentence ${fixed(opening.delay)} ms`];
    } finally {
      ended.abort();
      await disturbing;
    }
  };
  compare(id, title, measure, options);
}

async function listen(speak: () => Promise<unknown>): Promise<{ heard: Float32Array; delay: number }> {
  const { firstMouth, secondMouth, ear } = await record(async () => {
    await speak();
    await sleep(TAIL);
  });
  expect(ear.some((sample) => Math.abs(sample) > 0.01)).toBe(true);
  const said = firstMouth.map((sample, i) => sample + secondMouth[i]!);
  return { heard: ear, delay: median(compareSpeech(said, ear, RATE).delays) };
}

async function save(file: string, title: string, heard: Float32Array): Promise<void> {
  await writeFile(join(settings.recordings, file), heard);
  await appendFile(join(settings.recordings, "recordings.jsonl"), `${JSON.stringify({ title, file })}\n`);
}

/** Random loss in both directions. */
function lose(percent: number): Disturbance {
  const loss = percent / 100;
  return (link) => link.shape({ down: { loss }, up: { loss } });
}

/** Gives the link a shape for `length` milliseconds of each `period`. */
function repeat(shape: Shape, length: number, period: number): Disturbance {
  return async (link, signal) => {
    while (!signal.aborted) {
      link.shape(shape);
      await sleep(length);
      link.shape({});
      await sleep(period - length);
    }
  };
}
