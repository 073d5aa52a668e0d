import { test } from "./fixtures.ts";

// Outside a `describe`, an override changes `test` itself (`TestFixtures.override` in @vitest/runner), which all files of
// a worker share. This setup file runs before each of them, so that none inherits another's server.
test.override({ serverOptions: {} });
