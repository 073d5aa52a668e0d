import type { Script } from "node:vm";
import { test as base, expect } from "vitest";
import { Server, type ServerOptions } from "../../src/server.ts";
import { bundleApp } from "./bundle.ts";
import { Page } from "./page.ts";
import { Person } from "./person.ts";

export { describe, expect } from "vitest";

interface Fixtures {
  app: Script;
  /** Console errors, warnings and uncaught exceptions. Any of them fails the test. */
  problems: unknown[];
  serverOptions: ServerOptions;
  /** A server of the test's own. */
  server: Server;
  /** Creates a user with their own browser profile. */
  person: (name: string, options?: { locale?: string; token?: string }) => Person;
}

export const test = base.extend<Fixtures>({
  // eslint-disable-next-line no-empty-pattern -- Vitest reads the fixtures from this pattern
  app: [async ({}, use) => use(await bundleApp()), { scope: "worker" }],
  // eslint-disable-next-line no-empty-pattern -- Vitest reads the fixtures from this pattern
  problems: async ({}, use) => {
    const problems: unknown[] = [];
    await use(problems);
    expect(problems).toEqual([]);
  },
  serverOptions: {},
  // It stops before the problems are checked, because a fixture that throws ends the teardown.
  server: async ({ serverOptions, problems: _, onTestFailed }, use) => {
    const server = await Server.start(serverOptions);
    onTestFailed(() => console.log(server.log));
    await use(server);
    await server.stop();
  },
  person: async ({ app, server, problems }, use) => {
    const pages: Page[] = [];
    await use((name, { locale = "en-GB", token } = {}) => {
      const page = new Page({ app, origin: server.url, locale, report: (problem) => problems.push(problem) });
      pages.push(page);
      return new Person(page, name, token);
    });
    for (const page of pages) page.close();
  },
});
