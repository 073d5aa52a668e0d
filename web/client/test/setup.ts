import fc from "fast-check";
import { inject, vi } from "vitest";

// `unstubGlobals` acts before each test, which is too late for a file's imports: React probes `window` when it loads.
vi.unstubAllGlobals();

// A fixed seed makes every run reproducible. `make fuzz` draws new ones.
fc.configureGlobal({ seed: inject("propertySeed") });
