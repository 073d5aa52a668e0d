import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "../src/fixtures.ts";
import { sharesOfPackets } from "../src/fluency.ts";
import { expectChangesWithoutGaps } from "../src/gaps.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { newRoomKey } from "../src/room-key.ts";
import type { SDKPerson } from "../src/sdk-person.ts";

test.use({ serverOptions: { flags: ["--merge-sound-above=1"] } });

const ECHO = fileURLToPath(new URL("../../../bin/test/helpers/encryptedecho", import.meta.url));

const decodedSamples = async (person: SDKPerson) => {
  const { totalSamplesReceived, concealedSamples } = await person.stats();
  return totalSamplesReceived - concealedSamples;
};

test("what the SFU forwards does not decode to the speaker's tone", async ({ sdkPerson, room }) => {
  const key = newRoomKey();
  const [ada, ben, eve] = [await sdkPerson("Ada"), await sdkPerson("Ben"), await sdkPerson("Eve")];
  // Eve's decoder gets the packets as the server has them.
  await eve.page.evaluate(() => Object.defineProperty(RTCRtpReceiver.prototype, "transform", { set() {} }));
  await ada.join(room, { slots: 1, key });
  for (const listener of [ben, eve]) await listener.join(room, { slots: 1, muted: true, key });
  await expectToHear(ben, [ada.tone]);
  await expect.poll(() => decodedSamples(eve)).toBeGreaterThan(48_000);
  for (let i = 0; i < 5; i++) expect(await eve.heard()).not.toEqual([ada.tone]);
});

test("a muted presenter's screen audio decrypts", async ({ sdkPerson, room }) => {
  const key = newRoomKey();
  const [ada, ben] = [await sdkPerson("Ada"), await sdkPerson("Ben")];
  await ada.join(room, { slots: 2, muted: true, key }, { separateScreenAudio: true });
  await ben.join(room, { slots: 2, key });
  await ada.shareScreen();
  await expectToHear(ben, [ada.screenTone]);
});

test("merged packets and RED decrypt", async ({ sdkPerson, room }) => {
  const key = newRoomKey();
  const [ada, ben] = [await sdkPerson("Ada"), await sdkPerson("Ben", { line: {} })];
  await ada.join(room, { slots: 1, key });
  await ben.join(room, { slots: 1, muted: true, key });
  const share = sharesOfPackets([ben, ada].map((someone) => () => someone.stats()));
  await share();
  await expect.poll(share, { message: "Ben gets merged packets", intervals: [500] }).toBeLessThan(0.65);
  await expectToHear(ben, [ada.tone]);

  ben.line!.shape({ down: { rate: 10_000_000, loss: 0.2, delay: 5, queue: 250 } });
  const inbound = () =>
    ben.page.evaluate(async () => {
      const stats = [
        ...(await window.instrument.connections.at(-1)!.getStats()).values(),
      ] as RTCInboundRtpStreamStats[];
      return stats.find(({ type }) => type === "inbound-rtp")!;
    });
  // Without RED a fifth of the audio is concealed or comes from in-band FEC, and all of it if RED does not decrypt.
  await expect(async () => {
    const [before, sent] = [await inbound(), await ada.stats()];
    await expect.poll(async () => (await ada.stats()).packetsSent).toBeGreaterThan(sent.packetsSent + 100);
    const [after, sentAfter] = [await inbound(), await ada.stats()];
    const grew = (name: "bytesReceived" | "packetsReceived" | "concealedSamples" | "totalSamplesReceived") =>
      after[name]! - before[name]!;
    const sentSize = (sentAfter.bytesSent - sent.bytesSent) / (sentAfter.packetsSent - sent.packetsSent);
    expect(grew("bytesReceived") / grew("packetsReceived"), "packets have three blocks").toBeGreaterThan(
      2.5 * sentSize,
    );
    expect(grew("concealedSamples") / grew("totalSamplesReceived")).toBeLessThan(0.08);
  }).toPass();
  await expectToHear(ben, [ada.tone]);
});

test("keys rotate on each join and leave without a gap", async ({ sdkPerson, room }) => {
  const key = newRoomKey();
  const [ada, ben, visitor] = [await sdkPerson("Ada"), await sdkPerson("Ben"), await sdkPerson("Visitor")];
  let epoch = 0;
  ben.page.on("websocket", (socket) =>
    socket.on("framereceived", ({ payload }) => (epoch = Number(/"epoch":(\d+)/.exec(String(payload))?.[1] ?? epoch))),
  );
  await ben.talk(false);
  await ada.join(room, { slots: 1, key });
  await ben.join(room, { slots: 1, key });
  await expectToHear(ben, [ada.tone]);
  // Longer than the delay before a sender switches to a new epoch.
  const rest = async () => {
    const { packetsReceived } = await ben.stats();
    await expect
      .poll(async () => (await ben.stats()).packetsReceived, { intervals: [100] })
      .toBeGreaterThan(packetsReceived + 40);
  };
  await expectChangesWithoutGaps({
    stats: () => ben.stats(),
    change: async () => {
      const before = epoch;
      await visitor.page.evaluate(
        async ({ room, key }) => {
          window.client ??= new window.sdk.Client({ name: "Visitor" });
          await (window.client.room?.leave() ?? window.client.join(room, { slots: 0, key }));
        },
        { room, key },
      );
      await expect.poll(() => epoch).toBeGreaterThan(before);
      await rest();
    },
    rest,
    madeUp: (before, after) => (after.concealedSamples - before.concealedSamples) / 48,
    allowed: 10,
  });
});

test("an encrypted room continues after the server crashes and restarts", async ({ sdkPerson, server, room }) => {
  const key = newRoomKey();
  const [ada, ben] = [await sdkPerson("Ada"), await sdkPerson("Ben")];
  for (const someone of [ada, ben]) {
    someone.watch.allow(/WebSocket connection to/);
    await someone.join(room, { slots: 1, key });
  }
  await expectToHearEachOther(ada, ben);
  await server.kill();
  await expectToHear(ada, []);
  await server.start();
  await expectToHearEachOther(ada, ben);
  for (const someone of [ada, ben]) await someone.page.close();
});

test("the Go client exchanges audio and chat with a browser", async ({ sdkPerson, server, room }) => {
  const key = newRoomKey();
  const ada = await sdkPerson("Ada");
  await ada.join(room, { slots: 1, key });
  const echo = spawn(ECHO, [`ws://127.0.0.1:${server.port}/v1/signal`, room, key], {
    stdio: ["ignore", "inherit", "inherit"],
  });
  const exited = once(echo, "exit");
  try {
    await expectToHear(ada, [ada.tone]);
    await ada.page.evaluate(async () => {
      await window.room.chat("hello");
      await window.client.whisper([...window.room.participants.values()].at(-1)!.user, "psst");
    });
    await expect
      .poll(() => ada.page.evaluate(() => window.room.messages.map(({ text }) => text).sort()))
      .toEqual(["hello", "message: hello", "whisper: psst"]);
  } finally {
    echo.kill();
    await exited;
  }
  await ada.page.close();
});
