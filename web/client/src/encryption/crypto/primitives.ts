/** The WebCrypto operations of the key schedule, with the parameters of docs/protocol/encryption.md. */
import { concat, randomBytes, utf8, type Bytes } from "./bytes.js";

export const KEY_LENGTH = 16;
export const NONCE_LENGTH = 12;
export const TAG_LENGTH = 16;
/** An uncompressed P-256 point. */
export const PUBLIC_KEY_LENGTH = 65;

const P256 = { name: "ECDH", namedCurve: "P-256" };

export interface KeyPair {
  readonly publicKey: Bytes;
  readonly privateKey: CryptoKey;
}

export async function generateKeyPair(): Promise<KeyPair> {
  const { publicKey, privateKey } = await crypto.subtle.generateKey(P256, false, ["deriveBits"]);
  return { publicKey: new Uint8Array(await crypto.subtle.exportKey("raw", publicKey)), privateKey };
}

/** Returns the ECDH shared secret. Rejects if the public key is not on the curve. */
export async function agree({ privateKey }: KeyPair, publicKey: Bytes): Promise<Bytes> {
  const other = await crypto.subtle.importKey("raw", publicKey, P256, false, []);
  return new Uint8Array(await crypto.subtle.deriveBits({ name: "ECDH", public: other }, privateKey, 256));
}

export async function sha256(data: Bytes): Promise<Bytes> {
  return new Uint8Array(await crypto.subtle.digest("SHA-256", data));
}

/** HKDF-SHA256 (RFC 5869). */
export async function hkdf(secret: Bytes, salt: Bytes, info: Bytes, length: number): Promise<Bytes> {
  const key = await crypto.subtle.importKey("raw", secret, "HKDF", false, ["deriveBits"]);
  return new Uint8Array(await crypto.subtle.deriveBits({ name: "HKDF", hash: "SHA-256", salt, info }, key, 8 * length));
}

/** HKDF with Hubbub's domain separation. */
export function kdf(
  secret: Bytes,
  salt: Bytes,
  label: string,
  length: number,
  context: Bytes = new Uint8Array(),
): Promise<Bytes> {
  return hkdf(secret, salt, concat(utf8(`hubbub e2ee 1 ${label}`), context), length);
}

export function importAesKey(key: Bytes): Promise<CryptoKey> {
  return crypto.subtle.importKey("raw", key, "AES-GCM", false, ["encrypt", "decrypt"]);
}

export function importHmacKey(key: Bytes): Promise<CryptoKey> {
  return crypto.subtle.importKey("raw", key, { name: "HMAC", hash: "SHA-256" }, false, ["sign", "verify"]);
}

/** AES-GCM. A nonce must never be used twice with one key. */
export async function seal(key: CryptoKey, iv: Bytes, additionalData: Bytes, plaintext: Bytes): Promise<Bytes> {
  return new Uint8Array(await crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData }, key, plaintext));
}

/** Returns undefined unless the ciphertext is authentic. */
export async function open(
  key: CryptoKey,
  iv: Bytes,
  additionalData: Bytes,
  ciphertext: Bytes,
): Promise<Bytes | undefined> {
  try {
    return new Uint8Array(await crypto.subtle.decrypt({ name: "AES-GCM", iv, additionalData }, key, ciphertext));
  } catch {
    return undefined;
  }
}

/** Returns a random nonce followed by the ciphertext. */
export async function sealWithNonce(key: CryptoKey, additionalData: Bytes, plaintext: Bytes): Promise<Bytes> {
  const nonce = randomBytes(NONCE_LENGTH);
  return concat(nonce, await seal(key, nonce, additionalData, plaintext));
}

export function openWithNonce(key: CryptoKey, additionalData: Bytes, sealed: Bytes): Promise<Bytes | undefined> {
  return open(key, sealed.subarray(0, NONCE_LENGTH), additionalData, sealed.subarray(NONCE_LENGTH));
}
