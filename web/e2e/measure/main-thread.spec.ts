import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import puppeteer, { type Page } from "puppeteer-core";
import { CHROMIUM, CHROMIUM_SHELL_ARGS } from "../src/browsers.ts";
import { expect, test } from "../src/fixtures.ts";
import { BINARY } from "../src/server.ts";
import { speech } from "../src/speech.ts";

const PARTICIPANTS = 50;
const SETTLE_MS = 3000;
const MEASURE_MS = 8000;

test.use({ serverOptions: { flags: ["--limits=off"] } });

/** A WAV file of 16-bit mono PCM at 48 kHz. */
function wav(samples: readonly number[]): Buffer {
  const [header, data] = [Buffer.alloc(44), Buffer.from(Int16Array.from(samples, (sample) => sample * 32_767).buffer)];
  header.write("RIFF....WAVEfmt ");
  header.write("data", 36);
  for (const [offset, value] of [
    [4, data.length + 36],
    [16, 16],
    [20, 0x1_0001],
    [24, 48_000],
    [28, 96_000],
    [32, 0x10_0002],
    [40, data.length],
  ] as const)
    header.writeUInt32LE(value, offset);
  return Buffer.concat([header, data]);
}

/** Runs in the page. */
async function decode(base64: string): Promise<number[]> {
  const { buffer } = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  return [...(await new OfflineAudioContext(1, 1, 48_000).decodeAudioData(buffer)).getChannelData(0)];
}

/** Prints the main thread's CPU time per second, from the DevTools protocol's Performance domain. */
async function measure(page: Page, label: string): Promise<void> {
  await sleep(SETTLE_MS);
  const devtools = await page.createCDPSession();
  await devtools.send("Performance.disable");
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  const read = async () =>
    new Map((await devtools.send("Performance.getMetrics")).metrics.map(({ name, value }) => [name, value]));
  const before = await read();
  await sleep(MEASURE_MS);
  const after = await read();
  const rate = (name: string) =>
    (after.get(name)! - before.get(name)!) / (after.get("Timestamp")! - before.get("Timestamp")!);
  const ms = (name: string) => (1000 * rate(name)).toFixed(1);
  console.log(
    `main thread, ${label}: ${ms("TaskDuration")} ms/s (script ${ms("ScriptDuration")}, style ${ms("RecalcStyleDuration")}, layout ${ms("LayoutDuration")}), ${rate("RecalcStyleCount").toFixed(1)} style recalculations/s`,
  );
  await devtools.detach();
}

// Puppeteer drives the browser, because Playwright keeps every page visible. The page is not instrumented.
// The load test's voices have a steady level. Only the user's own speech moves a ring as real voices do.
for (const { speakers, microphone } of [
  { speakers: 3, microphone: "beeps" },
  { speakers: 3, microphone: "speech" },
  { speakers: 0, microphone: "silence" },
]) {
  const label = `${speakers} speakers, own microphone with ${microphone}`;
  test(`main-thread time in a room of ${PARTICIPANTS} at phone size: ${label}`, async ({ server }, info) => {
    const file = info.outputPath("microphone.wav");
    const browser = await puppeteer.launch({
      executablePath: CHROMIUM,
      args: [...CHROMIUM_SHELL_ARGS, ...(microphone === "beeps" ? [] : [`--use-file-for-fake-audio-capture=${file}`])],
    });
    const load = spawn(
      BINARY,
      [
        "loadtest",
        `--url=http://127.0.0.1:${server.port}`,
        `--participants=${PARTICIPANTS - 1}`,
        `--speakers=${speakers}`,
        "--ramp-up=1s",
        "--duration=5m",
      ],
      { stdio: "ignore" },
    );
    try {
      const joined = () => [...server.log.matchAll(/"msg":"joined".*?"room":"([^"]+)"/g)].map(([, room]) => room);
      await expect.poll(joined).toHaveLength(PARTICIPANTS - 1);
      const page = await browser.newPage();
      writeFileSync(
        file,
        wav(microphone === "speech" ? await page.evaluate(decode, await speech()) : Array<number>(48_000).fill(0)),
      );
      await page.setViewport({ width: 390, height: 844, isMobile: true, hasTouch: true });
      await page.goto(`${server.url}/r/${joined()[0]}`);
      await page.locator("[data-testid=lobby-name]").fill("Ada");
      await page.locator("[data-testid=join]").click();
      await page.waitForSelector("[data-testid=room][data-media=connected] [data-testid=mute][aria-pressed=false]");
      const speaking = () =>
        page.$$eval("[data-testid=tile][data-self=false][data-speaking=true]", (tiles) => tiles.length);
      await expect.poll(speaking).toBe(speakers);
      await measure(page, label);
      if (microphone !== "beeps") return;
      await (await browser.newPage()).bringToFront();
      await expect.poll(() => page.evaluate(() => document.hidden)).toBe(true);
      await measure(page, `${label}, hidden`);
    } finally {
      load.kill();
      await browser.close();
    }
  });
}
