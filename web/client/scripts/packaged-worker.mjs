// Replaces dist's create-worker.js with standalone/packaged-worker.ts. The original stays unbundled, as file-worker.js,
// so that the user's bundler still finds the worker's file.
import { rename } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "vite";

const frames = new URL("../dist/encryption/frames/", import.meta.url);
await rename(new URL("create-worker.js", frames), new URL("file-worker.js", frames));
await build({
  configFile: false,
  root: fileURLToPath(new URL("../", import.meta.url)),
  publicDir: false,
  logLevel: "warn",
  resolve: { alias: { "../src/encryption/frames/create-worker.js": "./file-worker.js" } },
  build: {
    outDir: fileURLToPath(frames),
    emptyOutDir: false,
    target: "es2022",
    lib: { entry: "standalone/packaged-worker.ts", formats: ["es"], fileName: () => "create-worker.js" },
    rolldownOptions: { external: ["./file-worker.js"], makeAbsoluteExternalsRelative: false },
  },
});
