import { newRoomKey } from "../src/room-key.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import type { SDKPerson } from "../src/sdk-person.ts";

// As in a room with more than 200 participants: those who are not speaking receive one mixed stream.
test.use({ serverOptions: { flags: ["--mix-above=1"] } });

const getsMix = (person: SDKPerson) => person.page.evaluate(() => window.room.slots.some((slot) => slot.mix));

const speaking = (person: SDKPerson) =>
  person.page.evaluate(() =>
    [...window.room.participants.values()].filter(({ id }) => window.room.isSpeaking(id)).map(({ name }) => name),
  );

const setVolume = (person: SDKPerson, of: SDKPerson, volume: number) =>
  person.page.evaluate(
    ([who, volume]) =>
      window.room.setVolume([...window.room.participants.values()].find(({ name }) => name === who)!.id, volume),
    [of.name, volume] as const,
  );

test("a listener hears the mix, sees who speaks, and leaves it to change a volume or to speak", async ({
  sdkPerson,
  room,
}) => {
  const [ada, ben, cem] = [await sdkPerson("Ada"), await sdkPerson("Ben"), await sdkPerson("Cem")];
  for (const speaker of [ada, ben]) await speaker.join(room, { slots: 4 });
  await cem.join(room, { slots: 4, muted: true });
  await expect.poll(() => getsMix(cem)).toBe(true);
  await expectToHear(cem, [ada.tone, ben.tone]);
  await expect.poll(() => speaking(cem)).toEqual(["Ada", "Ben"]);
  await ben.talk(false);
  await expect.poll(() => speaking(cem)).toEqual(["Ada"]);
  await ben.talk(true);

  await setVolume(cem, ada, 0);
  await expectToHear(cem, [ben.tone]);
  await setVolume(cem, ada, 1);
  await expect.poll(() => getsMix(cem)).toBe(true);
  await expectToHear(cem, [ada.tone, ben.tone]);

  await cem.page.evaluate(() => window.room.setMuted(false));
  await expect.poll(() => getsMix(cem)).toBe(false);
  await expectToHear(cem, [ada.tone, ben.tone]);
  await expectToHear(ada, [ben.tone, cem.tone]);
});

test("an encrypted room is never mixed", async ({ sdkPerson, room }) => {
  const [ada, ben, key] = [await sdkPerson("Ada"), await sdkPerson("Ben"), newRoomKey()];
  await ada.join(room, { slots: 2, key });
  await ben.join(room, { slots: 2, muted: true, key });
  await expectToHear(ben, [ada.tone]);
  // A listener enters the mix within 4 s of audio.
  await expect.poll(async () => (await ben.stats()).totalSamplesReceived).toBeGreaterThan(5 * 48_000);
  expect(await getsMix(ben)).toBe(false);
});
