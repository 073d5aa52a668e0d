import type { Locator } from "@playwright/test";
import { createHash, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import { clickTool } from "../src/message-tools.ts";
import type { Person } from "../src/person.ts";
import { Proxy } from "../src/proxy.ts";

const WIDE = { width: 1280, height: 800 };

// Accounts are per server, so each test starts its own.
test.use({ serverOptions: { flags: ["--limits=off", "--file-size=20MiB"] } });

/** Renders a solid-color image of the given size in the browser. */
async function picture(
  person: Person,
  name: string,
  width: number,
  height: number,
): Promise<{ name: string; mimeType: string; buffer: Buffer }> {
  const url = await person.page.evaluate(
    ([width, height]) => {
      const canvas = Object.assign(document.createElement("canvas"), { width, height });
      const context = canvas.getContext("2d")!;
      context.fillStyle = "teal";
      context.fillRect(0, 0, width!, height!);
      return canvas.toDataURL("image/png");
    },
    [width, height],
  );
  return { name, mimeType: "image/png", buffer: Buffer.from(url.split(",")[1]!, "base64") };
}

const message = (person: Person, text: string | RegExp): Locator =>
  person.get("chat-message").filter({ hasText: text });
const widthOf = (image: Locator) => image.evaluate((element) => (element as HTMLImageElement).naturalWidth);

/** Sends an image, a file and text with one press of Enter, and waits until the recipient has all three. */
async function sendBoth(
  from: Person,
  to: Person,
  text: string,
  as: "chat-message" | "whisper-message" = "chat-message",
): Promise<void> {
  const plan = { name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("tea at four") };
  await from.get("attach-input").setInputFiles([await picture(from, "sea.png", 64, 48), plan]);
  await from.get("chat-input").fill(text);
  await from.get("chat-input").press("Enter");
  await expect(from.get("tray")).toHaveCount(0);
  const came = to.get(as).filter({ hasText: text });
  await expect(came.getByTestId("post-file")).toContainText("plan.txt");
  await expect.poll(() => widthOf(came.locator("img"))).toBe(64);
}

/** Plays the only voice message, and replays it if it ended before it was sampled. */
async function expectToPlay(person: Person, tones: number[]): Promise<void> {
  await expect(async () => {
    const play = person.get("play");
    if ((await play.getAttribute("data-playing")) !== "true") await play.click();
    expect(await person.heard()).toEqual([...tones].sort((a, b) => a - b));
  }).toPass();
}

/** Taps a button. On a loaded machine, a mouse click is slow enough to count as a long press. */
const tap = (button: Locator) =>
  button.evaluate((element) => {
    for (const type of ["pointerdown", "pointerup", "click"])
      element.dispatchEvent(new PointerEvent(type, { bubbles: true }));
  });

/** Ada creates a room, and both users open it. */
async function twoInDen(house: House, ada: Person, ben: Person): Promise<void> {
  await house.settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await house.settle(ben, "/r/den");
  await ada.page.locator('[data-testid=room-row][data-room="den"]').click();
  for (const person of [ada, ben]) await expect(person.get("conversation")).toHaveAttribute("data-loaded", "true");
}

test("images and files can be sent, replied to and deleted", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await twoInDen(new House(server), ada, ben);

  await test.step("several attachments with text", async () => {
    const plan = { name: "plan – 计划.txt", mimeType: "text/plain", buffer: Buffer.from("tea at four") };
    await ada
      .get("attach-input")
      .setInputFiles([await picture(ada, "sea.png", 1600, 900), await picture(ada, "cups.png", 300, 400), plan]);
    await expect(ada.get("tray-item")).toHaveCount(3);
    await ada.get("chat-input").fill("The sea this morning");
    await ada.get("chat-input").press("Enter");
    await expect(ada.get("tray")).toHaveCount(0);
    await expect(message(ada, "The sea")).toHaveAttribute("data-status", "sent");
  });

  const seen = message(ben, "The sea");
  await test.step("the recipient sees thumbnails and full-size images", async () => {
    const images = seen.locator("img");
    await expect(images).toHaveCount(2);
    await expect.poll(() => widthOf(images.first()), { message: "a thumbnail is loaded" }).toBe(800);
    await expect(images.first()).toHaveAttribute("alt", "Image from Ada: sea.png");
    await expect(seen.getByTestId("post-file")).toContainText("计划");
    await expectAccessible(ben.page);
    await ben.page.emulateMedia({ colorScheme: "light" });

    await seen.getByTestId("post-picture").first().click();
    await expect.poll(() => widthOf(ben.get("viewed"))).toBe(1600);
    await ben.page.keyboard.press("ArrowRight");
    await expect(ben.get("viewer")).toHaveAttribute("data-at", "1");
    await expect.poll(() => widthOf(ben.get("viewed"))).toBe(300);
    await expectAccessible(ben.page);
    await ben.page.keyboard.press("Escape");
    await expect(ben.get("viewer")).toHaveCount(0);
  });

  await test.step("a downloaded file is unchanged", async () => {
    const saved = ben.page.waitForEvent("download");
    await seen.getByTestId("download").click();
    expect((await saved).suggestedFilename()).toBe("plan – 计划.txt");
    const stream = await (await saved).createReadStream();
    const parts: Buffer[] = [];
    for await (const part of stream) parts.push(part as Buffer);
    expect(Buffer.concat(parts).toString()).toBe("tea at four");
  });

  await test.step("a reply shows the quoted image", async () => {
    await clickTool(seen, "message-reply");
    await ben.get("chat-input").fill("Where is that?");
    await ben.get("chat-input").press("Enter");
    await expect
      .poll(() => widthOf(message(ada, "Where is that?").getByTestId("answered").locator("img")))
      .toBeGreaterThan(0);
  });

  await test.step("deleted files can no longer be downloaded", async () => {
    const address = (await seen.locator("img").first().getAttribute("src"))!;
    const status = () =>
      ben.page.evaluate(async (address) => (await fetch(address, { cache: "no-store" })).status, address);
    expect(await status()).toBe(200);
    await clickTool(message(ada, "The sea").first(), "message-more");
    await ada.get("message-delete").click();
    await ada.get("confirm").click();
    await expect(ben.get("post-files")).toHaveCount(0);
    ben.watch.allow(/404/);
    await expect.poll(status).toBe(404);
  });
});

