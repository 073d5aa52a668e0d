import type { Script } from "node:vm";
import { afterAll, beforeAll, expect, test } from "vitest";
import { API_KEY } from "../src/access-token.ts";
import { Server } from "../src/server.ts";
import { bundlePages, type Mutation } from "./bundle.ts";
import { search, type SearchResult } from "./search.ts";
import type { ActionName } from "./steps.ts";

const seed = Number(process.env["MODEL_SEED"] ?? 1);
const seconds = Number(process.env["MODEL_SECONDS"] ?? 0);
const isCoreTier = process.env["TEST_TIER"] === "core" && seconds === 0;

let server: Server;
let pages: Script;
beforeAll(async () => {
  const flags = [`--api-key=${API_KEY.id}:${API_KEY.secret}`, "--limits=off"];
  [server, pages] = await Promise.all([Server.start({ flags }), bundlePages()]);
});
afterAll(() => server.stop());

type Reached = Omit<SearchResult, "failure">;

/** Searches for `share` of `MODEL_SECONDS`, or else for at least `runs` and until it has reached its goal. */
async function expectNoViolation(
  { runs, share, ...options }: { runs: number; share: number; actions?: ActionName[]; kept?: ActionName[] },
  hasReached: (reached: Reached) => boolean,
): Promise<void> {
  const isEnough = (reached: Reached) => reached.counts.runs >= runs && hasReached(reached);
  const size = seconds > 0 ? { runs: 100 * seconds, duration: 1_000 * seconds * share } : { runs: 60, isEnough };
  const { failure, ...reached } = await search(server, pages, { seed, ...size, ...options });
  console.log(`MODEL_SEED=${seed}`, JSON.stringify(reached.counts));
  expect(failure).toBeUndefined();
  expect(hasReached(reached), "the runs reach what they are for").toBe(true);
}

test("only the people on screen get a user's audio, video and text", async () => {
  await expectNoViolation({ runs: 20, share: 0.55 }, ({ counts, heardKinds }) => {
    const hearsAllAdapters = (["app", "element", "react"] as const).every((kind) => heardKinds.has(kind));
    return hearsAllAdapters && counts.calls > 0 && counts.messages > 0;
  });
});

const DISTURBANCES: ActionName[] = ["join", "slowTokensAndDevices", "move", "reload"];

// Among all actions, these meet too rarely.
test.skipIf(isCoreTier).each<[keyof SearchResult["counts"], ActionName[], ActionName[]]>([
  [
    "whispers",
    ["whisper", "endWhisper"],
    ["chooseWhisper", "mute", "changeRole", "closeClient", "loseConnection", "restoreDevices"],
  ],
  ["listeners", ["changeRole"], ["call", "answer", "hangUp", "mute", "camera", "share"]],
  ["endedWhileAnswered", ["hangUpWhileAnswered"], ["call", "answer", "hangUp", "leave"]],
  ["groupCalls", ["growCall"], ["ring", "acceptRing", "call", "answer", "hangUp", "mute", "camera", "closeClient"]],
  ["heardOverWebSocket", ["firewall", "mute"], ["whisper", "endWhisper", "pushToTalk", "call", "answer", "camera"]],
])("also with %s", async (count, kept, others) => {
  const actions = [...kept, ...others, ...DISTURBANCES];
  await expectNoViolation({ runs: 4, share: 0.15, actions, kept }, ({ counts }) => counts[count] >= 5);
});

const notExclusive: Mutation[] = [
  { file: "state/app.svelte.ts", text: "exclusive: true,", by: "" },
  { file: "model/library-page.ts", text: "exclusive: true,", by: "" },
  { file: "react/provider.ts", text: "exclusive: true,", by: "" },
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
    [{ file: "current-room.ts", text: "const options = {", by: "given.takeOver = true; const options = {" }],
    ["call", "answer", "hangUp"],
    /neither placed nor answered/,
  ],
  [
    "a listener who is asked for the microphone",
    [{ file: "voice/seat.ts", text: "!isListener && this.#wantsMicrophone", by: "this.#wantsMicrophone" }],
    ["join"],
    /asked a listener/,
  ],
  [
    "a listener who is silent in a call",
    [{ file: "voice/kept-mute.ts", text: '(kept === "silenced" && place === "room")', by: 'kept === "silenced"' }],
    ["join", "changeRole", "call", "answer"],
    /silent in a call/,
  ],
])("without the fix, the model finds %s", async (_, mutations, actions, violation) => {
  const { failure } = await search(server, await bundlePages(mutations), { seed, runs: 50, actions, violation });
  console.log(failure);
  expect(failure?.violations.length).toBeGreaterThan(0);
  expect(failure?.steps.length, "it is shrunk").toBeLessThan(10);
});
