import { concat, decode, encode, utf8, type Bytes } from "./crypto/bytes.js";
import { KEY_PACKAGE_LENGTH, type Keyring, type Member } from "./keyring.js";
import { openWithNonce, sealWithNonce } from "./crypto/primitives.js";

const PREFIX = "e2ee1:";
/** The first byte of a decrypted message. */
const CHAT = 0;
const WHISPER = 1;
const CAPTION = 2;

export interface OpenedText {
  readonly text: string;
  /** It is a text whisper to us. */
  readonly whisper: boolean;
}

/** Encrypts a chat message from `user` for everyone with the room key. */
export function sealChat(keyring: Keyring, user: string, text: string): Promise<string> {
  return wrap(keyring, user, concat([CHAT], utf8(text)));
}

/** Encrypts a message from `user` for one member. It does not name the recipient: everyone tries to decrypt it. */
export async function sealWhisper(keyring: Keyring, user: string, to: Member, text: string): Promise<string> {
  const inner = await sealWithNonce(await keyring.pairwiseKey("text whisper", "to", to), utf8(user), utf8(text));
  return wrap(keyring, user, concat([WHISPER], await keyring.keyPackage(user), inner));
}

/** Decrypts a message from `user`. Returns undefined if it is forged, of an unknown kind, or a whisper to someone else. */
export async function openText(keyring: Keyring, user: string, sealed: string): Promise<OpenedText | undefined> {
  const opened = await unwrap(keyring, user, sealed);
  if (opened?.[0] === CHAT) return { text: textOf(opened.subarray(1)), whisper: false };
  const sender =
    opened?.[0] === WHISPER ? await keyring.verify(user, opened.subarray(1, 1 + KEY_PACKAGE_LENGTH)) : undefined;
  if (!opened || !sender) return undefined;
  const inner = await openWithNonce(
    await keyring.pairwiseKey("text whisper", "from", sender),
    utf8(user),
    opened.subarray(1 + KEY_PACKAGE_LENGTH),
  );
  return inner && { text: textOf(inner), whisper: true };
}

/** Encrypts a caption of `user`'s speech for everyone with the room key. */
export function sealCaption(keyring: Keyring, user: string, text: string): Promise<string> {
  return wrap(keyring, user, concat([CAPTION], utf8(text)));
}

/** Decrypts a caption of `user`. Returns undefined if it is forged or another kind of message. */
export async function openCaption(keyring: Keyring, user: string, sealed: string): Promise<string | undefined> {
  const opened = await unwrap(keyring, user, sealed);
  return opened?.[0] === CAPTION ? textOf(opened.subarray(1)) : undefined;
}

async function unwrap(keyring: Keyring, user: string, sealed: string): Promise<Bytes | undefined> {
  return sealed.startsWith(PREFIX)
    ? openWithNonce(keyring.chatKey, utf8(user), decode(sealed.slice(PREFIX.length)))
    : undefined;
}

async function wrap(keyring: Keyring, user: string, plaintext: Bytes): Promise<string> {
  return PREFIX + encode(await sealWithNonce(keyring.chatKey, utf8(user), plaintext));
}

function textOf(bytes: Bytes): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
}
