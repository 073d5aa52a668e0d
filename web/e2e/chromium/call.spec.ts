import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { expectToSee } from "../src/seeing.ts";
import { expectToMeet } from "../src/meeting.ts";
import { expect, test } from "../src/fixtures.ts";

// A user whose page closes during a call stays listed for the grace period, so each test uses different names.

test("call: ring, accept, talk, enable cameras, hang up", { tag: "@safari" }, async ({ person }) => {
  const [ada, ben] = [await person("Alva"), await person("Bruno")];
  await ben.beOnline();
  await ada.beOnline();
  await ada.call(ben);
  await expect(ben.get("incoming-call")).toContainText("Alva");
  await ben.page.keyboard.press("Escape");
  await expect(ben.get("incoming-call"), "Escape neither declines nor hides").toBeVisible();
  await ben.get("call-accept").click();
  await Promise.all([ada.expectInCall(ben), ben.expectInCall(ada)]);
  await expectToHearEachOther(ada, ben);
  await expect(ada.get("call-duration")).toHaveText(/^\d\d:\d\d$/);

  await ben.page.keyboard.press("Control+Shift+M");
  await expect(ada.get("call-status")).toContainText("muted");
  await expectToHear(ada, []);
  await ben.get("mute").click();
  await expectToHear(ada, [ben.tone]);

  await test.step("an audio call becomes a video call", async () => {
    await ada.use("camera");
    await expectToSee(ben, [ada.picture]);
    await expectToSee(ada, []);
    await ben.use("camera");
    await expectToMeet(ada, ben);
  });

  await ada.use("hang-up");
  await Promise.all([ada, ben].map((someone) => someone.expectOutcome("ended")));
  for (const someone of [ada, ben]) await expect(someone.get("lobby")).toBeVisible();
  await expectToHear(ben, []);
});

test("a video call is declined, then accepted as audio-only", async ({ person }) => {
  const [ada, ben] = [await person("Dora"), await person("Emil")];
  await ben.beOnline();
  await ada.beOnline();
  await test.step("a video call is declined", async () => {
    await ada.call(ben, "video");
    await ben.get("call-decline").click();
    await ada.expectOutcome("declined");
    await expect(ben.get("incoming-call")).toHaveCount(0);
    await ada.expectToSeeThemselves();
  });

  await test.step("it is accepted as audio-only and the camera is enabled later", async () => {
    await ada.get("call-again").click();
    await ben.accept("audio");
    await Promise.all([ada.expectInCall(ben), ben.expectInCall(ada)]);
    await expectToSee(ben, [ada.picture]);
    await expectToSee(ada, []);
    await expectToHear(ada, [ben.tone]);
    await ben.use("camera");
    await expectToMeet(ada, ben);
  });
});

test("call: starts from a room and returns to it; a third caller gets busy", async ({ person, room }) => {
  const [ada, ben, cleo] = [await person("Fay"), await person("Gus"), await person("Cleo")];
  await ada.enter(room);
  await ben.enter(room);
  await cleo.beOnline();
  await ada.openMenu(ben);
  await ada.get("person-call").click();
  await expect(ben.get("incoming-call")).toContainText(room);
  await ben.get("call-accept").click();
  await Promise.all([ada.expectInCall(ben), ben.expectInCall(ada)]);
  await expectToHear(ada, [ben.tone]);

  await cleo.online(ben).getByTestId("online-call").click();
  await cleo.expectOutcome("busy");

  await ada.get("hang-up").click();
  for (const someone of [ada, ben]) {
    await someone.get("call-back-to-room").click();
    await someone.expectConnected();
  }
  await expectToHear(ada, [ben.tone]);
  await expect(ada.get("tile")).toHaveCount(2);
});
