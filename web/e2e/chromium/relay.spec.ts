import { expectToHearEachOther } from "../src/hearing.ts";
import { expect, test } from "../src/fixtures.ts";

const LIFETIME = 6_000;

test.use({ serverOptions: { flags: ["--turn-listen=127.0.0.1:0", `--turn-lifetime=${LIFETIME}ms`] } });

/** Forces the page to use the TURN relay, as a strict firewall would. */
const RELAY_ALONE = `{
  const Connection = window.RTCPeerConnection;
  window.RTCPeerConnection = class extends Connection {
    constructor(configuration) { super({ ...configuration, iceTransportPolicy: "relay" }); }
    setConfiguration(configuration) { super.setConfiguration({ ...configuration, iceTransportPolicy: "relay" }); }
  };
}`;

test("a call over TURN outlives its credentials, and an ICE restart gets new ones", async ({ person, room }) => {
  const people = [await person("Ada"), await person("Ben")];
  for (const { page } of people) await page.addInitScript({ content: RELAY_ALONE });
  const [ada, ben] = people;
  await ada!.enter(room);
  await ben!.enter(room);
  await expectToHearEachOther(ada!, ben!);
  await ada!.page.waitForTimeout(LIFETIME);
  await expectToHearEachOther(ada!, ben!);

  const [before] = await relays();
  await ada!.page.evaluate(() => window.dispatchEvent(new Event("online")));
  await expect.poll(async () => (await relays()).at(-1), "the relay port changed").not.toBe(before);
  await expectToHearEachOther(ada!, ben!);
  expect(
    await ada!.page.evaluate(() => window.instrument.connections.length),
    "peer connections (the existing one recovered)",
  ).toBe(1);

  /** The ports of the TURN allocations in use. */
  async function relays(): Promise<number[]> {
    return ada!.page.evaluate(async () => {
      const stats = [...(await window.instrument.connections.at(-1)!.getStats()).values()];
      const selected = stats.find(({ type }) => type === "transport")?.selectedCandidatePairId;
      const pair = stats.find(({ id }) => id === selected);
      const local = stats.find(({ id }) => id === pair?.localCandidateId);
      return local?.candidateType === "relay" ? [local.port as number] : [];
    });
  }
});
