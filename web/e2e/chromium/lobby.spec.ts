import { boxOf, overlap } from "../src/geometry.ts";
import { expect, test } from "../src/fixtures.ts";

test("the lobby confirms microphone input, a room link offers only that room, and the name is remembered", async ({
  person,
  room,
}) => {
  const ada = await person("Ada");
  await ada.open(room);
  // Microphone permission is already granted, so capture starts immediately.
  await expect(ada.get("lobby-verdict")).toHaveAttribute("data-heard", "true");
  await expect.poll(async () => Number(await ada.get("lobby-meter").getAttribute("aria-valuenow"))).toBeGreaterThan(5);
  await expect(ada.get("lobby-microphone").locator("option")).toContainText([
    "Fake Audio Input 1",
    "Fake Audio Input 2",
  ]);

  await expect(ada.page.getByRole("heading", { level: 1 })).toContainText(room);
  await expect(ada.get("lobby-room")).toHaveCount(0);
  await ada.join("listen");
  await ada.get("leave").click();
  await ada.open(room);
  await expect(ada.get("lobby-name")).toHaveValue("Ada");
});

test(
  "a denied microphone shows help; Join enters muted without it and shows a notice",
  { tag: "@browser" },
  async ({ person, room }) => {
    const ada = await person("Ada", { microphone: false });
    await ada.open(room);
    await ada.get("lobby-check").click(); // permission has not been requested yet
    await expect(ada.get("microphone-help")).toHaveAttribute("data-problem", "denied");
    await ada.get("lobby-name").fill("Ada");
    await ada.join();
    await expect(ada.get("mute")).toHaveAttribute("aria-pressed", "true");
    await expect(ada.tile(ada)).toHaveAttribute("data-muted", "true");
    await expect(ada.get("without-microphone")).toContainText("Your microphone is blocked, so you’re muted.");
    await ada.get("mute").click();
    await expect(ada.get("microphone-dialog")).toBeVisible();
  },
);

test("an insecure origin shows help", async ({ person, room, server }) => {
  const ada = await person("Ada", { origin: `http://insecure:${server.port}` });
  await ada.open(room);
  expect(await ada.page.evaluate(() => window.isSecureContext)).toBe(false);
  await expect(ada.get("microphone-help")).toHaveAttribute("data-problem", "insecure");
});

test("keyboard-only use from the lobby to leaving", async ({ person, room }) => {
  const ada = await person("Ada");
  const { keyboard } = ada.page;
  const focusReaches = async (testId: string) => {
    const focused = () => ada.page.evaluate(() => document.activeElement?.getAttribute("data-testid"));
    for (let presses = 0; presses < 60; presses++) {
      if ((await focused()) === testId) return;
      await keyboard.press("Tab");
    }
    throw new Error(`Tab does not reach ${testId}`);
  };

  await ada.open(room);
  await focusReaches("lobby-name");
  await keyboard.type("Ada");
  await keyboard.press("Enter");
  await ada.expectConnected();

  await keyboard.press("Control+Shift+M");
  await expect(ada.get("mute")).toHaveAttribute("aria-pressed", "true");
  await keyboard.press("Control+/");
  await expect(ada.get("shortcuts-dialog")).toBeVisible();
  await keyboard.press("Escape");
  await expect(ada.get("shortcuts-dialog")).toBeHidden();

  // Typed characters go into a message, wherever the focus is and whether or not the chat is open.
  for (const text of ["vs, hm? d", "mcfs"]) {
    await ada.get("chat-toggle").focus();
    if ((await ada.get("chat-toggle").getAttribute("aria-expanded")) === "true") await keyboard.press("Enter");
    await expect(ada.get("chat")).toBeHidden();
    await keyboard.type(text);
    await keyboard.press("Enter");
    await expect(ada.get("chat-message").last()).toContainText(text);
  }
  for (const control of ["camera", "screen", "hand", "deafen"])
    await expect(ada.get(control)).toHaveAttribute("aria-pressed", "false");
  await expect(ada.get("mute")).toHaveAttribute("aria-pressed", "true");

  await focusReaches("leave");
  await keyboard.press("Enter");
  await expect(ada.get("ended")).toHaveAttribute("data-reason", "left");
});

test("portrait phone and 200% zoom: nothing overflows or covers a field", async ({ person, room }) => {
  const ada = await person("Ada", { viewport: { width: 360, height: 640 } });
  const overflow = () =>
    ada.page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  await ada.open(room);
  expect(await overflow()).toBeLessThanOrEqual(0);
  await ada.join();
  expect(await overflow()).toBeLessThanOrEqual(0);
  for (const control of ["mute", "leave", "chat-toggle"]) await expect(ada.get(control)).toBeInViewport();

  await ada.page.setViewportSize({ width: 640, height: 400 });
  expect(await overflow()).toBeLessThanOrEqual(0);
  await ada.get("leave").click();
  await ada.open(room);
  await ada.get("lobby-other").click();
  for (const field of ["lobby-name", "lobby-room", "lobby-microphone"]) {
    await ada.get(field).focus();
    await expect(ada.get(field)).toBeInViewport({ ratio: 1 });
    expect(overlap(await boxOf(ada.get(field)), await boxOf(ada.get("join"))), `Join covers ${field}`).toBe(false);
  }
});
