import { readFileSync } from "node:fs";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { newRoomKey } from "../src/room-key.ts";
import type { SDKPerson } from "../src/sdk-person.ts";

const [JOINS, ROUNDS, PACKETS] = [10, 3, 750];

const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1]!;

test("time from Join to first audio, with and without encryption", async ({ person, room }) => {
  const [ada, plainSpeaker, keyedSpeaker] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  const rooms = [
    { room, key: undefined, speaker: plainSpeaker, times: [] as number[] },
    { room: `${room}-e2ee`, key: newRoomKey(), speaker: keyedSpeaker, times: [] as number[] },
  ];
  for (const { room, key, speaker } of rooms) await speaker.enter(room, "talk", key);
  for (let i = 0; i < JOINS; i++) {
    for (const { room, key, speaker, times } of rooms) {
      await ada.open(room, key);
      const time = ada.page.evaluate(() => window.instrument.soundAfterClick("[data-testid=join]"));
      await ada.join();
      times.push(await time);
      await expectToHear(ada, [speaker.tone]);
      await ada.get("leave").click();
    }
  }
  const [plain, encrypted] = rooms.map(({ times }) => median(times)) as [number, number];
  console.log(
    `join to first audio, median of ${JOINS}: ${plain.toFixed(0)} ms plain, ${encrypted.toFixed(0)} ms encrypted (${(encrypted - plain).toFixed(0)} ms more)`,
  );
});

test("CPU and bitrate of hearing three speakers, with and without encryption", async ({ browser, sdkPerson, room }) => {
  const session = await browser.newBrowserCDPSession();
  const renderers = async () =>
    (await session.send("SystemInfo.getProcessInfo")).processInfo
      .filter(({ type }) => type === "renderer")
      .map(({ id }) => id);
  const speakers = [await sdkPerson("Ben"), await sdkPerson("Cleo"), await sdkPerson("Dan")];
  const others = await renderers();
  const listener = await sdkPerson("Ada");
  // A page's WebRTC stack and its workers run in its renderer process. The fields are utime and stime (man 5 proc_pid_stat).
  const own = (await renderers()).filter((id) => !others.includes(id));
  const cpuSeconds = () =>
    own
      .flatMap((id) =>
        readFileSync(`/proc/${id}/stat`, "latin1")
          .replace(/^.*\) /, "")
          .split(" ")
          .slice(11, 13),
      )
      .reduce((sum, ticks) => sum + Number(ticks) / 100, 0);
  const leave = (someone: SDKPerson) => someone.page.evaluate(() => window.client.close());

  const results = [undefined, newRoomKey()].map((key) => ({ key, cpu: [] as number[], bytes: [] as number[] }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const { key, cpu, bytes } of results) {
      const name = `${room}-${round}-${key ? "e2ee" : "plain"}`;
      for (const speaker of speakers) await speaker.join(name, { slots: 0, ...(key && { key }) });
      await listener.join(name, { slots: 3, muted: true, ...(key && { key }) });
      await expectToHear(
        listener,
        speakers.map(({ tone }) => tone),
      );
      const [before, cpuBefore, start] = [await listener.stats(), cpuSeconds(), performance.now()];
      await expect
        .poll(async () => (await speakers[0]!.stats()).packetsSent, { intervals: [1_000], timeout: 60_000 })
        .toBeGreaterThan(PACKETS);
      cpu.push((cpuSeconds() - cpuBefore) / ((performance.now() - start) / 1_000));
      const after = await listener.stats();
      bytes.push((after.bytesReceived - before.bytesReceived) / (after.packetsReceived - before.packetsReceived));
      await Promise.all([listener, ...speakers].map(leave));
    }
  }
  const [plain, encrypted] = results.map(({ cpu, bytes }) => ({
    cpu: 100 * median(cpu),
    rate: (median(bytes) * 8 * 50) / 1_000,
  }));
  console.log(
    `listener's CPU, median of ${ROUNDS}: ${plain!.cpu.toFixed(1)} % of a core plain, ${encrypted!.cpu.toFixed(1)} % encrypted`,
  );
  console.log(
    `payload per voice: ${plain!.rate.toFixed(1)} kbit/s plain, ${encrypted!.rate.toFixed(1)} kbit/s encrypted`,
  );
});
