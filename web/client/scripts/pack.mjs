// Writes dist/package.json, so that `npm publish ./dist` publishes the built files; within the workspaces, Vite takes src itself.
import { appendFile, copyFile, readFile, writeFile } from "node:fs/promises";

const root = new URL("../", import.meta.url);
// The package is released with the server.
const version = (await readFile(new URL("../../cmd/hubbub/version.txt", root), "utf8")).trim().replace(/^v/u, "");
const { name, description, license, type, sideEffects, exports, peerDependencies, peerDependenciesMeta } = JSON.parse(
  await readFile(new URL("package.json", root), "utf8"),
);
const built = (source, ending) => source.replace(/^\.\/src\/(.*)\.ts$/u, `./$1${ending}`);
const publicEntries = Object.entries(exports).filter(([entry]) => !entry.startsWith("./internal/"));
const published = {
  name,
  version,
  description,
  license,
  type,
  peerDependencies,
  peerDependenciesMeta,
  sideEffects: [...sideEffects.map((source) => built(source, ".js")), "./hubbub-room.js"],
  exports: {
    ...Object.fromEntries(
      publicEntries.map(([entry, source]) => [entry, { types: built(source, ".d.ts"), default: built(source, ".js") }]),
    ),
    "./hubbub-room.js": "./hubbub-room.js",
  },
};
await writeFile(new URL("dist/package.json", root), `${JSON.stringify(published, null, 2)}\n`);
// tsc does not emit declaration files that are its input.
await copyFile(new URL("src/element/jsx.d.ts", root), new URL("dist/element/jsx.d.ts", root));
await appendFile(new URL("dist/element/index.d.ts", root), 'import "./jsx.js";\n');
// Links to other files of the repository would lead nowhere in the package.
const readme = await readFile(new URL("README.md", root), "utf8");
await writeFile(new URL("dist/README.md", root), readme.replace(/\[([^\]]+)\]\((?!https?:|#)[^)]*\)/gu, "$1"));
await copyFile(new URL("../../LICENSE", root), new URL("dist/LICENSE", root));
await import("./packaged-worker.mjs");
await import("./packaged-worklet.mjs");
await import("./notices.mjs");
