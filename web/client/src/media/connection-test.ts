import { toHubbubError } from "../core/errors.js";
import type { ConnectResult } from "../core/protocol.js";
import { isLocal } from "../connection/url.js";
import { probeTransport, probeWebSocket, type Transport, type ProbeResult } from "./transport-probe.js";
import type { Method, Params, Result } from "../connection/rpc-types.js";

/**
 * The test's steps, in order:
 * - `name`: the server is reachable at its address
 * - `certificate`: it is served over HTTPS or from localhost
 * - `websocket`: signaling connects and is authorized
 * - `clock`: skew between client and server
 * - `udp`, `tcp`: media over the server's media ports
 * - `turn`: media relayed over port 443, for restrictive firewalls
 * - `fallback`: voice over a WebSocket. It is reported only if no other transport works and the server offers it
 * - `roundTrip`, `loss`: audio over the best working transport
 */
export type TestStep =
  "name" | "certificate" | "websocket" | "clock" | "udp" | "tcp" | "turn" | "fallback" | "roundTrip" | "loss";

/** Where the problem must be fixed: this device, its network or the server. */
export type TestSide = "you" | "network" | "server";

/**
 * - `offline`: this device has no network
 * - `unreachable`: the server does not respond
 * - `insecure`: microphone access requires HTTPS
 * - `uninvited`: the remaining steps require an invitation
 * - `busy`: the server has no capacity for a test
 * - `blocked`: no response over this transport
 * - `unsupported`: WebRTC is unavailable or disabled
 * - `missing`: the server has no TURN relay and no other transport works
 * - `wrong`: the clock skew is too large for invitations
 * - `slow`, `lossy`: latency or packet loss is high enough to disrupt conversation
 */
export type TestProblem =
  | "offline"
  | "unreachable"
  | "insecure"
  | "uninvited"
  | "busy"
  | "blocked"
  | "unsupported"
  | "missing"
  | "wrong"
  | "slow"
  | "lossy";

export interface TestFinding {
  readonly step: TestStep;
  /** `skipped`: not attempted or not applicable. */
  readonly result: "good" | "bad" | "skipped";
  /** Absent if there is none. */
  readonly problem?: TestProblem;
  readonly side?: TestSide;
  /**
   * Connection time, round-trip time or how far the local clock is ahead, in milliseconds. For `loss`, the fraction of
   * packets lost.
   */
  readonly value?: number;
  /** The server ports that were tried. */
  readonly ports?: readonly number[];
}

export interface TestedServer {
  /** Signaling URL. */
  readonly url: string;
  connect(): Promise<ConnectResult>;
  request<M extends Method>(method: M, params: Params<M>): Promise<Result<M>>;
}

const TIMEOUT = 10_000;
const PINGS = 3;
/** Access tokens carry timestamps. */
const MAX_CLOCK_SKEW = 30_000;
/** Thresholds of noticeable degradation, from ITU-T G.114 and Opus loss concealment. */
const MAX_ROUND_TRIP = 400;
const MAX_LOSS = 0.05;

/** Reports each finding as it is made. Never rejects: steps that cannot run are `skipped`. */
export async function testConnection(server: TestedServer, found: (finding: TestFinding) => void): Promise<void> {
  const skip = (...steps: TestStep[]) => steps.forEach((step) => found({ step, result: "skipped" }));
  const page = new URL(server.url.replace(/^ws/, "http"));
  const reportUnreachable = () => {
    const offline = typeof navigator !== "undefined" && navigator.onLine === false;
    found({
      step: "name",
      result: "bad",
      problem: offline ? "offline" : "unreachable",
      side: offline ? "you" : "server",
    });
    skip("certificate", "websocket", "clock", "udp", "tcp", "turn", "roundTrip", "loss");
  };
  const reportReachable = () => {
    found({ step: "name", result: "good" });
    if (page.protocol === "https:" || isLocal(page.hostname)) found({ step: "certificate", result: "good" });
    else found({ step: "certificate", result: "bad", problem: "insecure", side: "server" });
  };
  // Cross-Origin-Resource-Policy hides the response from other origins, which rely on the WebSocket instead.
  const reachable = await isReachable(page);
  if (reachable) reportReachable();
  else if (typeof location === "undefined" || page.origin === location.origin) return reportUnreachable();

  let welcome: ConnectResult;
  try {
    welcome = await withTimeout(TIMEOUT, server.connect());
  } catch (cause) {
    if (!reachable && toHubbubError(cause).isConnectionLoss) return reportUnreachable();
    if (!reachable) reportReachable();
    found({ step: "websocket", result: "bad", ...classifyConnectError(cause) });
    return skip("clock", "udp", "tcp", "turn", "roundTrip", "loss");
  }
  if (!reachable) reportReachable();
  found({ step: "websocket", result: "good" });
  found(await compareClocks(server));
  await probeTransports(server, welcome, found);
}