test("text and files are sent together, regardless of earlier navigation", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await twoInDen(new House(server), ada, ben);
  await ask(ada.page, [["make_room", { name: "attic" }]]);
  const send = (where: string) => test.step(where, () => sendBoth(ada, ben, where));
  const toRoom = async (room: string) => {
    await ada.page.locator(`[data-testid=room-row][data-room="${room}"]`).click();
    await expect(ada.get("conversation").or(ada.get("chat"))).toBeVisible();
  };

  await send("reading a room");
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await send("talking there");
  await toRoom("attic");
  await toRoom("den");
  await send("back from another room");
  await test.step("files selected before a reload", async () => {
    await ada
      .get("attach-input")
      .setInputFiles({ name: "before.txt", mimeType: "text/plain", buffer: Buffer.from("not sent yet") });
    await expect(ada.get("tray-item")).toHaveAttribute("data-state", "done");
    await ada.page.reload();
    await ada.expectConnected();
    await expect(ada.get("tray-item")).toHaveAttribute("data-name", "before.txt");
    await ada.get("chat-input").press("Enter");
    await expect(message(ben, "before.txt")).toBeVisible();
  });
  await send("after a reload");
  await ada.get("leave").click();
  await send("having left");
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await send("talking again");

  await test.step("to a single recipient", async () => {
    await ben.get("join-voice").click();
    await ben.expectConnected();
    await ada.openMenu(ben);
    await ada.get("person-whisper").click();
    await sendBoth(ada, ben, "for you", "whisper-message");
  });
  await test.step("a new avatar appears immediately for the other user", async () => {
    const face = await picture(ada, "face.png", 64, 64);
    await ada.page.evaluate(
      async (bytes) => {
        await fetch("/v1/account/picture", {
          method: "PUT",
          body: new Uint8Array(bytes),
          headers: { "Content-Type": "image/png" },
        });
      },
      [...face.buffer],
    );
    await expect(
      message(ben, "talking again").locator("xpath=ancestor::article").locator("header img"),
    ).toHaveAttribute("src", /\/v1\/pictures\//);
  });
});

