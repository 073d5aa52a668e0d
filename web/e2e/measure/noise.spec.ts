import { fileURLToPath } from "node:url";
import { test } from "@playwright/test";
import { createServer, type ViteDevServer } from "vite";
import { median } from "../src/flashes.ts";
import { processorSeconds } from "../src/processor-time.ts";
import { speech } from "../src/speech.ts";

const APP = fileURLToPath(new URL("../../app", import.meta.url));
/** Background noises, 10 dB below the voice. */
const NOISES = ["fan", "keyboard", "vacuum cleaner", "dishes", "street", "children"] as const;
type Noise = (typeof NOISES)[number];

/** Duration of the CPU time measurement. */
const MINUTES = 1;

interface Heard {
  /** Attenuation in dB of the noise between words, and of the voice. */
  noise: number;
  voice: number;
}

let server: ViteDevServer;
test.beforeAll(async () => {
  server = await createServer({
    root: APP,
    logLevel: "warn",
    server: { port: 0, host: "127.0.0.1", proxy: {}, hmr: false },
  });
  await server.listen();
});
test.afterAll(() => server.close());

test("noise and voice attenuation of strong noise suppression", async ({ page }) => {
  test.setTimeout(300_000);
  await page.route("**/noise", (route) =>
    route.fulfill({ contentType: "text/html", body: "<!doctype html><title>Noise</title>" }),
  );
  await page.goto(`${server.resolvedUrls!.local[0]}noise`);
  const spoken = await speech();
  const lines = [
    ["noise", "between words", "the voice"],
    ["---", "---:", "---:"],
  ];
  const decibels = (change: number) => `${change.toFixed(1).replace("-", "−")} dB`;
  for (const noise of NOISES) {
    const heard = await page.evaluate(clean, { speech: spoken, noise });
    lines.push([noise, decibels(-heard.noise), decibels(-heard.voice)]);
  }
  const alone = await page.evaluate(clean, { speech: spoken });
  lines.push(["none", "", decibels(-alone.voice)]);
  // Generating and analyzing the audio also costs CPU time. A run without the model gives that baseline.
  const times: number[] = [];
  for (let i = 0; i < 6; i++) {
    const before = processorSeconds();
    await page.evaluate(clean, { speech: spoken, minutes: MINUTES, bypassed: i % 2 === 0 });
    times.push((processorSeconds() - before) / (60 * MINUTES));
  }
  const share = median([1, 3, 5].map((i) => times[i]! - times[i - 1]!));
  console.log(
    [
      "",
      ...lines.map((cells) => `| ${cells.join(" | ")} |`),
      "",
      `CPU usage: ${(100 * share).toFixed(1)} % of one core.`,
      "",
    ].join("\n"),
  );
});

/** As in the app. */
interface Model {
  createCleaner(
    context: BaseAudioContext,
    failed: () => void,
  ): Promise<{ input: AudioNode; output: AudioNode; close(): void }>;
}

interface Recording {
  speech: string;
  noise?: Noise;
  /** How long to loop the speech. By default it plays twice. */
  minutes?: number;
  /** Whether the audio bypasses the model. */
  bypassed?: boolean;
}

