import { setTimeout as delay } from "node:timers/promises";
import type { Script } from "node:vm";
import fc from "fast-check";
import type { Server } from "../src/server.ts";
import { check } from "./invariants.ts";
import type { PageKind } from "./page.ts";
import { perform, sequences, type ActionName, type Step } from "./steps.ts";
import { World } from "./world.ts";

/** Milliseconds for which a violation must persist. Pages have timers of some seconds, and the machine may be busy. */
const PATIENCE = 20_000;
/** The same once a failure is known and is being shrunk. The result is then confirmed with `PATIENCE`. */
const SHRINKING_PATIENCE = 700;
/** Milliseconds. */
const MAX_SHRINKING = 1_000 * Number(process.env["MODEL_SHRINKING"] ?? 240);

const NO_COUNTS = {
  runs: 0,
  steps: 0,
  checks: 0,
  heard: 0,
  calls: 0,
  groupCalls: 0,
  whispers: 0,
  messages: 0,
  listeners: 0,
  endedWhileAnswered: 0,
  heardOverWebSocket: 0,
};

export interface SearchOptions {
  readonly seed: number;
  readonly runs: number;
  /** Milliseconds after which no further run starts. */
  readonly duration?: number;
  /** No further run starts once it holds. What a run reaches depends on timing too. */
  readonly isEnough?: (reached: Omit<SearchResult, "failure">) => boolean;
  readonly actions?: ActionName[];
  /** Actions that no run leaves out. */
  readonly kept?: ActionName[];
  /** Counts only the violations that match. */
  readonly violation?: RegExp;
}

export interface SearchResult {
  /** The steps of the shortest failing run, and its violations. */
  readonly failure: { readonly steps: string[]; readonly violations: string[] } | undefined;
  /** What the runs have exercised. */
  readonly counts: Record<keyof typeof NO_COUNTS, number>;
  /** The kinds of pages whose microphone has reached somebody. */
  readonly heardKinds: ReadonlySet<PageKind>;
}

let worlds = 0;

/** Runs generated sequences of steps until one violates an invariant, and shrinks it. */
export async function search(server: Server, script: Script, options: SearchOptions): Promise<SearchResult> {
  const counts = { ...NO_COUNTS };
  const heardKinds = new Set<PageKind>();

  /** Resolves to the violations that outlast `patience`. */
  async function settle(world: World, patience: number): Promise<string[]> {
    for (const deadline = performance.now() + patience; ; await delay(20)) {
      await world.quiet();
      const { heard, violations: all } = await check(world);
      const violations = all.filter((violation) => options.violation?.test(violation) ?? true);
      if (violations.length > 0 && performance.now() < deadline) continue;
      counts.checks++;
      counts.heard += heard.length;
      counts.heardOverWebSocket += heard.filter(({ device }) => device.blocksWebRTC).length;
      for (const tab of heard) heardKinds.add(tab.options.kind);
      counts.listeners += world.tabs.filter(({ page }) => page.screen().isListener).length;
      counts.calls += world.tabs.filter(({ page }) => page.screen().room?.startsWith("call:")).length;
      const screens = world.tabs.map(({ page }) => page.screen());
      counts.groupCalls += screens.filter(({ room, names }) => room?.startsWith("call:") && names.length > 1).length;
      counts.whispers += world.tabs.filter(({ page }) => page.screen().whisperTo?.length).length;
      return violations;
    }
  }

  async function run(sequence: readonly Step[], patience: number): Promise<SearchResult["failure"]> {
    const world = new World(server, script, ++worlds);
    const steps: string[] = [];
    try {
      await delay(60); // the app's tabs connect
      await world.quiet();
      for (const step of sequence) {
        const done = await perform(world, step);
        if (done === undefined) continue;
        steps.push(step.next === null ? done : `${done}, and ${step.next} ms later`);
        if (step.next === null && world.devices.every(({ isReachable }) => isReachable)) {
          const violations = await settle(world, patience);
          if (violations.length > 0) return { steps, violations };
        } else if (step.next === null) await world.quiet();
        else if (step.next > 0) await delay(step.next);
      }
      for (const device of world.devices) if (!device.isReachable) world.restore(device);
      await settle(world, patience);
      await delay(100); // for what a timer starts late
      const violations = await settle(world, patience);
      return violations.length > 0 ? { steps, violations } : undefined;
    } finally {
      counts.runs++;
      counts.steps += steps.length;
      counts.messages += world.arrivals;
      counts.endedWhileAnswered += world.endedWhileAnswered;
      world.close();
    }
  }

  let end = performance.now() + (options.duration ?? Infinity);
  let failure: SearchResult["failure"];
  const { counterexample } = await fc.check(
    fc.asyncProperty(sequences(options.actions, options.kept), async (sequence) => {
      const isDone = performance.now() > end || (!failure && options.isEnough?.({ counts, heardKinds }));
      if (isDone) return true;
      const found = await run(sequence, failure || options.violation ? SHRINKING_PATIENCE : PATIENCE);
      if (found && !failure && !options.violation) console.log("shrinking", found);
      if (found && !failure) end = performance.now() + MAX_SHRINKING;
      failure ??= found;
      return !found;
    }),
    { seed: options.seed, numRuns: options.runs },
  );
  // A race may not repeat. The first failure is then all that is known.
  if (counterexample) failure = (await run(counterexample[0], options.violation ? 2_000 : PATIENCE)) ?? failure;
  return { failure, counts, heardKinds };
}
