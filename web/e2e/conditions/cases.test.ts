import { setTimeout } from "node:timers/promises";
import type { Page } from "puppeteer-core";
import { expect } from "vitest";
import type { Call } from "./call.ts";
import { type Measure, setUpComparison } from "./comparison.ts";
import * as figures from "./figures.ts";
import { Interval } from "./interval.ts";
import type { Shape } from "./link.ts";
import type { Flow } from "./probe.ts";
import { settings } from "./settings.ts";
import { type Camera, PAGE_TIME } from "./sources.ts";

// Every call starts on a clean link, and fails if its media does not arrive there. The figures are printed, not judged,
// so that releases can be compared.

/** Two cores can encode three layers and decode one at this frame rate. */
const CAMERA: Camera = { framesPerSecond: 10, noise: 0.04 };
const NOISY_CAMERA: Camera = { framesPerSecond: 5, noise: 0.25 };
/** Noisy enough to use all of a layer's bitrate. */
const MOVING_SCREEN: Camera = { framesPerSecond: 10, noise: 0.1 };

/** Seconds for bandwidth estimates to rise on the clean link, and to adapt to a change. */
const RAMP_UP = 8;
const SETTLE = 8;
/** Seconds after the last page turn until a page counts as missed. */
const LATE_PAGE = 10;

/** Seconds without a new frame that fail a camera's case. */
const LONGEST_FREEZE = 6;
/** Seconds. Shorter gaps in the audio counters come from the browser's caching of statistics. */
const SHORT_GAP = 0.25;

const compare = setUpComparison();
const { fixed, percent } = figures;

compare("screen-clean", "screen, clean link", screen({}));
compare("screen-1000", "screen at 1 Mbit/s", screen({ down: { rate: 1_000_000 } }));
compare("screen-300", "screen at 300 kbit/s", screen({ down: { rate: 300_000 } }));
compare("motion-3000", "moving screen at 3 Mbit/s", motion({ down: { rate: 3_000_000 } }));
compare("motion-1000", "moving screen at 1 Mbit/s", motion({ down: { rate: 1_000_000 } }));
compare("motion-300", "moving screen at 300 kbit/s", motion({ down: { rate: 300_000 } }));

compare("motion-drop", "voice beside a moving screen, after a drop to 1.5 Mbit/s with a 1 s queue", async (call) => {
  const { viewer } = await startMotion(call);
  const [before] = await observe([viewer], RAMP_UP);
  call.link.shape({ down: { rate: 1_500_000, queue: 1_000 } });
  const [first] = await observe([viewer], settings.seconds / 2);
  const [second] = await observe([viewer], settings.seconds / 2);
  return [
    `before: ${figures.picture(before)}`,
    ...[first, second].map(
      (seen) =>
        `${figures.jitterBuffer(seen)}, ${percent(figures.concealedShare(seen))} concealed (${figures.picture(seen)})`,
    ),
    `${call.link.downlink.dropped} packets dropped`,
  ];
});

compare("voices-burst", "three voices on 240 kbit/s, 10 s after 3 s of 20 % loss", async (call) => {
  const voice = { voice: "tone" } as const;
  const { listener } = await call.start({
    listener: { role: "viewer", linked: true },
    first: { role: "sender", ...voice },
    second: voice,
    third: voice,
  });
  await receives(listener, "audio in", 3);
  const rate = 240_000;
  call.link.shape({ down: { rate } });
  await sleep(4);
  call.link.shape({ down: { rate, loss: 0.2 } });
  await sleep(3);
  call.link.shape({ down: { rate } });
  await sleep(10);
  const before = call.link.downlink;
  const [heard] = await observe([listener], settings.seconds / 2);
  const [passed, dropped] = [call.link.downlink.passed - before.passed, call.link.downlink.dropped - before.dropped];
  return [
    `${percent(dropped / (passed + dropped))} lost`,
    `${percent(figures.concealedShare(heard))} concealed`,
    `${heard.each("audio in", "packetsReceived").length} voices in ${fixed(heard.kilobitsPerSecond("audio in"))} kbit/s`,
    figures.jitterBuffer(heard),
  ];
});

compare("voice-uplink-loss", "voice at 15 % uplink loss", async (call) => {
  const { listener, speaker } = await call.start({
    listener: { role: "viewer" },
    speaker: { role: "sender", linked: true, voice: "speech" },
  });
  await receives(listener, "audio in");
  call.link.shape({ up: { loss: 0.15 } });
  await sleep(SETTLE);
  const [heard, spoken] = await observe([listener, speaker], 1.5 * settings.seconds);
  return [
    `${percent(figures.concealedShare(heard))} concealed`,
    figures.jitterBuffer(heard),
    `sends ${fixed(spoken.kilobitsPerSecond("audio out"))} kbit/s`,
  ];
});

