import { defineConfig } from "@playwright/test";
import type { WorkerFixtures } from "./src/fixtures.ts";
import playwright from "./playwright.config.ts";

/** Tests with real models, which `scripts/with-speech-models` serves. The first use of a model downloads it. */
export default defineConfig<object, WorkerFixtures>({
  ...playwright,
  projects: [{}],
  testDir: "speech",
  workers: 1,
  timeout: 900_000,
});
