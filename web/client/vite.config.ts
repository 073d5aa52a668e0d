import { defineConfig } from "vite";

/** `<hubbub-room>` as one file, for pages without a bundler. The server has it as well. */
export default defineConfig({
  root: import.meta.dirname,
  publicDir: false,
  resolve: { alias: { "./frames/create-worker.js": `${import.meta.dirname}/standalone/inline-worker.ts` } },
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
