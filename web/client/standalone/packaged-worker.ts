import { createWorker as createFromFile } from "../src/encryption/frames/create-worker.js";
import { createWorker as createInline } from "./inline-worker.js";

/**
 * Replaces `create-worker` in the npm package. The file comes first, because `worker-src 'self'` allows only that. Every
 * other attempt starts an inlined copy, for tools that lose the file: esbuild, and the development server of Vite 7
 * (https://github.com/vitejs/vite/issues/8427).
 */
export function createWorker(attempt: number): Worker {
  return attempt % 2 === 0 ? createFromFile() : createInline();
}
