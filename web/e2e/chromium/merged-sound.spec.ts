import { expect, test } from "../src/fixtures.ts";
import { sharesOfPackets } from "../src/fluency.ts";
import { expectChangesWithoutGaps } from "../src/gaps.ts";
import { expectToHear } from "../src/hearing.ts";
import type { SDKPerson } from "../src/sdk-person.ts";

// As in a room with more than 100 participants: those who are not speaking receive 40 ms packets.
test.use({ serverOptions: { flags: ["--merge-sound-above=1"] } });

/** Milliseconds of audio per packet. */
const FRAME = 20;

/** Waits until the speaker's packets arrive merged in pairs, or unmerged. */
async function expectPackets(person: SDKPerson, speaker: SDKPerson, packets: "merged" | "plain"): Promise<void> {
  const share = sharesOfPackets([person, speaker].map((someone) => () => someone.stats()));
  await share();
  const message = `${person.name} gets ${packets} packets`;
  const poll = expect.poll(share, { message, intervals: [500] });
  await (packets === "merged" ? poll.toBeLessThan(0.65) : poll.toBeGreaterThan(0.9));
}

const mute = (person: SDKPerson, muted: boolean) => person.page.evaluate((muted) => window.room.setMuted(muted), muted);

test("muted participants in a large room receive merged packets, and toggling mute causes no concealment", async ({
  sdkPerson,
  room,
}) => {
  const [ada, ben] = [await sdkPerson("Ada"), await sdkPerson("Ben")];
  await ben.talk(false);
  await ada.join(room, { slots: 1 });
  await ben.join(room, { slots: 1, muted: true });
  await expectToHear(ben, [ada.tone]);
  await expectPackets(ben, ada, "merged");
  await mute(ben, false);
  await expectPackets(ben, ada, "plain");

  let muted = false;
  const rest = () => expectPackets(ben, ada, muted ? "merged" : "plain");
  await expectChangesWithoutGaps({
    stats: () => ben.stats(),
    change: async () => {
      muted = !muted;
      await mute(ben, muted);
      await rest();
    },
    rest,
    madeUp: (before, after) => (after.concealedSamples - before.concealedSamples) / 48,
    allowed: FRAME / 2,
  });
  await expectToHear(ben, [ada.tone]);
});