test("an upload resumes after a disconnect, and its text waits for it", async ({ person, server }) => {
  const proxy = await Proxy.start(server.port);
  const ada = await person("Ada", { viewport: WIDE, origin: proxy.url });
  ada.watch.allow(/ERR_|WebSocket/);
  await new House({
    url: proxy.url,
    get log() {
      return server.log;
    },
  }).settle(ada);
  const [{ room }] = (await ask(ada.page, [["make_room", { name: "den" }]])) as [{ room: { conversation: string } }];
  await ada.page.locator('[data-testid=room-row][data-room="den"]').click();
  const devtools = await ada.page.context().newCDPSession(ada.page);
  const limit = (uploadThroughput: number) =>
    devtools.send("Network.emulateNetworkConditions", {
      offline: false,
      latency: 0,
      downloadThroughput: -1,
      uploadThroughput,
    });
  await limit(500_000);

  const content = randomBytes(3_000_000);
  await ada
    .get("attach-input")
    .setInputFiles({ name: "film.bin", mimeType: "application/octet-stream", buffer: content });
  await ada.get("chat-input").fill("slow but sure");
  await ada.get("chat-input").press("Enter");
  const sending = message(ada, "slow but sure");
  await expect(sending.getByTestId("post-sending")).toContainText(/[2-9]\d%/);
  proxy.cut();
  await expect(sending.getByTestId("post-sending")).toContainText("The upload will resume");
  await expect(sending).toHaveAttribute("data-status", "sending");
  await limit(-1);
  proxy.mend();
  await expect(sending).toHaveAttribute("data-status", "sent");

  const [{ posts }] = (await ask(ada.page, [["posts", { conversation: room.conversation }]])) as [
    { posts: { files: { id: string }[] }[] },
  ];
  const hash = await ada.page.evaluate(async (id) => {
    const digest = await crypto.subtle.digest("SHA-256", await (await fetch(`/v1/files/${id}`)).arrayBuffer());
    return [...new Uint8Array(digest)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  }, posts[0]!.files[0]!.id);
  expect(hash).toBe(createHash("sha256").update(content).digest("hex"));
  await proxy.stop();
});

test("rejected files get a clear error, and the rest are sent", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: WIDE });
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.page.locator('[data-testid=room-row][data-room="den"]').click();
  ada.watch.allow(/status of 4\d\d/);
  const item = (name: string) => ada.page.locator(`[data-testid=tray-item][data-name="${name}"]`);
  await ada
    .get("attach-input")
    .setInputFiles([
      { name: "holiday.mov", mimeType: "video/quicktime", buffer: Buffer.alloc(21 << 20) },
      { name: "broken.png", mimeType: "image/png", buffer: Buffer.from("no picture") },
      await picture(ada, "fine.png", 64, 64),
      ...Array.from({ length: 10 }, (_, i) => ({ name: `${i}.txt`, mimeType: "text/plain", buffer: Buffer.alloc(i) })),
    ]);
  await expect(item("holiday.mov")).toContainText("File too large. The limit is 21 MB.");
  await expect(item("fine.png")).toHaveAttribute("data-state", "done");
  await expect(ada.get("tray-later")).toHaveText("You can attach 10 files per message. These 2 go with your next one.");
  await expectAccessible(ada.page);
  await ada.get("chat-send").click();
  await expect(ada.get("chat-message")).toHaveAttribute("data-status", "sent");
  await expect(ada.get("post-picture")).toHaveCount(1);
  await expect(ada.get("post-file")).toHaveCount(9); // a non-image is sent as a file
  await expect(ada.get("tray-item")).toHaveCount(3);
  await ada.get("chat-send").click();
  await expect(ada.get("post-file")).toHaveCount(11);
  await expect(ada.get("tray-item")).toHaveCount(1);
});

