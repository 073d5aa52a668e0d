import type { EncryptionStatus } from "@hubbub/client";
import type { encryption } from "../i18n/en/encryption";

/** Says why a room or call is not end-to-end encrypted, and what follows. `peer` names the other side of a call. */
export function describeEncryptionProblem(
  t: typeof encryption,
  { state, cause = "keys", fallback }: EncryptionStatus,
  peer = t.otherPerson,
): string {
  const why = t.cause[cause](peer);
  if (state === "off") return t.sentences(why, t.callOff);
  const next = fallback ? t.fallback[fallback](peer) : cause === "worker" ? t.retrying : t.rejoin;
  return t.sentences(why, t.silent, next);
}
