import { claimsOf } from "../core/token-claims.js";

/**
 * What lets its reader act as somebody else:
 * - `pairing`: a pairing link of `hubbub-ptt`, or its token, which can unmute its user
 * - `sign_in`: a device's or bot's token, or one user's access token
 *
 * Invitations and sign-up links are meant to be passed on. For the keys of encrypted rooms, see `hasRoomKey`.
 */
export type SecretKind = "pairing" | "sign_in";

/** The prefixes are those of service/voice/remotecontrol/token.go and api/identity/device.go. */
const SECRETS: readonly { kind: SecretKind; isIn: (text: string) => boolean }[] = [
  { kind: "pairing", isIn: (text) => /hbr_[\w.-]{20}/u.test(text) },
  { kind: "sign_in", isIn: (text) => /hbd_[\w.-]{20}/u.test(text) },
  {
    kind: "sign_in",
    isIn: (text) => [...text.matchAll(/\beyJ[\w.-]+/gu)].some(([token]) => claimsOf(token)?.sub),
  },
];

/** Returns the kind of the first of Hubbub's secrets in a text. */
export function secretIn(text: string): SecretKind | undefined {
  // Markdown escapes underscores, and a link inside another link is percent-encoded.
  const plain = text.replaceAll(/\\_|%5F/giu, "_").replaceAll(/%3D/giu, "=");
  return SECRETS.find(({ isIn }) => isIn(plain))?.kind;
}
