import InlineWorker from "../src/encryption/frames/worker.ts?worker&inline";

/**
 * Replaces `create-worker` in /hubbub-room.js. A worker's script must have the page's origin (HTML, "fetch a classic
 * worker script"), so it starts from a blob: URL.
 */
export function createWorker(): Worker {
  return new InlineWorker();
}