/** Any response proves that DNS, the port and the certificate work. */
async function isReachable(page: URL): Promise<boolean> {
  try {
    await fetch(page.origin, {
      method: "HEAD",
      mode: "no-cors",
      cache: "no-store",
      signal: AbortSignal.timeout(TIMEOUT),
    });
    return true;
  } catch {
    return false;
  }
}

function classifyConnectError(cause: unknown): Pick<TestFinding, "problem" | "side"> {
  const { code, reason } = toHubbubError(cause);
  if (code === 401 || code === 403) return { problem: "uninvited", side: "you" };
  if (reason === "unavailable" || reason === "rate_limited") return { problem: "busy", side: "server" };
  // HTTP on the same port has just worked.
  return { problem: "blocked", side: "network" };
}

async function compareClocks({ request }: TestedServer): Promise<TestFinding> {
  let best: { rtt: number; ahead: number } | undefined;
  try {
    for (let i = 0; i < PINGS; i++) {
      const sent = Date.now();
      const { time } = await withTimeout(TIMEOUT, request("ping", {}));
      const rtt = Date.now() - sent;
      if (!best || rtt < best.rtt) best = { rtt, ahead: sent + rtt / 2 - time };
    }
  } catch {
    // The connection was lost. Later steps report it.
  }
  if (!best) return { step: "clock", result: "skipped" };
  const value = Math.round(best.ahead);
  if (Math.abs(value) <= MAX_CLOCK_SKEW) return { step: "clock", result: "good", value };
  return { step: "clock", result: "bad", problem: "wrong", side: "you", value };
}

async function probeTransports(
  server: TestedServer,
  { iceServers: relays, webSocketVoice }: ConnectResult,
  found: (finding: TestFinding) => void,
): Promise<void> {
  const echo = (offer: string) => withTimeout(TIMEOUT, server.request("echo", { offer }));
  const attempt = async (transport: Transport): Promise<ProbeResult> => {
    const outcome = await probeTransport(transport, relays, echo);
    found(toFinding(transport, outcome));
    return outcome;
  };
  // In parallel, because a blocked transport is only detected by timeout.
  const outcomes = await Promise.all([attempt("udp"), attempt("tcp"), ...(relays.length > 0 ? [attempt("turn")] : [])]);
  let open = outcomes.find((outcome) => outcome.state === "open");
  if (relays.length === 0) {
    const missed = outcomes.every((outcome) => outcome.state === "closed");
    found({ step: "turn", result: missed ? "bad" : "skipped", ...(missed && { problem: "missing", side: "server" }) });
  }
  const fallback = !open && webSocketVoice ? await probeWebSocket(server.url, echo) : undefined;
  if (fallback) found(toFinding("fallback", fallback));
  if (fallback?.state === "open") open = fallback;
  found(measured("roundTrip", open?.roundTrip, MAX_ROUND_TRIP, "slow"));
  found(measured("loss", open?.loss, MAX_LOSS, "lossy"));
}

function toFinding(step: Transport | "fallback", outcome: ProbeResult): TestFinding {
  switch (outcome.state) {
    case "open":
      return { step, result: "good", value: outcome.after };
    case "unsupported":
      return { step, result: "bad", problem: "unsupported", side: "you" };
    case "refused":
      return { step, result: "skipped", problem: "busy", side: "server" };
    case "closed": {
      // TURN shares the HTTPS port, which is open. For other transports, the server's firewall is ruled out if other
      // clients have connected.
      const side = step === "turn" || outcome.reached.includes(step) ? "network" : "server";
      return { step, result: "bad", problem: "blocked", side, ports: outcome.ports };
    }
  }
}

function measured(step: TestStep, value: number | undefined, max: number, problem: TestProblem): TestFinding {
  if (value === undefined) return { step, result: "skipped" };
  return value <= max ? { step, result: "good", value } : { step, result: "bad", problem, side: "you", value };
}

function withTimeout<T>(timeout: number, promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`timed out after ${timeout} ms`)), timeout);
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