const JITTER = { delay: 150, jitter: 50 };
compare("camera-clean", "camera, clean link", camera("viewer", {}));
compare("camera-loss", "camera at 15 % random loss", camera("viewer", { down: { loss: 0.15 } }));
compare("camera-jitter", "camera with 150 ± 50 ms each way", camera("viewer", { down: JITTER, up: JITTER }));
compare("camera-1000", "camera at 1 Mbit/s", camera("viewer", { down: { rate: 1_000_000 } }));
compare("camera-400", "camera at 400 kbit/s", camera("viewer", { down: { rate: 400_000 } }));
compare("camera-300", "camera at 300 kbit/s", camera("viewer", { down: { rate: 300_000 } }));
compare("camera-150", "camera at 150 kbit/s", camera("viewer", { down: { rate: 150_000 } }));
compare("camera-noisy", "noisy camera at 5 fps, clean link", camera("viewer", {}, NOISY_CAMERA));
compare("sender-1000", "sender's uplink at 1 Mbit/s, 2 % loss", camera("sender", { up: { rate: 1e6, loss: 0.02 } }));
compare("sender-300", "sender's uplink at 300 kbit/s, 10 % loss", camera("sender", { up: { rate: 3e5, loss: 0.1 } }));

compare("outage-address", "silence after a change of address", outage("changeAddress"));
compare("outage-udp", "silence when UDP is blocked", outage("blockUDP"));

compare("unwatched-hidden", "video sent to a hidden tab", async (call) => {
  const { viewer, sender } = await startCamera(call, "viewer", CAMERA);
  await reachesFullSize(viewer);
  await viewer.evaluate(() => window.probe.hide());
  await sleep(1.5 * SETTLE);
  const [seen, sent] = await observe([viewer, sender], settings.seconds / 2);
  return [`receives ${fixed(seen.kilobitsPerSecond("video in"))} kbit/s`, `camera ${figures.sent(sent)}`];
});

compare(
  "unwatched-camera",
  "a camera that nobody watches",
  async (call) => {
    const { sender } = await call.start({ sender: { role: "sender", linked: true, camera: CAMERA } });
    await expect.poll(() => streams(sender, "video out", "framesEncoded"), { timeout: 30_000 }).toBeGreaterThan(0);
    await sleep(RAMP_UP + SETTLE);
    const [sent] = await observe([sender], settings.seconds / 2);
    return [figures.sent(sent)];
  },
  { direct: false },
);

/** A muted presenter, a viewer behind the link, and a second viewer on a clean link who talks. */
function screen(shape: Shape): Measure {
  return async (call) => {
    const { viewer, talker, presenter } = await call.start({
      viewer: { role: "viewer", linked: true, watches: true },
      talker: { voice: "speech", watches: true },
      presenter: { role: "sender", screen: true },
    });
    // A direct call would encode the screen separately for the second viewer.
    const viewers = call.kind === "hubbub" ? [viewer, talker] : [viewer];
    for (const page of viewers) {
      await receives(page, "video in");
      await page.evaluate(() => window.probe.readPages());
    }
    await receives(viewer, "audio in");
    await sleep(RAMP_UP);

    // Keyframes count from the change on, and everything else from one page later.
    const sinceChange = await Interval.start(presenter);
    call.link.shape(shape);
    await setTimeout(PAGE_TIME);
    const first = Math.ceil(Date.now() / PAGE_TIME);
    const turns = Array.from({ length: Math.floor((1000 * settings.seconds) / PAGE_TIME) }, (_, i) => first + i);
    const [seen, second, sent] = await observe([viewer, talker, presenter], settings.seconds);
    const encoded = await sinceChange();

    const delays = (page: Page) => page.evaluate((turns) => turns.map((n) => window.probe.pages[n] ?? -1), turns);
    const deadline = turns.at(-1)! * PAGE_TIME + 1000 * LATE_PAGE;
    const pages = async (page: Page) => {
      while ((await delays(page)).at(-1)! < 0 && Date.now() < deadline) await sleep(0.25);
      return figures.pages((await delays(page)).map((delay) => (delay < 0 ? undefined : delay)));
    };
    return [
      `${await pages(viewer)} (${figures.picture(seen)})`,
      `voice: ${figures.jitterBuffer(seen)}, ${percent(figures.concealedShare(seen))} concealed`,
      `presenter: ${figures.keyframes(encoded)} in ${fixed(encoded.seconds)} s, ${figures.sent(sent)}`,
      ...(viewers.includes(talker) ? [`second viewer: ${await pages(talker)} (${figures.picture(second)})`] : []),
    ];
  };
}

function motion(shape: Shape): Measure {
  return async (call) => {
    const { viewer, presenter } = await startMotion(call);
    call.link.shape(shape);
    await sleep(2 * SETTLE);
    const [seen, sent] = await observe([viewer, presenter], settings.seconds);
    return [
      `${figures.picture(seen)}, ${figures.freezes(seen)}`,
      `voice: ${figures.jitterBuffer(seen)}`,
      `presenter: ${figures.keyframes(sent)}, ${figures.sent(sent)}`,
    ];
  };
}

