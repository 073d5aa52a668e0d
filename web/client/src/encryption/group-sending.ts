/**
 * The counterpart of sending.ts for a group call. While somebody cannot encrypt, the others go on talking encrypted
 * without that person, until all of them have agreed to do without.
 */
import type { CallFlags, PeerSignal } from "./call-signal.js";
import type { EncryptionCause, EncryptionMemory, EncryptionStatus } from "./options.js";
import type { Decision, Facts } from "./sending.js";

export interface GroupFacts extends Omit<Facts, "peer"> {
  /** What the other participants show. */
  readonly others: readonly PeerSignal[];
  /** We have been sending unencrypted. */
  readonly isPlain: boolean;
}

/** Our key package: none, flags alone, or flags after that of a member. */
export type GroupSignal = "none" | { readonly member: boolean; readonly flags: CallFlags };

export interface GroupDecision extends Pick<Decision, "status"> {
  readonly signal: GroupSignal;
}

const NO_FLAGS: CallFlags = { cannot: false, requires: false, agrees: false, encrypted: false };

export function decideForGroup(facts: GroupFacts): GroupDecision {
  if (facts.policy === "off") return { status: { state: "off", cause: "turned_off" }, signal: "none" };
  if (!isAble(facts)) return asOutsider(facts);
  if (facts.others.some(({ cannot }) => cannot)) return besideOutsider(facts);
  return { status: encrypted(facts), signal: { member: true, flags: NO_FLAGS } };
}

/** Returns the memory with what these facts add to it. Consent lasts while somebody cannot encrypt. */
export function rememberForGroup(facts: GroupFacts): EncryptionMemory {
  const { policy, others, memory } = facts;
  const isOn = decideForGroup(facts).status.state === "on";
  const isNeedless = isOn && !others.some(({ cannot }) => cannot);
  return {
    offered: true,
    encrypted: memory.encrypted || isOn,
    consented: memory.consented && !isNeedless && policy !== "required",
  };
}

function isAble({ cipher }: GroupFacts): boolean {
  return cipher === "loading" || cipher === "ready";
}

function encrypted({ cipher, keys }: GroupFacts): Decision["status"] {
  if (keys === "failed") return { state: "failed", cause: "keys" };
  return { state: cipher === "ready" && keys === "on" ? "on" : "pending" };
}

function unencrypted(cause: EncryptionCause, flags: CallFlags): GroupDecision {
  return { status: { state: "off", cause }, signal: { member: false, flags: { ...flags, plain: true } } };
}

/** A user who has had no reason to expect encryption is not asked. */
function flagsOf(facts: GroupFacts): CallFlags {
  const { policy, cipher, memory } = facts;
  const requires = policy === "required";
  const automatic = !memory.encrypted && (cipher !== "failed" || policy === "automatic");
  return { ...NO_FLAGS, cannot: !isAble(facts), requires, agrees: !requires && (automatic || memory.consented) };
}

function obstacleOf({ others }: GroupFacts, own: CallFlags): NonNullable<EncryptionStatus["fallback"]> {
  if (own.requires) return "refused";
  if (!own.agrees) return "ask";
  return others.some(({ requires }) => requires) ? "peer_refused" : "peer_deciding";
}

/** We cannot encrypt, and wait until nobody sends what we could not decrypt. */
function asOutsider(facts: GroupFacts): GroupDecision {
  const flags = flagsOf(facts);
  const signal = { member: false, flags };
  if (!facts.joined) return { status: { state: "pending" }, signal };
  const cause: EncryptionCause = facts.cipher === "unsupported" ? "browser" : "worker";
  const othersAreReady = facts.isPlain || facts.others.every(({ kind }) => kind !== "member");
  if (flags.agrees && othersAreReady) return unencrypted(cause, flags);
  return { status: { state: "failed", cause, fallback: obstacleOf(facts, flags) }, signal };
}

/** Another participant cannot encrypt. */
function besideOutsider(facts: GroupFacts): GroupDecision {
  const { others, isPlain } = facts;
  const flags = flagsOf(facts);
  const cause = "peer_unsupported";
  const hasFallenBack = isPlain || others.some(({ plain }) => plain);
  if (flags.agrees && (hasFallenBack || others.every(({ agrees }) => agrees))) return unencrypted(cause, flags);
  const fallback = obstacleOf(facts, flags);
  if (hasFallenBack) return { status: { state: "failed", cause, fallback }, signal: { member: false, flags } };
  return { status: { cause, fallback, ...encrypted(facts) }, signal: { member: true, flags } };
}
