import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: ["views/*.test.ts"],
    setupFiles: ["views/dom/matchers.ts", "views/dom/reset-options.ts"],
    testTimeout: 180_000,
    // Each worker loads jsdom and bundles the app once.
    pool: "threads",
    isolate: false,
    maxWorkers: 2,
    expect: { poll: { timeout: 60_000 } },
  },
});
