import { defineConfig } from "vitest/config";

// The files share their threads and modules: each puts back what it has changed. Loading all anew for each takes three times as long.
export default defineConfig({
  test: {
    include: ["test/**/*.test.ts"],
    setupFiles: ["test/setup.ts"],
    provide: { propertySeed: Number(process.env["PROPERTY_SEED"] ?? 1), allCases: process.env["TEST_TIER"] !== "core" },
    testTimeout: 60_000,
    pool: "threads",
    isolate: false,
    unstubGlobals: true,
  },
});
