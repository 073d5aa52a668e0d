import { UNSHAPED } from "../src/bottleneck.ts";
import { expect, test } from "../src/fixtures.ts";
import { distances, type Flashes, makeFlashes, median, playOneself, watchFlashes } from "../src/flashes.ts";
import { sharesOfPackets } from "../src/fluency.ts";
import type { AudioStats } from "../src/instrument.ts";
import type { SDKPerson } from "../src/sdk-person.ts";
import { speak, speech } from "../src/speech.ts";

// Measures how 40 ms packets affect audio for listeners in large rooms. All participants hear the same speaker in the
// same room. Muted ones receive merged packets; silent but unmuted ones receive plain packets.
test.use({ serverOptions: { flags: ["--merge-sound-above=1"] } });

/** Audio samples to wait before measuring a listener, so that the jitter buffer can settle. */
const SETTLED = 2 * 48_000;

/** One row per measurement, comparing plain and merged packets. */
const table = [
  ["", "plain packets", "merged packets"],
  ["---", "---:", "---:"],
];
test.afterAll(() => console.log(["", ...table.map((cells) => `| ${cells.join(" | ")} |`), ""].join("\n")));
const milliseconds = (time: number) => `${time.toFixed(0)} ms`;
const percent = (share: number) => `${(100 * share).toFixed(1)} %`;

test("mouth-to-ear latency", async ({ sdkPerson, room }) => {
  // A browser keeps its initial delay, which varies by about 20 ms, so average over several joins. STAY is in seconds.
  const [ROUNDS, STAY] = [7, 5];
  const ben = await sdkPerson("Ben");
  await ben.page.evaluate(makeFlashes);
  await ben.page.evaluate(playOneself);
  await ben.join(room, { slots: 1 });
  const listeners = [await sdkPerson("plain"), await sdkPerson("merged")];
  const rounds: Watched[][] = [];
  for (let i = 0; i < ROUNDS; i++) {
    for (const listener of listeners) await listener.page.reload();
    await listen(listeners, room);
    rounds.push(await watch(ben, listeners, STAY));
  }
  const medians = (of: keyof Watched) => listeners.map((_, i) => median(rounds.map((round) => round[i]![of])));
  expectPackets(medians("packets"), 1, 0.5);
  table.push(["mouth-to-ear latency", ...medians("delay").map(milliseconds)]);
  table.push(["of which jitter buffer", ...medians("buffered").map(milliseconds)]);
});

test("concealment right after joining", async ({ sdkPerson, room }) => {
  const [ROUNDS, SECONDS] = [6, 5];
  const ben = await sdkPerson("Ben");
  await ben.page.evaluate(speak, await speech());
  await ben.join(room, { slots: 1 });
  const listeners = [await sdkPerson("plain"), await sdkPerson("merged")];
  const rounds: number[][] = [];
  for (let i = 0; i < ROUNDS; i++) {
    for (const listener of listeners) await listener.page.reload();
    await listen(listeners, room, SECONDS * 48_000);
    const heard = await Promise.all(listeners.map((listener) => listener.stats()));
    rounds.push(
      heard.map(({ concealedSamples, silentConcealedSamples }) => (concealedSamples - silentConcealedSamples) / 48),
    );
  }
  table.push([
    "concealed in the first 5 s",
    ...listeners.map((_, i) => milliseconds(median(rounds.map((round) => round[i]!)))),
  ]);
});

test("audio/video offset", async ({ sdkPerson, room }) => {
  const ben = await sdkPerson("Ben");
  await ben.page.evaluate(makeFlashes);
  await ben.page.evaluate(playOneself);
  await ben.join(room, { slots: 1 });
  await ben.camera(true);
  const listeners = [await sdkPerson("plain"), await sdkPerson("merged")];
  await listen(listeners, room);
  for (const listener of listeners)
    await expect.poll(async () => (await listener.videoStats()).received.framesDecoded).toBeGreaterThan(20);
  // Browsers synchronize audio and video in steps, after several sender reports.
  const [FIRST, BETWEEN, LATER] = [12, 12, 30];
  const first = await watch(ben, listeners, FIRST);
  await ben.page.waitForTimeout(1000 * BETWEEN);
  const later = await watch(ben, listeners, LATER);
  expectPackets(
    later.map(({ packets }) => packets),
    1,
    0.5,
  );
  table.push(["audio/video offset, initially", ...first.map(({ lips }) => milliseconds(lips))]);
  table.push(["the same after 25 s", ...later.map(({ lips }) => milliseconds(lips))]);
});

