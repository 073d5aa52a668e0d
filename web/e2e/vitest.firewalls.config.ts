import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: ["firewalls/**/*.test.ts"],
    fileParallelism: false,
    retry: 0,
    testTimeout: 600_000,
    hookTimeout: 120_000,
    reporters: ["verbose"],
  },
});
