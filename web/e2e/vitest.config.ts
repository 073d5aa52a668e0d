import { defineConfig } from "vitest/config";

// The tests are of pure functions, so the files can share a thread.
export default defineConfig({
  test: { include: ["src/**/*.test.ts"], testTimeout: 60_000, pool: "threads", isolate: false },
});
