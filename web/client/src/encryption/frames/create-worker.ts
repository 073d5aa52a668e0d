/** Starts the encryption worker. Vite, webpack and Parcel recognize this form and bundle the worker as a file. */
export function createWorker(): Worker {
  return new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
}
