import type { User } from "../core/protocol.js";
import { concat, decode, encode, randomBytes, utf8, type Bytes } from "./crypto/bytes.js";
import { digestName } from "./declaration.js";
import { KEY_PACKAGE_LENGTH, type Keyring, type Member } from "./keyring.js";
import { NONCE_LENGTH, openWithNonce, seal, sealWithNonce, sha256 } from "./crypto/primitives.js";

const PREFIX = "e2ee1:";
/** The first byte of a decrypted message. */
const CHAT = 0;
const WHISPER = 1;
const CAPTION = 2;

/**
 * The nonce of a message is random bytes, a mark that says that a name follows, and a tag of the sender's name. The
 * cipher authenticates the nonce, so the server cannot remove the name, and clients of v0.0.3 see a random one. Mark
 * and tag depend on the content, so the nonces of two different messages collide no more often than random ones.
 */
const RANDOM_LENGTH = 4;
const MARK = { label: 1, length: 3 };
const NAME = { label: 2, length: 5 };

export interface Opened {
  readonly text: string;
  /** Identifies the message, whatever ID the server gives it. */
  readonly nonce: string;
  /** Whether the sender had this name. Undefined if their client does not authenticate names. */
  readonly isFrom: ((name: string) => Promise<boolean>) | undefined;
}

export interface OpenedText extends Opened {
  /** It is a text whisper to us. */
  readonly whisper: boolean;
}

/** Encrypts a chat message for everyone with the room key. */
export function sealChat(keyring: Keyring, from: User, text: string): Promise<string> {
  return wrap(keyring, from, concat([CHAT], utf8(text)));
}

/** Encrypts a message for one member. It does not name the recipient: everyone tries to decrypt it. */
export async function sealWhisper(keyring: Keyring, from: User, to: Member, text: string): Promise<string> {
  const inner = await sealWithNonce(await keyring.pairwiseKey("text whisper", "to", to), utf8(from.id), utf8(text));
  return wrap(keyring, from, concat([WHISPER], await keyring.keyPackage(from.id), inner));
}

/** Decrypts a message from `user`. Undefined if it is forged, of an unknown kind, or a whisper to someone else. */
export async function openText(keyring: Keyring, user: string, sealed: string): Promise<OpenedText | undefined> {
  const opened = await unwrap(keyring, user, sealed);
  if (!opened) return undefined;
  const { content, ...envelope } = opened;
  if (content[0] === CHAT) return { ...envelope, text: textOf(content.subarray(1)), whisper: false };
  const sender = content[0] === WHISPER && (await keyring.verify(user, content.subarray(1, 1 + KEY_PACKAGE_LENGTH)));
  if (!sender) return undefined;
  const inner = await openWithNonce(
    await keyring.pairwiseKey("text whisper", "from", sender),
    utf8(user),
    content.subarray(1 + KEY_PACKAGE_LENGTH),
  );
  return inner && { ...envelope, text: textOf(inner), whisper: true };
}

/** Encrypts a caption of the sender's speech for everyone with the room key. */
export function sealCaption(keyring: Keyring, from: User, text: string): Promise<string> {
  return wrap(keyring, from, concat([CAPTION], utf8(text)));
}

/** Decrypts a caption of `user`. Returns undefined if it is forged or another kind of message. */
export async function openCaption(keyring: Keyring, user: string, sealed: string): Promise<Opened | undefined> {
  const opened = await unwrap(keyring, user, sealed);
  if (opened?.content[0] !== CAPTION) return undefined;
  return { nonce: opened.nonce, isFrom: opened.isFrom, text: textOf(opened.content.subarray(1)) };
}

async function unwrap(
  keyring: Keyring,
  user: string,
  sealed: string,
): Promise<(Omit<Opened, "text"> & { content: Bytes }) | undefined> {
  if (!sealed.startsWith(PREFIX)) return undefined;
  const bytes = decode(sealed.slice(PREFIX.length));
  const content = await openWithNonce(keyring.chatKey, utf8(user), bytes);
  if (!content) return undefined;
  const nonce = bytes.slice(0, NONCE_LENGTH);
  const inputs = await macInputs(nonce.subarray(0, RANDOM_LENGTH), user, content);
  const isMarked = await keyring.hasNameMac(inputs.mark, nonce.subarray(RANDOM_LENGTH, -NAME.length));
  const isFrom = async (name: string) => keyring.hasNameMac(await inputs.name(name), nonce.subarray(-NAME.length));
  return { content, nonce: encode(nonce), isFrom: isMarked ? isFrom : undefined };
}

async function wrap(keyring: Keyring, from: User, content: Bytes): Promise<string> {
  const random = randomBytes(RANDOM_LENGTH);
  const inputs = await macInputs(random, from.id, content);
  const nonce = concat(
    random,
    await keyring.nameMac(inputs.mark, MARK.length),
    await keyring.nameMac(await inputs.name(from.name), NAME.length),
  );
  return PREFIX + encode(concat(nonce, await seal(keyring.chatKey, nonce, utf8(from.id), content)));
}

async function macInputs(
  random: Bytes,
  user: string,
  content: Bytes,
): Promise<{ mark: Bytes; name: (name: string) => Promise<Bytes> }> {
  const sender = concat(random, await sha256(utf8(user)));
  return {
    mark: concat([MARK.label], sender, content),
    name: async (name) => concat([NAME.label], sender, await digestName(name), content),
  };
}

function textOf(bytes: Bytes): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
}