/** Runs in the page. */
async function clean({ speech, noise, minutes, bypassed }: Recording): Promise<Heard> {
  const RATE = 48_000;
  const FRAME = 480;
  const { createCleaner } = (await import("/src/audio/noise/model.ts" as string)) as Model;
  const { buffer } = Uint8Array.from(atob(speech), (character) => character.charCodeAt(0));
  const spoken = (await new OfflineAudioContext(1, 1, RATE).decodeAudioData(buffer)).getChannelData(0);
  const power = (sound: Float32Array, from = 0, to = sound.length) =>
    sound.subarray(from, to).reduce((sum, x) => sum + x * x, 0) / (to - from);
  let seed = 1;
  /** Deterministic values from -1 to 1. */
  const random = () => ((seed = (seed * 1_103_515_245 + 12_345) & 0x7fff_ffff), (seed / 0x7fff_ffff) * 2 - 1);
  const between = (from: number, to: number) => from + ((to - from) * (random() + 1)) / 2;

  // The speech plays, pauses for the same duration, and plays again.
  const PAUSE = 2 * RATE;
  const length = minutes ? minutes * 60 * RATE : 2 * (spoken.length + PAUSE);
  const voice = new Float32Array(length);
  for (let at = PAUSE; at + spoken.length <= length; at += spoken.length + PAUSE) voice.set(spoken, at);
  const loud = power(spoken);

  const played = new Float32Array(length);
  /** Adds a decaying tone that falls to one tenth in `decay` samples. */
  const ring = (at: number, frequency: number, loudness: number, decay: number, rough: number) => {
    for (let i = 0; i < 3 * decay && at + i < length; i++) {
      const sound = (1 - rough) * Math.sin((2 * Math.PI * frequency * i) / RATE) + rough * random();
      played[at + i]! += loudness * sound * Math.exp((-2.3 * i) / decay);
    }
  };
  /** Band-limited noise, from two first-order filters. */
  const hiss = (low: number, high: number, loudness: (at: number) => number) => {
    const [down, up] = [1 - Math.exp((-2 * Math.PI * high) / RATE), 1 - Math.exp((-2 * Math.PI * low) / RATE)];
    let [below, slow] = [0, 0];
    for (let i = 0; i < length; i++) {
      below += down * (random() - below);
      slow += up * (below - slow);
      played[i]! += loudness(i / RATE) * (below - slow);
    }
  };
  const hum = (frequency: number, loudness: number) => {
    for (let i = 0; i < length; i++)
      for (const n of [1, 2, 3]) played[i]! += (loudness / n) * Math.sin((2 * Math.PI * n * frequency * i) / RATE);
  };
  switch (noise) {
    case "fan":
      hiss(60, 600, () => 1);
      hum(118, 0.02);
      break;
    case "vacuum cleaner":
      hiss(800, 5000, () => 1);
      hum(330, 0.06);
      break;
    case "street":
      hiss(30, 250, (time) => 1 + 0.7 * Math.sin((2 * Math.PI * time) / 5));
      hiss(300, 1500, (time) => 0.3 * (1 + 0.9 * Math.sin((2 * Math.PI * time) / 5)));
      break;
    case "keyboard":
      for (let at = 0; at < length; at += Math.round(between(0.09, 0.25) * RATE)) {
        for (const [later, part] of [
          [0, 1],
          [0.07, 0.5],
        ] as const)
          ring(at + Math.round(later * RATE), between(1800, 3300), part * between(0.5, 1), 400, 0.6);
      }
      break;
    case "dishes":
      for (let at = 0; at < length; at += Math.round(between(0.15, 0.85) * RATE)) {
        for (const tone of [2100, 3400, 5300, 7100]) ring(at, tone * between(0.8, 1.2), between(0.4, 1), 6000, 0);
      }
      break;
    case "children": // five pitched-up copies of the voice
      for (let child = 0; child < 5; child++) {
        const pitch = between(1.35, 1.85);
        for (let i = 0, at = between(0, spoken.length); i < length; i++, at = (at + pitch) % spoken.length)
          played[i]! += spoken[Math.floor(at)]!;
      }
      break;
  }
  const scale = noise ? Math.sqrt(loud / power(played) / 10) : 0;
  const mixed = voice.map((x, i) => x + scale * played[i]!);

  // The model loads after its worklet, so delay the audio.
  const LOADING = 4000;
  const context = new OfflineAudioContext(1, length + RATE, RATE);
  const cleaner = bypassed ? undefined : await createCleaner(context, () => undefined);
  const heard = new AudioBuffer({ length, sampleRate: RATE });
  heard.copyToChannel(mixed, 0);
  const source = new AudioBufferSourceNode(context, { buffer: heard });
  source.connect(cleaner?.input ?? context.destination);
  cleaner?.output.connect(context.destination);
  source.start();
  void context.suspend(0.01).then(() => setTimeout(() => void context.resume(), LOADING));
  const cleaned = (await context.startRendering()).getChannelData(0);
  cleaner?.close();

  const LATE = 1530;
  const sums = { words: [0, 0], pauses: [0, 0] };
  const speaks = (at: number) => power(voice, Math.max(0, at), Math.max(0, at) + FRAME) > loud / 300;
  for (let at = RATE; at + 20 * FRAME < length; at += FRAME) {
    // Samples near a word boundary count as neither speech nor noise.
    const near = [-10, -5, -2, 0, 2, 5, 10].map((frames) => speaks(at + frames * FRAME));
    const sum = speaks(at) ? sums.words : near.includes(true) ? undefined : sums.pauses;
    if (!sum) continue;
    sum[0]! += power(mixed, at, at + FRAME);
    sum[1]! += power(cleaned, at + LATE, at + LATE + FRAME);
  }
  const change = ([before, after]: number[]) => 10 * Math.log10(before! / after!);
  return { noise: change(sums.pauses), voice: change(sums.words) };
}
