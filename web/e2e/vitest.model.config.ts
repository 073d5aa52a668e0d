import { defineConfig } from "vitest/config";

// A failure takes minutes to shrink.
export default defineConfig({ test: { include: ["model/*.test.ts"], testTimeout: 0, hookTimeout: 120_000 } });
