import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { cpus } from "node:os";
import puppeteer, { type Browser } from "puppeteer-core";
import { afterAll, beforeAll, test } from "vitest";
import { launchChromium, launchFirefox } from "../firefox/person.ts";
import { CHROMIUM, CHROMIUM_SHELL_ARGS, FIREFOX, FIREFOX_PREFERENCES } from "../src/browsers.ts";
import { Server } from "../src/server.ts";
import { Call, type Part } from "./call.ts";
import { directly } from "./direct.ts";
import { fixed } from "./figures.ts";
import { throughHubbub } from "./hubbub.ts";
import { startNginx } from "./nginx.ts";
import { settings } from "./settings.ts";
import { environmentOf, type Devices } from "./sound-card.ts";

/** Runs one call, and returns the figures of its table cell. */
export type Measure = (call: Call) => Promise<string[]>;

export interface CaseOptions {
  /** False for a case that has no counterpart without a server. */
  direct?: boolean;
  /** The server's. */
  flags?: string[];
  /** Whether the app is served through nginx. */
  nginx?: boolean;
  /** Whether the room is end-to-end encrypted. The default is that of the run. */
  encrypted?: boolean;
}

/** Declares a case, which `id` selects. */
export type Compare = (id: string, title: string, measure: Measure, options?: CaseOptions) => void;

/** The share of the machine's CPU above which a cell carries a warning. */
const SATURATED = 0.85;

/** Starts the browsers and prints the table's head. Call once, at the top of a test file. */
export function setUpComparison(): Compare {
  let chromium: Browser | undefined;
  let firefox: Browser | undefined;
  const emptyPage = createServer((_, response) => response.setHeader("Content-Type", "text/html").end("<body>"));
  const plugged: Partial<Record<Devices, Browser>> = {};
  const browserFor = async ({ role, jack, display }: Part) => {
    const inFirefox = role !== undefined && role === settings.inFirefox;
    if (!jack) return inFirefox ? firefox! : chromium!;
    return (plugged[jack] ??= await (inFirefox ? launchFirefoxWithDevices : launchWithDevices)(
      environmentOf(jack),
      display,
    ));
  };

  beforeAll(async () => {
    await once(emptyPage.listen(0, "127.0.0.1"), "listening");
    chromium = await launchChromium();
    if (settings.inFirefox) firefox = await launchFirefox();
    const variants = [settings.encrypted && "encrypted", settings.inFirefox && `${settings.inFirefox} in Firefox`];
    printRow("case", ["Hubbub", ...variants].filter(Boolean).join(", "), "direct");
    printRow("---", "---", "---");
  });

  afterAll(async () => {
    await Promise.all([chromium, firefox, ...Object.values(plugged)].map(async (browser) => browser?.close()));
    emptyPage.close();
  });

  return (id, title, measure, { direct = true, flags = [], nginx = false, encrypted } = {}) => {
    test(id, async () => {
      const cells = ["failed", "–"];
      const server = await Server.start({ mediaIP: settings.mediaIP, binary: settings.binary, flags });
      const proxy = nginx ? await startNginx(server.port) : undefined;
      try {
        const call = new Call("hubbub", browserFor, throughHubbub((proxy ?? server).port, encrypted), server.pid);
        cells[0] = await run(id, call, measure);
        if (!direct || !settings.direct) return;
        const address = `http://localhost:${(emptyPage.address() as AddressInfo).port}`;
        cells[1] = await run(id, new Call("direct", browserFor, directly(address)), measure);
      } finally {
        printRow(title, ...cells);
        await Promise.all([proxy?.stop(), server.stop()]);
      }
    });
  };
}

/** Puppeteer's default arguments that keep a hidden tab at full speed. */
const NO_THROTTLING = [
  "--disable-background-timer-throttling",
  "--disable-backgrounding-occluded-windows",
  "--disable-renderer-backgrounding",
];

function launchWithDevices(environment: Record<string, string>, display?: string): Promise<Browser> {
  return puppeteer.launch({
    executablePath: CHROMIUM,
    headless: !display,
    env: { ...process.env, ...environment, ...(display && { DISPLAY: display }) },
    args: CHROMIUM_SHELL_ARGS.filter((argument) => !argument.startsWith("--use-fake-device")),
    ignoreDefaultArgs: ["--mute-audio", ...(display ? NO_THROTTLING : [])],
  });
}

function launchFirefoxWithDevices(environment: Record<string, string>): Promise<Browser> {
  return puppeteer.launch({
    browser: "firefox",
    executablePath: FIREFOX,
    env: { ...process.env, ...environment },
    extraPrefsFirefox: { ...FIREFOX_PREFERENCES, "media.navigator.streams.fake": false },
  });
}

function printRow(...cells: string[]): void {
  console.log(`| ${cells.join(" | ")} |`);
}

async function run(id: string, call: Call, measure: Measure): Promise<string> {
  try {
    const before = cpuTimes();
    const figures = await measure(call);
    const after = cpuTimes();
    const load = 1 - (after.idle - before.idle) / (after.total - before.total);
    if (load > SATURATED) figures.push(`**machine ${fixed(100 * load)} % busy**`);
    const limited = await cpuLimited(call);
    if (limited > 0) figures.push(`**sender CPU-limited for ${fixed(limited)} s**`);
    return figures.join("; ");
  } finally {
    await takeScreenshots(id, call).finally(() => call.close());
  }
}

function cpuTimes(): { idle: number; total: number } {
  const times = cpus().map((cpu) => cpu.times);
  return {
    idle: times.reduce((sum, { idle }) => sum + idle, 0),
    total: times.reduce((sum, { user, nice, sys, idle, irq }) => sum + user + nice + sys + idle + irq, 0),
  };
}

/** The longest time for which the CPU limited an encoder, in seconds. Firefox does not report it. */
async function cpuLimited({ participants }: Call): Promise<number> {
  const streams = await Promise.all(participants.map(({ page }) => page.evaluate(() => window.probe.streams())));
  return Math.max(0, ...streams.flat().map(({ counters }) => counters.cpuLimited ?? 0));
}

async function takeScreenshots(id: string, { kind, participants }: Call): Promise<void> {
  if (!settings.screenshots) return;
  await mkdir(settings.screenshots, { recursive: true });
  for (const { name, page } of participants) {
    await page.screenshot({ path: `${settings.screenshots}/${id}-${kind}-${name}.png` });
  }
}
