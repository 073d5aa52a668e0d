import { test } from "../src/behind-link.ts";
import { expect } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { newRoomKey } from "../src/room-key.ts";

for (const encrypted of [false, true]) {
  test(`RED bridges uplink loss${encrypted ? " in an encrypted room" : ""}`, async ({
    sdkPerson,
    linkedPerson,
    link,
    room,
  }) => {
    const options = { slots: 1, ...(encrypted && { key: newRoomKey() }) };
    const [ada, ben] = [await linkedPerson("Ada"), await sdkPerson("Ben")];
    await ada.join(room, options);
    await ben.join(room, { ...options, muted: true });
    await expectToHear(ben, [ada.tone]);

    link.shape({ up: { loss: 0.15 } });
    await expect(async () => {
      const [sent, before] = [await ada.stats(), await ben.stats()];
      await expect.poll(async () => (await ada.stats()).packetsSent).toBeGreaterThan(sent.packetsSent + 200);
      const [sentAfter, after] = [await ada.stats(), await ben.stats()];
      // A packet that fails to decrypt would count as concealed.
      const grew = (name: keyof typeof after) => after[name] - before[name];
      expect(grew("packetsReceived") / (sentAfter.packetsSent - sent.packetsSent), "forwarded").toBeGreaterThan(0.94);
      expect(grew("concealedSamples") / grew("totalSamplesReceived"), "concealed").toBeLessThan(0.05);
    }).toPass();
    await expectToHear(ben, [ada.tone]);
  });
}
