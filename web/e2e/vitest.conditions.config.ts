import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: ["conditions/**/*.test.ts"],
    testNamePattern: process.env.CASES,
    retry: 0,
    testTimeout: 900_000,
    hookTimeout: 120_000,
    // The output is a Markdown table.
    disableConsoleIntercept: true,
    reporters: [["default", { summary: false }]],
    hideSkippedTests: true,
  },
});
