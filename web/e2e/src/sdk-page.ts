import { fileURLToPath } from "node:url";
import type { BrowserContext } from "@playwright/test";
import type { Rolldown } from "vite";

const ENTRY = fileURLToPath(new URL("../../client/src/index.ts", import.meta.url));
const PATH = "/sdk-page";

/** JavaScript modules by file name. */
export type Bundle = Record<string, string>;

/** Bundles the client SDK into `sdk.js` and its worker, as a third-party page would load them. */
export async function bundleSDK(): Promise<Bundle> {
  // Most tests need no bundler, and every worker would load it.
  const { build } = await import("vite");
  const result = (await build({
    configFile: false,
    logLevel: "warn",
    base: `${PATH}/`,
    build: {
      write: false,
      minify: false,
      target: "es2022",
      lib: { entry: ENTRY, formats: ["es"], fileName: () => "sdk.js" },
    },
  })) as Rolldown.RolldownOutput[];
  return Object.fromEntries(
    result[0]!.output.map((file) => [file.fileName, file.type === "chunk" ? file.code : String(file.source)]),
  );
}

/** Serves an empty page on the server's origin with the SDK at `window.sdk`, and returns its URL. */
export async function serveSDKPage(context: BrowserContext, origin: string, bundle: Bundle): Promise<string> {
  await context.route(`${origin}${PATH}`, (route) =>
    route.fulfill({
      contentType: "text/html",
      body: `<!doctype html><title>SDK</title><link rel="icon" href="data:,"><body><script type="module">
        import * as sdk from "${PATH}/sdk.js";
        window.sdk = sdk;
      </script>`,
    }),
  );
  for (const [name, body] of Object.entries(bundle)) {
    await context.route(`${origin}${PATH}/${name}`, (route) => route.fulfill({ contentType: "text/javascript", body }));
  }
  return `${origin}${PATH}`;
}
