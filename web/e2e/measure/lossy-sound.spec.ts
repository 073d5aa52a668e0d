import { UNSHAPED } from "../src/bottleneck.ts";
import { expect, test } from "../src/fixtures.ts";
import type { AudioStats } from "../src/instrument.ts";
import { speak, speech } from "../src/speech.ts";

// Measures audio concealment under random packet loss, with and without RED (RFC 2198).
const LOSSES = [0.05, 0.1, 0.2];
const SECONDS = 60;

test("concealed audio on a lossy link", async ({ sdkPerson, room }) => {
  test.setTimeout(600_000);
  const ben = await sdkPerson("Ben");
  await ben.page.evaluate(speak, await speech());
  await ben.join(room, { slots: 1 });
  const rows = [
    ["loss", "concealed without RED", "concealed with RED", "audio without RED", "audio with RED"],
    ["---:", "---:", "---:", "---:", "---:"],
  ];
  for (const loss of LOSSES) {
    const line = { down: { ...UNSHAPED, loss } };
    const listeners = [await sdkPerson("without", { line }), await sdkPerson("with", { line })];
    await listeners[0]!.page.evaluate(refuseRepetition);
    for (const listener of listeners) await listener.join(room, { slots: 1, muted: true });
    // The server derives the loss rate from receiver reports, over many packets.
    await expect
      .poll(
        async () => {
          const [without, with_] = await Promise.all(listeners.map((listener) => listener.stats()));
          const latest = with_!.bytesReceived - without!.bytesReceived;
          return latest / with_!.packetsReceived;
        },
        { timeout: 120_000 },
      )
      .toBeGreaterThan(20);
    const before = await Promise.all(listeners.map((listener) => listener.stats()));
    await ben.page.waitForTimeout(1000 * SECONDS);
    const after = await Promise.all(listeners.map((listener) => listener.stats()));
    const during = (i: number, name: keyof AudioStats) => after[i]![name] - before[i]![name];
    const madeUp = (i: number) =>
      (during(i, "concealedSamples") - during(i, "silentConcealedSamples")) / during(i, "totalSamplesReceived");
    const rate = (i: number) => (8 * during(i, "bytesReceived")) / SECONDS / 1000;
    rows.push(
      [loss, madeUp(0), madeUp(1)]
        .map((share) => `${(100 * share).toFixed(1)} %`)
        .concat([0, 1].map((i) => `${rate(i).toFixed(0)} kbit/s`)),
    );
    for (const listener of listeners) await listener.page.close();
  }
  console.log(["", ...rows.map((cells) => `| ${cells.join(" | ")} |`), ""].join("\n"));
});

/** Runs in the page: offers to receive Opus without RED. */
function refuseRepetition(): void {
  const { setCodecPreferences } = RTCRtpTransceiver.prototype;
  RTCRtpTransceiver.prototype.setCodecPreferences = function (codecs) {
    setCodecPreferences.call(
      this,
      [...codecs].filter(({ mimeType }) => mimeType !== "audio/red"),
    );
  };
}
