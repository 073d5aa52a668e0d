// Writes dist/THIRD-PARTY-NOTICES.txt. hubbub-room.js is a bundle, so the package must carry the licenses of any dependency in it.
import { writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "vite";

const root = new URL("../", import.meta.url);
const { output } = await build({
  configFile: fileURLToPath(new URL("vite.config.ts", root)),
  logLevel: "error",
  build: { write: false, license: { fileName: "licenses.json" } },
});
const notices = JSON.parse(output.find(({ fileName }) => fileName === "licenses.json").source).map(
  ({ name, version, identifier, text }) => {
    if (!text) throw new Error(`${name} is bundled, but has no license file`);
    return `${name} ${version} (${identifier})\n\n${text}`;
  },
);
const body = notices.join("\n\n") || "This package bundles no third-party packages.";
await writeFile(new URL("dist/THIRD-PARTY-NOTICES.txt", root), `THIRD-PARTY NOTICES\n\n${body}\n`);