async function startMotion(call: Call) {
  const pages = await call.start({
    viewer: { role: "viewer", linked: true, watches: true },
    presenter: { role: "sender", voice: "tone", screen: MOVING_SCREEN },
  });
  await receives(pages.viewer, "video in");
  await reachesFullSize(pages.viewer);
  await sleep(RAMP_UP);
  return pages;
}

function camera(linked: "viewer" | "sender", shape: Shape, source = CAMERA): Measure {
  return async (call) => {
    const { viewer, sender } = await startCamera(call, linked, source);
    await reachesFullSize(viewer);
    call.link.shape(shape);
    await sleep(SETTLE);
    const [[seen, sent], freezes] = await Promise.all([
      observe([viewer, sender], settings.seconds),
      stalls(viewer, "video in", "framesDecoded", 0.5),
    ]);
    // Under any conditions, audio has priority and video does not stop.
    const loss = shape.down?.loss ?? shape.up?.loss ?? 0;
    if (call.kind === "hubbub") {
      expect.soft(Math.max(0, ...freezes), "seconds without a new frame").toBeLessThan(LONGEST_FREEZE);
      expect.soft(figures.concealedShare(seen), "concealed audio ratio").toBeLessThan(0.05 + 1.2 * loss);
      expect.soft(seen.kilobitsPerSecond("audio in"), "audio kbit/s").toBeGreaterThan(20);
    }
    return [
      `${figures.picture(seen)}, ${figures.freezes(seen)}`,
      `${percent(figures.concealedShare(seen))} of the audio concealed`,
      `sender: ${figures.keyframes(sent)}, ${figures.sent(sent)}`,
    ];
  };
}

async function startCamera(call: Call, linked: "viewer" | "sender", camera: Camera) {
  const pages = await call.start({
    viewer: { role: "viewer", linked: linked === "viewer", watches: true },
    sender: { role: "sender", linked: linked === "sender", voice: "tone", camera },
  });
  await receives(pages.viewer, "video in");
  return pages;
}

/** Two people talk while the network of one changes. */
function outage(change: "changeAddress" | "blockUDP"): Measure {
  return async (call) => {
    const { moving, other } = await call.start({
      moving: { role: "viewer", linked: true, voice: "tone" },
      other: { role: "sender", voice: "tone" },
    });
    for (const page of [moving, other]) await receives(page, "audio in");
    await sleep(5);
    call.link[change]();
    const silence = async (page: Page) => {
      const gaps = await stalls(page, "audio in", "jitterBufferEmittedCount", 0.1);
      const seconds = gaps.filter((gap) => gap > SHORT_GAP).reduce((sum, gap) => sum + gap, 0);
      return seconds > settings.seconds - 1 ? `over ${settings.seconds - 1} s` : `${fixed(seconds, 1)} s`;
    };
    const [down, up] = await Promise.all([silence(moving), silence(other)]);
    return [`hears nothing for ${down}`, `is not heard for ${up}`];
  };
}

function sleep(seconds: number): Promise<void> {
  return setTimeout(1000 * seconds);
}

/** Returns what each page sent and received during the given time. */
async function observe<const Pages extends Page[]>(pages: Pages, seconds: number) {
  const ends = await Promise.all(pages.map((page) => Interval.start(page)));
  await sleep(seconds);
  return (await Promise.all(ends.map((end) => end()))) as { [I in keyof Pages]: Interval };
}

function stalls(page: Page, flow: Flow, counter: string, step: number): Promise<number[]> {
  return page.evaluate((...all) => window.probe.stalls(...all), flow, counter, settings.seconds, step);
}

/** Waits for 720p, but not for ever: a camera that stays small is a result too. */
async function reachesFullSize(viewer: Page): Promise<void> {
  const full = async () =>
    (await viewer.evaluate(() => window.probe.streams())).some(({ counters }) => counters.frameHeight === 720);
  for (const end = Date.now() + 3000 * RAMP_UP; Date.now() < end && !(await full());) await sleep(0.5);
  await sleep(2);
}

/** The number of a page's streams in which a counter is above zero. */
async function streams(page: Page, flow: Flow, counter: string): Promise<number> {
  const all = await page.evaluate(() => window.probe.streams());
  return all.filter((stream) => stream.flow === flow && (stream.counters[counter] ?? 0) > 0).length;
}

async function receives(page: Page, flow: "audio in" | "video in", count = 1): Promise<void> {
  const counter = flow === "video in" ? "framesDecoded" : "packetsReceived";
  await expect
    .poll(() => streams(page, flow, counter), { timeout: 30_000, interval: 250, message: `streams of ${flow}` })
    .toBeGreaterThanOrEqual(count);
}
