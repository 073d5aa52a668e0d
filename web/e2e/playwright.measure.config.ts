import { defineConfig } from "@playwright/test";
import type { WorkerFixtures } from "./src/fixtures.ts";
import playwright from "./playwright.config.ts";

const { projects: _, ...tests } = playwright;

/** Measurements are separate from the pass/fail tests and run one at a time. */
export default defineConfig<object, WorkerFixtures>({
  ...tests,
  testDir: "measure",
  workers: 1,
  use: { ...tests.use, fastDisplay: true },
});
