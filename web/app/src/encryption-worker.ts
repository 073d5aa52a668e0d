import { createWorker as createFromFile } from "../../client/src/encryption/frames/create-worker";
import InlineWorker from "../../client/src/encryption/frames/worker.ts?worker&inline";

/**
 * Replaces the SDK's `create-worker` in the build. The inlined worker needs no request, so it starts during an outage
 * and after a server upgrade. Every other attempt loads the file, for a proxy whose CSP lacks `worker-src blob:`.
 */
export function createWorker(attempt: number): Worker {
  return attempt % 2 === 0 ? new InlineWorker() : createFromFile();
}