for (const loss of [0, 0.05]) {
  test(`concealment at ${100 * loss} % packet loss`, async ({ sdkPerson, room }) => {
    const SECONDS = 40;
    const ben = await sdkPerson("Ben");
    await ben.page.evaluate(speak, await speech());
    await ben.join(room, { slots: 1 });
    const options = loss > 0 ? { line: { down: { ...UNSHAPED, loss } } } : {};
    const listeners = [await sdkPerson("plain", options), await sdkPerson("merged", options)];
    if (loss > 0) {
      // At this loss rate the server would switch to plain packets, so drop the receiver reports.
      listeners[1]!.line!.hidesReports = true;
      listeners.push(await sdkPerson("as usual", options));
    }
    await listen(listeners, room);
    const packets = sharesOfPackets([listeners.at(-1)!, ben].map((person) => () => person.stats()));
    if (loss > 0) await expect.poll(packets, { intervals: [2000] }).toBeGreaterThan(0.9);
    const heard = await count(ben, listeners, () => ben.page.waitForTimeout(1000 * SECONDS));
    expectPackets(
      heard.map(({ packets }) => packets),
      1,
      0.5,
      1,
    );
    const [plain, merged, asUsual] = heard.map(({ madeUp }) => percent(madeUp));
    table.push([`concealed at ${100 * loss} % packet loss`, plain!, merged!]);
    if (asUsual) table.push(["the same, with the server's fallback to plain packets", plain!, asUsual]);
  });
}

/** Joins the participants and waits until each has received the given number of audio samples. */
async function listen(people: SDKPerson[], room: string, samples = SETTLED): Promise<void> {
  for (const person of people) {
    await person.talk(false);
    await person.join(room, { slots: 1, video: 1, muted: person.name !== "plain" });
  }
  for (const person of people)
    await expect
      .poll(async () => (await person.stats()).jitterBufferEmittedCount, { intervals: [100] })
      .toBeGreaterThan(samples);
}

/** Validates the setup by checking each listener's ratio of received to sent packets. */
function expectPackets(packets: number[], ...shares: number[]): void {
  for (const [i, share] of packets.entries())
    expect(Math.abs(share - shares[i]!), `${share} packets received per packet sent`).toBeLessThan(0.1);
}

interface Heard {
  /** Fraction of audio that was concealed, excluding silent concealment. */
  madeUp: number;
  /** Milliseconds in the jitter buffer. */
  buffered: number;
  /** Packets received or lost per packet sent. */
  packets: number;
}

/** Collects the listeners' receive statistics while `during` runs. */
async function count<T>(
  speaker: SDKPerson,
  listeners: SDKPerson[],
  during: () => Promise<T>,
): Promise<(Heard & { result: T })[]> {
  const all = () => Promise.all([speaker, ...listeners].map((person) => person.stats()));
  const [sentBefore, ...before] = await all();
  const result = await during();
  const [sentAfter, ...after] = await all();
  const buffered = ({ jitterBufferDelay, jitterBufferEmittedCount }: AudioStats) =>
    jitterBufferDelay * jitterBufferEmittedCount;
  return listeners.map((_, i) => {
    const more = (name: keyof AudioStats) => after[i]![name] - before[i]![name];
    return {
      result,
      madeUp: (more("concealedSamples") - more("silentConcealedSamples")) / more("totalSamplesReceived"),
      buffered: (buffered(after[i]!) - buffered(before[i]!)) / more("jitterBufferEmittedCount"),
      packets: (more("packetsReceived") + more("packetsLost")) / (sentAfter!.packetsSent - sentBefore!.packetsSent),
    };
  });
}

interface Watched extends Heard {
  /** Mouth-to-ear latency and audio/video offset in milliseconds, minus the speaker's own capture and playback baseline. */
  delay: number;
  lips: number;
}

async function watch(speaker: SDKPerson, listeners: SDKPerson[], seconds: number): Promise<Watched[]> {
  const heard = await count(speaker, listeners, () =>
    Promise.all([speaker, ...listeners].map(({ page }) => watchFlashes(page, seconds))),
  );
  const lips = ({ beeps, flashes }: Flashes) => median(distances(beeps, flashes));
  return heard.map(({ result: [own, ...others], ...rest }, i) => ({
    ...rest,
    delay: median(distances(own!.beeps, others[i]!.beeps)),
    lips: lips(others[i]!) - lips(own!),
  }));
}
