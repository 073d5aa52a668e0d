import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../src");

/** The app's source files whose text satisfies `matches`, as sorted paths below `src`. */
export function sourcesWhere(matches: (source: string) => boolean): string[] {
  return readdirSync(root, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.(svelte|ts)$/u.test(file) && !file.startsWith("fixture"))
    .filter((file) => matches(readFileSync(join(root, file), "utf8")))
    .sort();
}
