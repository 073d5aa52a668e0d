import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "puppeteer-core";
import { beforeAll, expect } from "vitest";
import { median } from "../src/flashes.ts";
import { compareSpeech } from "../src/mouth-to-ear.ts";
import { TURN_PORT, type Call, type Part, type Transport } from "./call.ts";
import { setUpComparison } from "./comparison.ts";
import { cpuTimeOf } from "./cpu.ts";
import { fixed } from "./figures.ts";
import { click } from "./hubbub.ts";
import { settings } from "./settings.ts";
import { plugInSoundCard, RATE, record, say } from "./sound-card.ts";

const SENTENCES = 5;
const STALLS = 4;
const JOINS = 5;
const NAMES: Record<Transport, string> = { udp: "UDP", turn: "TURN over TCP", websocket: "WebSocket" };

beforeAll(plugInSoundCard);
const compare = setUpComparison();

type Measure = (call: Call, transport: Transport) => Promise<string[]>;

function compareTransports(id: string, title: string, transports: Transport[], measure: Measure): void {
  for (const transport of transports) {
    const flags = [`--turn-listen=${settings.mediaIP}:${TURN_PORT}`, "--websocket-voice=off"];
    compare(`${id}-${transport}`, `${title}, ${NAMES[transport]}`, (call) => measure(call, transport), {
      direct: false,
      nginx: true,
      flags: { udp: [], turn: flags, websocket: ["--websocket-voice=first"] }[transport],
    });
  }
}

async function delaysOf(speak: () => Promise<void>): Promise<number[]> {
  const { firstMouth, ear } = await record(async () => {
    await speak();
    await sleep(1_500);
  });
  expect(ear.some((sample) => Math.abs(sample) > 0.01)).toBe(true);
  return compareSpeech(firstMouth, ear, RATE).delays;
}

const startPair = (call: Call, transport: Transport) =>
  call.start({
    listener: { linked: true, jack: "ear", role: "viewer", transport },
    speaker: { voice: "microphone", jack: "firstMouth", role: "sender", transport },
  });

compareTransports("steady", "mouth to ear", ["udp", "websocket"], async (call, transport) => {
  await startPair(call, transport);
  const delays = await delaysOf(async () => {
    for (let i = 0; i < SENTENCES; i++) await say("firstMouth");
  });
  return [`${fixed(median(delays))} ms`];
});

compareTransports("stall", "2 s after a stall of 1 s", ["websocket"], async (call, transport) => {
  await startPair(call, transport);
  const delays: number[] = [];
  for (let i = 0; i < STALLS; i++) {
    const speaking = say("firstMouth");
    await sleep(500);
    call.link.shape({ down: { loss: 1 }, up: { loss: 1 } });
    await sleep(1_000);
    call.link.shape({});
    await Promise.all([speaking, sleep(1_700)]); // the next sentence begins with 0.3 s of silence
    delays.push((await delaysOf(() => say("firstMouth")))[0]!);
  }
  return [`${fixed(median(delays))} ms (${delays.join(", ")})`];
});

/** The seconds that have been played or waited for, and those among them without received audio. */
async function playedBy(page: Page): Promise<{ all: number; lost: number }> {
  const { totalSamplesReceived, concealedSamples } = await page.evaluate(() => window.instrument.stats());
  const worklet = await page.evaluate(() => window.worklet);
  if (!worklet) return { all: totalSamplesReceived / 48_000, lost: concealedSamples / 48_000 };
  return { all: worklet.seconds, lost: worklet.seconds - (worklet.played - worklet.concealed) / 48_000 };
}

compareTransports("loss", "audio lost at 2 % packet loss", ["turn", "websocket"], async (call, transport) => {
  const { listener } = await call.start({
    listener: { linked: true, jack: "ear", transport },
    speaker: { voice: "tone" },
  });
  call.link.shape({ down: { loss: 0.02 }, up: { loss: 0.02 } });
  await sleep(10_000);
  const before = await playedBy(listener);
  await sleep(2_000 * settings.seconds);
  const after = await playedBy(listener);
  return [`${((100 * (after.lost - before.lost)) / (after.all - before.all)).toFixed(2)} %`];
});

compareTransports("cpu", "CPU with three speakers", ["udp", "turn", "websocket"], async (call, transport) => {
  const speaker: Part = { voice: "tone", transport };
  const { listener } = await call.start({
    listener: { linked: true, jack: "ear", transport },
    ...{ first: speaker, second: speaker, third: speaker },
  });
  await sleep(8_000);
  const processes = [listener.browser().process()!.pid!, call.serverProcess!];
  const before = processes.map(cpuTimeOf);
  await sleep(1_000 * settings.seconds);
  const [browser, server] = processes.map((pid, i) => (cpuTimeOf(pid) - before[i]!) / settings.seconds);
  return [`the listener's browser ${fixed(browser!)} ms/s`, `server ${(server! / 4).toFixed(1)} ms/s per participant`];
});

compareTransports("echo", "echo of a speakerphone", ["udp", "websocket"], async (call, transport) => {
  await call.start({
    speakerphone: { linked: true, voice: "microphone", jack: "speakerphone", role: "viewer", transport },
    caller: { voice: "microphone", jack: "headset", transport },
  });
  await say("firstMouth"); // the echo canceller adapts
  const { secondMouth, ear } = await record(async () => {
    for (let i = 0; i < SENTENCES; i++) await say("firstMouth");
  });
  const decibels = (samples: Float32Array) => 10 * Math.log10(samples.reduce((sum, x) => sum + x * x, 1e-6));
  expect(decibels(secondMouth), "the speakerphone plays").toBeGreaterThan(0);
  return [`${fixed(decibels(secondMouth) - decibels(ear))} dB below its speaker`];
});

for (const mode of ["auto", "first"]) {
  const measure = async (call: Call) => {
    const { listener } = await call.start({
      listener: { linked: true, voice: "tone", transport: "websocket" },
      speaker: { voice: "tone" },
    });
    const address = listener.url();
    const times: number[] = [];
    while (times.length < JOINS) {
      await click(listener, "[data-testid=leave]");
      await listener.goto(address);
      await listener.waitForSelector("[data-testid=join]");
      await sleep(2_000); // as long as a user looks at the lobby
      const time = listener.evaluate(() => window.instrument.soundAfterClick("[data-testid=join]"));
      await click(listener, "[data-testid=join]");
      times.push(await time);
    }
    return [`${fixed(median(times))} ms (${fixed(Math.min(...times))} to ${fixed(Math.max(...times))})`];
  };
  const flags = [`--websocket-voice=${mode}`];
  compare(`start-${mode}`, `Join to first audio, ${flags[0]}`, measure, { direct: false, nginx: true, flags });
}
