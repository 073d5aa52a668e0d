/** What the `keyPackage` of a call's participant says. See docs/protocol/encryption.md, "Calls". */
import { decode, encode } from "./crypto/bytes.js";
import { KEY_PACKAGE_LENGTH } from "./keyring.js";

/** Bytes of a commitment. */
export const HASH_LENGTH = 32;

/** Shown in place of the key exchange. The server can forge them, so they never replace the user's consent. */
export interface CallFlags {
  /** This side cannot encrypt at present. */
  readonly cannot: boolean;
  /** It refuses an unencrypted call. */
  readonly requires: boolean;
  /** It agrees to an unencrypted call. */
  readonly agrees: boolean;
  /** The call has been encrypted. */
  readonly encrypted: boolean;
  /** In a group call: this side sends unencrypted. */
  readonly plain?: true;
}

export interface PeerSignal extends CallFlags {
  /** A `member` takes part in a group call's keys. A malformed value counts as a `reveal`, which is rejected. */
  readonly kind: "none" | "flags" | "commitment" | "reveal" | "member";
}

const BITS: Record<keyof CallFlags, number> = { cannot: 1, requires: 2, agrees: 4, encrypted: 8, plain: 16 };

export function encodeFlags(flags: CallFlags): string {
  const names = Object.keys(BITS) as (keyof CallFlags)[];
  return encode(Uint8Array.of(names.reduce((byte, name) => (flags[name] ? byte | BITS[name] : byte), 0)));
}

export function readSignal(keyPackage: string | undefined): PeerSignal {
  if (!keyPackage) return { kind: "none", ...flagsOf(BITS.cannot | BITS.agrees) };
  const bytes = decode(keyPackage);
  if (bytes.length === 1) return { kind: "flags", ...flagsOf(bytes[0]!) };
  if (bytes.length === KEY_PACKAGE_LENGTH + 1) return { kind: "member", ...flagsOf(bytes.at(-1)!) };
  return { kind: bytes.length === HASH_LENGTH ? "commitment" : "reveal", ...flagsOf(0) };
}

function flagsOf(byte: number): CallFlags {
  const has = (name: keyof CallFlags) => (byte & BITS[name]) !== 0;
  const flags = {
    cannot: has("cannot"),
    requires: has("requires"),
    agrees: has("agrees"),
    encrypted: has("encrypted"),
  };
  return has("plain") ? { ...flags, plain: true } : flags;
}
