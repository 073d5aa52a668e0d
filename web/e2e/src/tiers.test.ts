import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { JSONReport, JSONReportSuite } from "@playwright/test/reporter";
import { expect, test } from "vitest";

const WEB = join(import.meta.dirname, "../..");

/** The files that each command runs, by the `include` or `testDir` of its configuration. */
const COMMANDS: Record<string, RegExp> = {
  "make test": /^(client\/test\/.*|e2e\/model\/[^/]*)\.test\.ts$/,
  ".ci/run": /^(app\/(test|worker)\/.*|e2e\/src\/.*|e2e\/views\/[^/]*)\.test\.ts$/,
  "test/tiers/chromium.txt": /^e2e\/chromium\/.*\.spec\.ts$/,
  "make test-all": /^e2e\/(firefox|webkit)\/.*\.test\.ts$/,
  "make upgrade, make screenshots and make measure": /^e2e\/(upgrade|screenshots|measure)\/.*\.spec\.ts$/,
  "make test-speech": /^e2e\/speech\/.*\.spec\.ts$/,
  "make firewalls and make measure": /^e2e\/(firewalls|conditions)\/.*\.test\.ts$/,
};

function* testFiles(folder: string): Generator<string> {
  for (const entry of readdirSync(join(WEB, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    const isGenerated = /^(\.|(node_modules|dist|test-results)$)/.test(entry.name);
    if (entry.isDirectory() && !isGenerated) yield* testFiles(path);
    else if (/\.(test|spec)\.[jt]sx?$/.test(path)) yield path;
  }
}

/** Each test as its file, its suites and its title. Playwright's lists leave out suites without a title. */
function* titlePaths(suite: JSONReportSuite, parents: string[] = []): Generator<string> {
  const path = suite.title ? [...parents, suite.title] : parents;
  for (const { title } of suite.specs) yield [...path, title].join(" › ");
  for (const child of suite.suites ?? []) yield* titlePaths(child, path);
}

test("a command runs every test file", () => {
  const isRun = (file: string) => Object.values(COMMANDS).some((files) => files.test(file));
  expect([...testFiles("")].filter((file) => !isRun(file))).toEqual([]);
});

test("test/tiers/chromium.txt has every Chromium test, and only tests that exist", { timeout: 300_000 }, async () => {
  const lines = readFileSync(join(WEB, "../test/tiers/chromium.txt"), "utf8").split(/\r?\n/);
  const entries = lines
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line) => line.replace(/^(core|ci|all) +/, ""));
  const { stdout } = await promisify(execFile)("npx", ["playwright", "test", "--list", "--reporter=json"], {
    cwd: join(WEB, "e2e"),
    maxBuffer: Infinity,
  });
  const tests = (JSON.parse(stdout) as JSONReport).suites.flatMap((suite) => [...titlePaths(suite)]);
  const covers = (entry: string, path: string) => path === entry || path.startsWith(`${entry} › `);

  const withoutTier = tests.filter((path) => !entries.some((entry) => covers(entry, path)));
  expect(withoutTier, "tests without a tier").toEqual([]);
  const withoutTest = entries.filter((entry) => !tests.some((path) => covers(entry, path)));
  expect(withoutTest, "lines without a test").toEqual([]);
});
