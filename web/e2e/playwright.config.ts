import { join } from "node:path";
import { defineConfig } from "@playwright/test";
import { CHROMIUM, CHROMIUM_ARGS, CHROMIUM_SHELL, CHROMIUM_SHELL_ARGS } from "./src/browsers.ts";

const testDir = join(import.meta.dirname, "chromium");

const shell = { launchOptions: { executablePath: CHROMIUM_SHELL, args: CHROMIUM_SHELL_ARGS } };

export default defineConfig<{ safari: boolean }>({
  testDir,
  forbidOnly: Boolean(process.env.CI),
  // A test that passes only on retry has found a bug.
  retries: 0,
  // An idle page with audio uses one sixth of a core. A third worker gains nothing on two cores and is much slower
  // under load.
  workers: 2,
  // Schedule individual tests. With whole files, the last file would occupy one worker while the others idle.
  fullyParallel: true,
  // Pages are several times slower on a loaded machine.
  timeout: 480_000,
  expect: { timeout: 60_000, toPass: { timeout: 120_000 } },
  reporter: [["list"]],
  outputDir: "test-results",
  use: {
    channel: "chromium",
    viewport: { width: 1280, height: 800 },
    locale: "en-GB",
    permissions: ["microphone", "camera"],
    // Rendering is the largest CPU cost on two cores, so disable decorative animations.
    contextOptions: { reducedMotion: "reduce" },
    trace: "off",
    screenshot: "off",
    launchOptions: { executablePath: CHROMIUM, args: CHROMIUM_ARGS },
  },
  projects: [
    { name: "page", grepInvert: /@browser/, use: shell },
    // The main stories run a second time.
    { name: "safari", grep: /@safari/, use: { ...shell, safari: true } },
    // Tests of browser prompts and UI.
    { name: "browser", grep: /@browser/ },
  ],
});
