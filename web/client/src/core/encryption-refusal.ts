import type { HubbubError } from "./errors.js";

/**
 * Why end-to-end encryption keeps a client out of a room. `key_changed`: a host has changed the link.
 * `encryption_off`: the server's operator has turned encrypted rooms off.
 */
export type EncryptionRefusal = "key_required" | "wrong_key" | "not_encrypted" | "key_changed" | "encryption_off";

/** Returns undefined if the error of a `join` has another cause. */
export function encryptionRefusalOf({ data }: Pick<HubbubError, "data">): EncryptionRefusal | undefined {
  const cause = data["encryption"];
  if (data["keyChanged"] === true) return "key_changed";
  if (cause === "forbidden") return "encryption_off";
  return cause === "key_required" || cause === "wrong_key" || cause === "not_encrypted" ? cause : undefined;
}
