import type { TestFinding, TestStep } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";

type Messages = Dictionary["test"];

/**
 * - `good`: media flows well
 * - `detour`: media flows, but over a fallback transport or with poor quality
 * - `closed`: every transport is blocked
 * - `away`: the test failed before trying media
 */
export type Verdict = "good" | "detour" | "closed" | "away";

export function verdict(found: ReadonlyMap<TestStep, TestFinding>): Verdict {
  const is = (step: TestStep, result: TestFinding["result"]) => found.get(step)?.result === result;
  const transports: readonly TestStep[] = ["udp", "tcp", "turn"];
  if (!transports.some((step) => is(step, "good")))
    return transports.some((step) => is(step, "bad")) ? "closed" : "away";
  return [...found.values()].some(({ result }) => result === "bad") ? "detour" : "good";
}

/** Formats the measured value. */
export function detailOf(t: Messages, { step, result, value }: TestFinding): string {
  if (result === "skipped") return t.skipped;
  if (value === undefined) return "";
  switch (step) {
    case "loss":
      return `${(value * 100).toFixed(value > 0 && value < 0.1 ? 1 : 0)} %`;
    case "clock":
      return t.seconds(Math.round(Math.abs(value) / 1000));
    default:
      return t.milliseconds(Math.round(value));
  }
}

/** The suggested fix and who must apply it; undefined if there is no problem. */
export function adviceFor(
  t: Messages,
  { step, problem, side, ports }: TestFinding,
): { side: string; text: string } | undefined {
  if (!problem) return undefined;
  const text = problem === "blocked" ? blocked(t, step, side, range(ports ?? [])) : t.advice[problem];
  return { side: side ? t.sides[side] : "", text };
}

function blocked(t: Messages, step: TestStep, side: TestFinding["side"], ports: string): string {
  if (step === "websocket" || step === "fallback") return t.websocketBlocked;
  if (step === "turn") return t.turnBlocked;
  const protocol = step === "udp" ? "UDP" : "TCP";
  return side === "network" ? t.networkBlocks(protocol, ports) : t.serverBlocks(protocol, ports);
}

/** Formats media ports, which are usually consecutive: one per media worker. */
export function range(ports: readonly number[]): string {
  const [first, last] = [ports[0], ports.at(-1)];
  if (first === undefined || first === last) return String(first ?? "");
  return last! - first === ports.length - 1 ? `${first}–${last}` : ports.join(", ");
}
