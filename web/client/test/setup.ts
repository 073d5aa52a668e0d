import { vi } from "vitest";

// `unstubGlobals` acts before each test, which is too late for a file's imports: React probes `window` when it loads.
vi.unstubAllGlobals();
