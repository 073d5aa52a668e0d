import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

/** The relative imports of all files in a folder, those of types alone included. */
function importsIn(root: string): Map<string, string[]> {
  const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) => /\.(ts|svelte)$/.test(name));
  return new Map(
    files.map((file) => {
      const text = readFileSync(join(root, file), "utf8");
      const named = [...text.matchAll(/\b(?:from|import)[\s(]*"(\.{1,2}\/[^"]+)"/g)].map(([, path]) =>
        join(dirname(file), path!),
      );
      // TypeScript leaves out ".ts", or writes ".js" for it.
      return [
        file,
        named.flatMap((path) => files.filter((other) => other === path || other === `${path.replace(/\.js$/, "")}.ts`)),
      ];
    }),
  );
}

/** The first circle of imports, from a file back to itself; undefined without one. */
function circleIn(imports: Map<string, string[]>): string[] | undefined {
  const done = new Set<string>();
  const visit = (file: string, path: string[]): string[] | undefined => {
    if (path.includes(file)) return [...path.slice(path.indexOf(file)), file];
    if (done.has(file)) return undefined;
    for (const next of imports.get(file) ?? []) {
      const circle = visit(next, [...path, file]);
      if (circle) return circle;
    }
    done.add(file);
    return undefined;
  };
  for (const file of imports.keys()) {
    const circle = visit(file, []);
    if (circle) return circle;
  }
  return undefined;
}

/** The same for folders: what any of their files imports from another folder. */
function folders(imports: Map<string, string[]>): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const [file, imported] of imports) {
    const others = imported.map(dirname).filter((folder) => folder !== dirname(file));
    found.set(dirname(file), [...(found.get(dirname(file)) ?? []), ...others]);
  }
  return found;
}

test.each(["app", "client"])("imports in %s have no cycles between files or folders", (part) => {
  const imports = importsIn(join(import.meta.dirname, "../..", part, "src"));
  expect([...imports.values()].flat().length).toBeGreaterThan(40);
  expect([circleIn(imports), circleIn(folders(imports))]).toEqual([undefined, undefined]);
});
