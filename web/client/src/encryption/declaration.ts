/** What a member states about itself, authenticated with the room key (docs/protocol/encryption.md#names). */
import { bigEndian, concat, decode, encode, fromBigEndian, utf8, type Bytes } from "./crypto/bytes.js";
import { sha256 } from "./crypto/primitives.js";
import type { Keyring, Member } from "./keyring.js";

/** The participant attribute that carries the declaration. Servers of every release relay attributes. */
export const DECLARATION_ATTRIBUTE = "e2ee";

/** The bits of a declaration's first byte. */
export const Capability = {
  /** Follows a change of the room key. */
  keyChange: 1,
} as const;

export const OWN_CAPABILITIES = Capability.keyChange;

const LABEL = 0;
const SEQUENCE_LENGTH = 4;
const NAME_LENGTH = 16;
const BODY_LENGTH = 1 + SEQUENCE_LENGTH + NAME_LENGTH;
const MAC_LENGTH = 16;

export interface Declaration {
  readonly capabilities: number;
  /** Of two declarations of one key pair, the higher counts. */
  readonly sequence: number;
  /** From `hashName`. */
  readonly nameHash: string;
}

/** As the server does with some names (`wire.NormalizeName`). Names are authenticated in this form. */
export function normalizeName(name: string): string {
  return name
    .replace(/^\p{White_Space}+|\p{White_Space}+$/gu, "")
    .replace(/\p{Zs}+/gu, " ")
    .normalize("NFC");
}

export function digestName(name: string): Promise<Bytes> {
  return sha256(utf8(normalizeName(name)));
}

export async function hashName(name: string): Promise<string> {
  return encode((await digestName(name)).subarray(0, NAME_LENGTH));
}

export async function sealDeclaration(keyring: Keyring, user: string, declared: Declaration): Promise<string> {
  const { capabilities, sequence, nameHash } = declared;
  const body = concat([capabilities], bigEndian(sequence, SEQUENCE_LENGTH), decode(nameHash));
  return encode(concat(body, await keyring.nameMac(await macInput({ id: keyring.id, user }, body), MAC_LENGTH)));
}

/** Returns undefined unless it was made for this member with the room key. Later versions may extend the body. */
export async function openDeclaration(
  keyring: Keyring,
  member: Member,
  sealed: string,
): Promise<Declaration | undefined> {
  const bytes = decode(sealed);
  if (bytes.length < BODY_LENGTH + MAC_LENGTH) return undefined;
  const body = bytes.subarray(0, -MAC_LENGTH);
  if (!(await keyring.hasNameMac(await macInput(member, body), bytes.subarray(-MAC_LENGTH)))) return undefined;
  return {
    capabilities: body[0]!,
    sequence: fromBigEndian(body.subarray(1, 1 + SEQUENCE_LENGTH)),
    nameHash: encode(body.subarray(1 + SEQUENCE_LENGTH, BODY_LENGTH)),
  };
}

async function macInput({ id, user }: Pick<Member, "id" | "user">, body: Bytes): Promise<Bytes> {
  return concat([LABEL], decode(id), await sha256(utf8(user)), body);
}
