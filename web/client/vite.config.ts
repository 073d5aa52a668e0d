import { defineConfig } from "vite";

/**
 * `<hubbub-room>` as one file, for pages without a bundler. The server has it as well. Only voice over a WebSocket is
 * beside it, in assets/hubbub-room-*.
 */
export default defineConfig({
  root: import.meta.dirname,
  publicDir: false,
  base: "./",
  resolve: {
    alias: {
      "./frames/create-worker.js": `${import.meta.dirname}/standalone/inline-worker.ts`,
      "./load-socket.js": `${import.meta.dirname}/standalone/load-socket.ts`,
    },
  },
  worker: {
    format: "es",
    // Vite drops a worker's exports (`bundleWorkerEntry` in its plugins/worker.ts).
    plugins: () => [{ name: "keep-exports", options: (given) => ({ ...given, preserveEntrySignatures: "strict" }) }],
    rolldownOptions: { output: { entryFileNames: "assets/hubbub-room-[name]-[hash].js" } },
  },
  build: {
    outDir: "dist",
    emptyOutDir: false,
    target: ["chrome111", "firefox115", "safari16.4"],
    modulePreload: false,
    rolldownOptions: {
      input: "src/element/standalone.ts",
      output: { entryFileNames: "hubbub-room.js", codeSplitting: false },
    },
  },
});
