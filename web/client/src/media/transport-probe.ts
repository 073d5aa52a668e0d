import type { Connection } from "./transport/connection.js";
import { loadSocket } from "./load-socket.js";
import { Peer } from "./peer.js";
import { assess } from "./quality.js";
import type { EchoResult } from "../core/protocol.js";
import { sleep } from "../core/sleep.js";
import { Tone } from "./tone.js";

/** A media transport: direct UDP, direct TCP, or TURN. */
export type Transport = "udp" | "tcp" | "turn";

export type ProbeResult =
  /** Times are in milliseconds; `loss` is from 0 to 1. */
  | {
      readonly state: "open";
      readonly after: number;
      readonly roundTrip: number | undefined;
      readonly loss: number | undefined;
    }
  /** `reached`: the protocols over which other clients have reached the server. */
  | { readonly state: "closed"; readonly ports: readonly number[]; readonly reached: readonly string[] }
  | { readonly state: "refused" }
  | { readonly state: "unsupported" };

/** A working transport connects within a few round trips. */
const CONNECT_TIMEOUT = 8_000;
/** Skips the first packets, which overlap connection setup. */
const WARM_UP = 500;
/** 50 packets a second. */
const MEASURE_DURATION = 3_000;

/** Connects over a single transport and measures an echoed tone. Never rejects. */
export async function probeTransport(
  transport: Transport,
  relays: readonly RTCIceServer[],
  echo: (offer: string) => Promise<EchoResult>,
): Promise<ProbeResult> {
  let peer: Peer;
  try {
    const configuration: RTCConfiguration =
      transport === "turn" ? { iceServers: [...relays], iceTransportPolicy: "relay" } : {};
    peer = new Peer(configuration, 1, undefined, () => undefined);
  } catch {
    return { state: "unsupported" };
  }
  const tone = new Tone();
  try {
    const { offer } = await peer.offer();
    let answered: EchoResult;
    try {
      answered = await echo(offer);
    } catch {
      return { state: "refused" };
    }
    const began = performance.now();
    // The TURN server reaches the SFU over UDP.
    await peer.accept(only(transport === "tcp" ? "tcp" : "udp", answered.answer));
    await peer.settled(CONNECT_TIMEOUT);
    if (peer.state !== "connected") return { state: "closed", ports: answered.ports, reached: answered.reached };
    const after = Math.round(performance.now() - began);
    return { state: "open", after, ...(await measure(peer, tone)) };
  } catch {
    return { state: "unsupported" };
  } finally {
    tone.close();
    peer.close();
  }
}

/** The same for voice over a WebSocket to the signaling URL. Undefined if this browser cannot carry it. */
export async function probeWebSocket(
  url: string,
  echo: (offer: string) => Promise<EchoResult>,
): Promise<ProbeResult | undefined> {
  const socket = await loadSocket().catch(() => undefined);
  if (!socket || !(await socket.isSupported().catch(() => false))) return undefined;
  const ignore = () => undefined;
  const peer = new socket.SocketPeer({ url, slots: 1, cipher: undefined, changed: ignore, unusable: ignore });
  const tone = new Tone();
  try {
    const began = performance.now();
    await peer.negotiate(({ offer }) => echo(offer));
    await peer.settled(CONNECT_TIMEOUT);
    const after = Math.round(performance.now() - began);
    peer.play({ deafened: true, speaker: "" }, ignore); // its worklet also captures the tone
    const measured = peer.everConnected ? await measure(peer, tone) : undefined;
    const isOpen = measured !== undefined && peer.state === "connected";
    return isOpen ? { state: "open", after, ...measured } : { state: "closed", ports: [], reached: [] };
  } catch {
    return { state: "refused" };
  } finally {
    tone.close();
    peer.close();
  }
}

async function measure(
  peer: Connection,
  tone: Tone,
): Promise<{ roundTrip: number | undefined; loss: number | undefined }> {
  await peer.send("microphone", tone.track);
  await sleep(WARM_UP);
  const before = await peer.counters(undefined);
  await sleep(MEASURE_DURATION);
  const after = await peer.counters(before);
  const { roundTrip, loss } = assess(before, after, { connected: true, signalling: undefined, shown: new Set() });
  return { roundTrip, loss };
}

/** Removes the candidates of other protocols from the SDP answer. */
function only(protocol: "udp" | "tcp", answer: string): string {
  const lines = answer.split("\r\n");
  return lines.filter((line) => !line.startsWith("a=candidate:") || protocolOf(line) === protocol).join("\r\n");
}

/** RFC 8839, section 5.1: foundation, component, protocol, priority, address, port. */
function protocolOf(candidate: string): string | undefined {
  return candidate.split(" ")[2]?.toLowerCase();
}
