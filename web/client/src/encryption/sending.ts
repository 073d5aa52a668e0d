/**
 * The state machine that decides what a room or call sends. `decide` returns the status that users see, and the media
 * path reads `sendingOf` that same status, so the two cannot disagree.
 */
import type { CallFlags, PeerSignal } from "./call-signal.js";
import type { EncryptionCause, EncryptionMemory, EncryptionStatus } from "./options.js";

export type Sending = "nothing" | "ciphertext" | "plaintext";

/** What happens if encryption is impossible. `automatic` asks only in a call that has been encrypted. */
export type Policy = "required" | "ask" | "automatic" | "off";

export interface Facts {
  readonly policy: Policy;
  /** Our own ability to encrypt frames. */
  readonly cipher: "loading" | "ready" | "failed" | "unsupported";
  /** The state of the key agreement. */
  readonly keys: EncryptionStatus["state"];
  /** Whether the room's participants are known. */
  readonly joined: boolean;
  /** What the other side of a call showed last. Undefined in a room, and until they have joined. */
  readonly peer: PeerSignal | undefined;
  readonly memory: EncryptionMemory;
}

export interface Decision {
  readonly status: Pick<EncryptionStatus, "state" | "cause" | "fallback">;
  /** What a call shows to its peer: the key exchange, flags, or no key package. */
  readonly signal: "exchange" | CallFlags | "none";
}

export function sendingOf({ state }: Pick<EncryptionStatus, "state">): Sending {
  return state === "on" ? "ciphertext" : state === "off" ? "plaintext" : "nothing";
}

export function decide(facts: Facts): Decision {
  const { policy, cipher, keys, peer } = facts;
  if (policy === "off") return { status: { state: "off", cause: "turned_off" }, signal: "none" };
  if (!isAble(facts) || peer?.cannot) return withoutEncryption(facts);
  if (keys === "failed") return { status: { state: "failed", cause: "keys" }, signal: "exchange" };
  return { status: { state: cipher === "ready" && keys === "on" ? "on" : "pending" }, signal: "exchange" };
}

/** Returns the memory with what these facts add to it. Consent ends when the call is encrypted again or refused. */
export function remember(facts: Facts): EncryptionMemory {
  const { policy, cipher, peer, memory } = facts;
  const isOn = decide(facts).status.state === "on";
  // A browser that cannot encrypt has sent no commitment, so the peer revealed its key to our previous client.
  const inherited = peer?.encrypted === true || (cipher === "unsupported" && peer?.kind === "reveal");
  return {
    offered: memory.offered || (peer !== undefined && peer.kind !== "none"),
    encrypted: memory.encrypted || isOn || inherited,
    consented: memory.consented && !isOn && policy !== "required",
  };
}

function isAble({ cipher }: Facts): boolean {
  return cipher === "loading" || cipher === "ready";
}

function withoutEncryption(facts: Facts): Decision {
  const { policy, joined, memory } = facts;
  const [cannot, requires, automatic] = [!isAble(facts), policy === "required", needsNoConsent(facts)];
  const agrees = !requires && (automatic || memory.consented);
  // Earlier releases fall back without asking when they see no key package, also after a reload.
  const signal =
    cannot && agrees && !memory.encrypted ? "none" : { cannot, requires, agrees, encrypted: memory.encrypted };
  if (!joined) return { status: { state: "pending" }, signal };
  const cause = causeOf(facts);
  const fallback = obstacleOf(facts, automatic);
  return { status: fallback ? { state: "failed", cause, fallback } : { state: "off", cause }, signal };
}

/** Whether the user has had no reason to expect encryption, or the program has left the choice to the SDK. */
function needsNoConsent(facts: Facts): boolean {
  const { policy, cipher, peer, memory } = facts;
  if (memory.encrypted) return false;
  if (cipher === "unsupported") return true;
  if (policy === "automatic") return cipher === "failed" || peer?.agrees === true;
  return peer?.kind === "none" && !memory.offered;
}

/** Returns why the call does not continue unencrypted, or undefined if it does. */
function obstacleOf(facts: Facts, automatic: boolean): EncryptionStatus["fallback"] {
  const { policy, peer, memory } = facts;
  if (policy === "required") return "refused";
  if (peer?.requires) return "peer_refused";
  if (automatic) return undefined;
  // The side that cannot encrypt is asked first.
  if (!memory.consented && !isAble(facts)) return "ask";
  if (!peer?.agrees) return "peer_deciding";
  return memory.consented ? undefined : "ask";
}

function causeOf({ cipher, peer, memory }: Facts): EncryptionCause {
  if (cipher === "unsupported") return "browser";
  if (peer?.kind === "none" && !memory.offered && !memory.encrypted) return "peer_unsupported";
  if (cipher === "failed") return "worker";
  return peer?.agrees ? "peer_withdrew" : "peer_failed";
}
