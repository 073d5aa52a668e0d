import { test } from "../src/behind-link.ts";
import { expect } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import type { SDKPerson } from "../src/sdk-person.ts";

/** Returns a function that yields all `media` and `state` events from here on. */
async function recordStates({ page }: SDKPerson): Promise<() => Promise<string[]>> {
  const states = await page.evaluateHandle(() => {
    const states: string[] = [];
    window.room.on("media", (state) => states.push(`media ${state}`));
    window.client.on("state", (state) => states.push(state));
    return states;
  });
  return () => states.jsonValue();
}

/** The selected candidate pair of the first connection, and its protocol. */
function path({ page }: SDKPerson): Promise<{ id: string | undefined; protocol: string | undefined }> {
  return page.evaluate(async () => {
    const stats: ReadonlyMap<
      string | undefined,
      Record<string, string>
    > = await window.instrument.connections[0]!.getStats();
    const id = [...stats.values()].find(({ type }) => type === "transport")?.selectedCandidatePairId;
    return { id, protocol: stats.get(stats.get(id)?.localCandidateId)?.protocol };
  });
}

test("audio resumes after a change of address, before the browser notices it", async ({
  sdkPerson,
  linkedPerson,
  link,
  room,
}) => {
  const [ada, ben] = [await linkedPerson("Ada"), await sdkPerson("Ben")];
  for (const someone of [ada, ben]) await someone.join(room, { slots: 1 });
  await expectToHearEachOther(ada, ben);
  const [states, before] = [await recordStates(ada), await path(ada)];
  link.changeAddress();
  await expect.poll(async () => (await path(ada)).id).not.toBe(before.id);
  await expectToHearEachOther(ada, ben);
  expect(await states()).toEqual(["reconnecting", "connected"]);
});

test("a muted listener switches to TCP when UDP stops, before the browser notices it", async ({
  sdkPerson,
  linkedPerson,
  link,
  room,
}) => {
  const [ada, ben] = [await linkedPerson("Ada"), await sdkPerson("Ben")];
  await ada.join(room, { slots: 1, muted: true });
  await ben.join(room, { slots: 1 });
  await expectToHear(ada, [ben.tone]);
  const states = await recordStates(ada);
  link.blockUDP();
  await expect.poll(async () => (await path(ada)).protocol).toBe("tcp");
  await expectToHear(ada, [ben.tone]);
  expect(await states()).toEqual([]);
});
