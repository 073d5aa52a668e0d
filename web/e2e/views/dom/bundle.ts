import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";
import { build, type Rolldown } from "vite";

const BUILT = fileURLToPath(new URL("../../../dist/app", import.meta.url));

/** Joins the modules of the built app into one script, because jsdom runs no modules. */
export async function bundleApp(): Promise<Script> {
  const page = await readFile(`${BUILT}/index.html`, "utf8");
  const entry = /<script type="module"[^>]* src="([^"]+)"/.exec(page)?.[1];
  if (!entry) throw new Error(`${BUILT}/index.html loads no module`);
  const [{ output }] = (await build({
    root: BUILT,
    configFile: false,
    logLevel: "error",
    define: { "import.meta.url": "location.origin", "import.meta.resolve": "undefined" },
    build: { write: false, minify: false, lib: { entry: BUILT + entry, formats: ["iife"], name: "app" } },
  })) as [Rolldown.RolldownOutput];
  return new Script(output[0].code, { filename: "app.js" });
}
