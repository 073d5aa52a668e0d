import { afterAll, beforeAll, expect, test } from "vitest";
import { API_KEY } from "../src/access-token.ts";
import { Server } from "../src/server.ts";
import { bundlePages, type Mutation } from "./bundle.ts";
import { search } from "./search.ts";
import type { ActionName } from "./steps.ts";

const seed = Number(process.env["MODEL_SEED"] ?? 1);
const seconds = Number(process.env["MODEL_SECONDS"] ?? 0);

let server: Server;
beforeAll(async () => {
  server = await Server.start({ flags: [`--api-key=${API_KEY.id}:${API_KEY.secret}`, "--limits=off"] });
});
afterAll(() => server.stop());

test("only the people on screen get a user's audio, video and text", async () => {
  const size = seconds > 0 ? { runs: 100 * seconds, duration: 1_000 * seconds } : { runs: 30 };
  const { failure, counts } = await search(server, await bundlePages(), { seed, ...size });
  console.log(`MODEL_SEED=${seed}`, counts);
  expect(failure).toBeUndefined();
  expect(Math.min(counts.heard, counts.calls, counts.messages), "the runs reach rooms and calls").toBeGreaterThan(0);
});

const notExclusive: Mutation[] = [
  { file: "state/app.svelte.ts", text: "exclusive: true,", by: "" },
  { file: "model/library-page.ts", text: "exclusive: true,", by: "" },
];

test.runIf(process.env["MODEL_MUTANTS"]).each<[string, Mutation[], ActionName[], RegExp]>([
  [
    "a room that hears a call in another tab",
    notExclusive,
    ["join", "call", "answer"],
    /in voice in call:\S+ and [dg]/,
  ],
  ["a room that stays open when another tab joins one", notExclusive, ["join", "leave", "mute"], /is in voice in/],
  [
    "a join that outlives close()",
    [{ file: "current-room.ts", text: "onAbort(lifetime, () => cancel.abort(lifetime.reason)),", by: "" }],
    ["join", "closeClient", "remount", "slowTokensAndDevices"],
    /captures its microphone.*after close/,
  ],
  [
    "an idle tab that takes over a call",
    [{ file: "current-room.ts", text: "const options = key", by: "given.takeOver = true; const options = key" }],
    ["call", "answer", "hangUp"],
    /neither placed nor answered/,
  ],
])("without the fix, the model finds %s", async (_, mutations, actions, violation) => {
  const { failure } = await search(server, await bundlePages(mutations), { seed, runs: 50, actions, violation });
  console.log(failure);
  expect(failure?.violations.length).toBeGreaterThan(0);
  expect(failure?.steps.length, "it is shrunk").toBeLessThan(10);
});
