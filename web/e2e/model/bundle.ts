import { fileURLToPath } from "node:url";
import { Script } from "node:vm";
import { svelte } from "@sveltejs/vite-plugin-svelte";
import { build, type Plugin, type Rolldown } from "vite";

const APP = fileURLToPath(new URL("../../app", import.meta.url));

/** Takes a fix out of the source: replaces `text` in the file whose path ends with `file`. */
export interface Mutation {
  readonly file: string;
  readonly text: string;
  readonly by: string;
}

/** Gives voice over a WebSocket a fake context, and shortens the waits for a change of transport. */
const ADAPTATIONS: readonly Mutation[] = [
  { file: "socket/graph.ts", text: "new AudioContext(", by: "new VoiceContext(" },
  { file: "media/transports.ts", text: "FALLBACK_DELAY = 3_000", by: "FALLBACK_DELAY = 20" },
  { file: "media/recovery.ts", text: "DISCONNECTED_GRACE = 500", by: "DISCONNECTED_GRACE = 5" },
];

/** Compiles the app's state, the element's, the hooks and the library for a browser, as one script that defines `openPage`. */
export async function bundlePages(takenOut: readonly Mutation[] = []): Promise<Script> {
  const mutations = [...ADAPTATIONS, ...takenOut];
  const pending = new Set(mutations);
  const mutate: Plugin = {
    name: "mutate",
    enforce: "pre",
    transform(code, id) {
      for (const mutation of mutations.filter(({ file, text }) => id.endsWith(file) && code.includes(text))) {
        code = code.replace(mutation.text, mutation.by);
        pending.delete(mutation);
      }
      return code;
    },
  };
  const [{ output }] = (await build({
    root: APP,
    configFile: false,
    logLevel: "error",
    publicDir: false,
    plugins: [mutate, svelte({ compilerOptions: { dev: false } })],
    define: { "process.env.NODE_ENV": '"production"' },
    resolve: { conditions: ["browser", "production", "module"] },
    build: { write: false, minify: false, lib: { entry: "test/model/pages.ts", formats: ["iife"], name: "pages" } },
  })) as [Rolldown.RolldownOutput];
  if (pending.size > 0) throw new Error(`the source no longer has the text of ${JSON.stringify([...pending])}`);
  return new Script(output[0].code, { filename: "pages.js" });
}