test("a voice message is recorded without the room hearing it, previewed and sent", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await twoInDen(house, ada, ben);
  for (const somebody of [ada, ben]) {
    await somebody.get("join-voice").click();
    await somebody.expectConnected();
  }

  // A tap starts hands-free recording.
  await tap(ada.get("record"));
  await expect(ada.get("recording")).toHaveAttribute("data-state", "recording");
  await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
  await expectToHear(ben, []);
  await ada.get("record").click();
  await expect(ada.get("recording")).toHaveAttribute("data-state", "review");
  expect((await ada.get("recording").boundingBox())!.height, "the preview has one row").toBeLessThan(50);
  await expect(ben.tile(ada)).toHaveAttribute("data-muted", "false");
  await expectToHear(ben, [ada.tone]);

  await expectToPlay(ada, [ada.tone, ben.tone]);
  await ada.get("record").click();
  await expect(ada.get("recording")).toHaveCount(0);
  await expect(ada.get("chat-message")).toHaveAttribute("data-status", "sent");
});

test("a guest can view and send images in a room after rejoining repeatedly", async ({ person, server }) => {
  const [ada, gus] = [await person("Ada", { viewport: WIDE }), await person("Gus", { viewport: WIDE })];
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.page.locator('[data-testid=room-row][data-room="den"]').click();
  await ada.get("attach-input").setInputFiles([await picture(ada, "sea.png", 1600, 900)]);
  await ada.get("chat-send").click();
  await expect(ada.get("chat-message")).toHaveAttribute("data-status", "sent");

  await gus.enter("den", "listen");
  await gus.openChat();
  const width = () => widthOf(gus.get("post-picture").locator("img"));
  await expect.poll(width).toBe(800);
  await gus.page.reload();
  await gus.expectConnected();
  await expect.poll(width).toBe(800);

  await sendBoth(gus, ada, "from a guest");
  await gus.get("chat-toggle").click();
  await gus.openChat();
  await sendBoth(gus, ada, "with the chat opened again");
  await gus.get("leave").click();
  await gus.get("ended-primary").click();
  await gus.expectConnected();
  await gus.openChat();
  await sendBoth(gus, ada, "back again");
});

test("voice message: hold to record, slide to discard, release to stop, play", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: { width: 390, height: 780 } });
  const house = new House(server);
  await house.settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.get("room-row").click();
  const { mouse } = ada.page;
  const hold = async () => {
    const button = (await ada.get("record").boundingBox())!;
    const at = { x: button.x + button.width / 2, y: button.y + button.height / 2 };
    await mouse.move(at.x, at.y);
    await mouse.down();
    await expect(ada.get("recording")).toHaveAttribute("data-state", "recording");
    await expect(ada.get("recording"), "long enough to sample").toContainText(/00:(0[2-9]|[1-5]\d)/);
    return at;
  };
  const { x, y } = await hold();
  await mouse.move(x - 150, y, { steps: 4 });
  await expect(ada.get("recording")).toHaveCount(0);
  await mouse.up();

  await hold();
  await mouse.up();
  await expect(ada.get("recording")).toHaveAttribute("data-state", "review");
  await expectAccessible(ada.page);
  await ada.page.keyboard.press("Enter"); // the held button has keyboard focus
  await expect(ada.get("chat-message")).toHaveAttribute("data-status", "sent");
  await ada.page.reload(); // force a fetch instead of using the local copy
  await expectToPlay(ada, [ada.tone]);
});

test("a user exports everything they sent as one file", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await twoInDen(new House(server), ada, ben);
  for (const [who, content] of [
    [ada, "tea at four"],
    [ben, "coffee at five"],
  ] as const) {
    await who
      .get("attach-input")
      .setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from(content) });
    await expect(who.get("tray-item")).toHaveCount(1);
    await who.get("chat-input").press("Enter");
    await expect(who.get("tray")).toHaveCount(0);
  }
  await expect(message(ada, "plan.txt")).toHaveCount(2);

  await ada.get("own-account").click();
  await ada.get("account-data").click();
  const [download] = await Promise.all([ada.page.waitForEvent("download"), ada.get("export").click()]);
  expect(download.suggestedFilename()).toMatch(/^hubbub-ada-.*\.zip$/);
  const taken = await readFile(await download.path());
  expect(taken.includes("tea at four"), "the ZIP stores files uncompressed").toBe(true);
  expect(taken.includes("coffee at five")).toBe(false);
});
