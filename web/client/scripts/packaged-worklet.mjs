// Bundles the audio worklet, which a user's bundler would copy without its imports, and replaces dist's worklet-urls.js.
// The file comes first, because `script-src 'self'` allows only that. The inlined copy is for tools that lose the file.
import { readFile, rm, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "vite";

const socket = new URL("../dist/media/socket/", import.meta.url);
await build({
  configFile: false,
  root: fileURLToPath(new URL("../", import.meta.url)),
  publicDir: false,
  logLevel: "warn",
  build: {
    outDir: fileURLToPath(socket),
    emptyOutDir: false,
    target: "es2022",
    lib: { entry: "src/media/socket/worklet.ts", formats: ["iife"], name: "worklet", fileName: () => "worklet.js" },
  },
});
const source = await readFile(new URL("worklet.js", socket), "utf8");
await writeFile(
  new URL("worklet-urls.js", socket),
  `let inlined;
export function* workletUrls() {
  try {
    yield new URL("./worklet.js", import.meta.url).href;
  } catch {
    // A bundle that is a classic script has no import.meta.url.
  }
  yield (inlined ??= URL.createObjectURL(new Blob([${JSON.stringify(source)}], { type: "text/javascript" })));
}
`,
);
await Promise.all(["worklet.js.map", "worklet-urls.js.map"].map((name) => rm(new URL(name, socket))));
