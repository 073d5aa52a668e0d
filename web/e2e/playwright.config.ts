import { defineConfig } from "@playwright/test";
import { CHROMIUM, CHROMIUM_ARGS, CHROMIUM_SHELL, CHROMIUM_SHELL_ARGS } from "./src/browsers.ts";

export default defineConfig({
  testDir: "chromium",
  forbidOnly: Boolean(process.env.CI),
  // A test that passes at the second attempt has found something.
  retries: 0,
  // An open page with sound takes a sixth of a processor while its test waits. So a third test at
  // once gains nothing on two processors, and loses much on busy ones.
  workers: 2,
  // Tests are handed out one by one: with whole files, the last one would keep one worker busy and the others idle.
  fullyParallel: true,
  // On a machine that is busy with more than these tests, pages take a multiple of their usual time.
  timeout: 480_000,
  expect: { timeout: 60_000, toPass: { timeout: 120_000 } },
  reporter: [["list"]],
  outputDir: "test-results",
  use: {
    channel: "chromium",
    viewport: { width: 1280, height: 800 },
    locale: "en-GB",
    permissions: ["microphone", "camera"],
    // Drawing takes more of two cores than all else here; what moves for the eye alone may stand still.
    contextOptions: { reducedMotion: "reduce" },
    trace: "off",
    screenshot: "off",
    launchOptions: { executablePath: CHROMIUM, args: CHROMIUM_ARGS },
  },
  projects: [
    { name: "page", grepInvert: /@browser/, use: { launchOptions: { executablePath: CHROMIUM_SHELL, args: CHROMIUM_SHELL_ARGS } } },
    // What the browser itself asks or shows.
    { name: "browser", grep: /@browser/ },
  ],
});
