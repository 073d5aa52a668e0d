import type { Participant } from "../core/protocol.js";
import { bigEndian, concat, decode, utf8, type Bytes } from "./crypto/bytes.js";
import { sha256 } from "./crypto/primitives.js";
import { DECLARATION_ATTRIBUTE, hashName, openDeclaration, type Declaration } from "./declaration.js";
import type { Keyring, Member } from "./keyring.js";

/** Shown in place of a name that failed, if the member's own is not known. */
export const UNKNOWN_NAME = "?";
/** Milliseconds for a newcomer's declaration, which follows the `join`. Large rooms delay updates by three seconds. */
export const DECLARATION_WAIT = 4_000;
/** Members who have left are remembered up to this total, so that listing one again does not reset the checks. */
const MAX_KNOWN = 1_024;
const MAX_NAMES = 8;

/**
 * - `verified`: the member has declared the name that the server announces
 * - `checking`: the member has just arrived, without a declaration so far
 * - `older`: there is no declaration, because of an older client or because the server removes it
 * - `failed`: the member has declared another name, or the server lists their user twice
 */
export type NameCheck = "verified" | "checking" | "older" | "failed";

/** A member's byte in the member list of the verification code. */
const CODES = { older: 0, verified: 1, failed: 2 } as const;

interface Known {
  readonly firstSeenAt: number;
  /** The last attribute that was examined, and whether it held `declaration`. */
  attribute?: { text: string; isNewest: boolean };
  /** The newest one so far. */
  declaration?: Declaration;
  /** The last name that was announced. */
  announced?: { name: string; hash: string };
  /** The names that matched a declaration, the latest last. */
  verifiedNames: readonly string[];
}

interface Finding {
  readonly participant: Participant;
  readonly member: Member;
  readonly known: Known;
  readonly check: NameCheck;
}

/** The names of one state of the roster. */
export interface Examined {
  /** When a member stops being `checking`. */
  readonly deadline: number;
  /** The IDs of the participants with this result. */
  having(check: NameCheck): string[];
  /** Whether the participant's attributes hold their newest declaration, and it has this name. */
  declares(participant: string, name: string | undefined): Promise<boolean>;
  /** The hash of the member list. Undefined unless these are exactly the members, and all have been checked. */
  hash(memberIds: readonly string[]): Promise<Bytes | undefined>;
  /** Makes it the state that `MemberNames` reports. */
  apply(): void;
}

/** Compares the names that the server announces with those that the members declare, and decides which are shown. */
export class MemberNames {
  /** Called when `shown` may have changed. */
  onchange: () => void = () => {};
  /** By participant ID, before `arriving` replaced their names. */
  readonly #announced = new Map<string, Participant>();
  /** By `memberKey`, least recently listed first. */
  readonly #known = new Map<string, Known>();
  #findings: readonly Finding[] = [];
  #repeatedUsers: ReadonlySet<string> = new Set();

  /** Returns a participant from the server as applications see it. */
  arriving(participant: Participant): Participant {
    this.#announced.set(participant.id, participant);
    const attributes = { ...participant.attributes };
    delete attributes[DECLARATION_ATTRIBUTE];
    return { ...participant, name: this.shown(participant), attributes };
  }

  /** Undoes `arriving`. */
  announced(participant: Participant): Participant {
    return this.#announced.get(participant.id) ?? participant;
  }

  /** Forgets the participants who are not in this roster. */
  retain(participants: readonly Participant[]): void {
    const ids = new Set(participants.map(({ id }) => id));
    for (const id of this.#announced.keys()) if (!ids.has(id)) this.#announced.delete(id);
  }

  /** The name to show. Once a member has declared a name, another is shown only after it has been verified. */
  shown(participant: Participant): string {
    const announced = this.announced(participant);
    const known = this.#known.get(memberKey(announced));
    if (known?.declaration) return known.verifiedNames.at(-1) ?? UNKNOWN_NAME;
    return this.#repeatedUsers.has(announced.user) ? UNKNOWN_NAME : announced.name;
  }

  /** The name to show for a user who is a member. */
  ofUser(user: string): string {
    const found = this.#findings.find(({ member }) => member.user === user);
    return found && !this.#repeatedUsers.has(user) ? this.shown(found.participant) : UNKNOWN_NAME;
  }

  /** Whether this participant is listed, and is not this user. */
  isAnotherUser(participant: string, user: string): boolean {
    return (this.#announced.get(participant)?.user ?? user) !== user;
  }

  check(member: Member): NameCheck {
    return this.#findingOf(member)?.check ?? "failed";
  }

  /** Whether the member has this name, or has had it with their present key pair. */
  goesBy(member: Member, name: string): boolean {
    const found = this.#findingOf(member);
    return found?.participant.name === name || found?.known.verifiedNames.includes(name) === true;
  }

  capabilities(member: Member): number {
    return this.#findingOf(member)?.known.declaration?.capabilities ?? 0;
  }

  /** `members` is by participant ID. Calls must not overlap. */
  async examine(
    keyring: Keyring,
    participants: readonly Participant[],
    members: ReadonlyMap<string, Member>,
  ): Promise<Examined> {
    const [users, repeated] = [new Set<string>(), new Set<string>()];
    for (const { user } of participants) (users.has(user) ? repeated : users).add(user);
    const now = performance.now();
    const findings = await Promise.all(
      participants.flatMap((participant) => {
        const member = members.get(participant.id);
        return member ? [this.#examine(keyring, participant, member, repeated.has(member.user), now)] : [];
      }),
    );
    const having = (wanted: NameCheck) => findings.filter(({ check }) => check === wanted);
    return {
      deadline: Math.min(...having("checking").map(({ known }) => known.firstSeenAt + DECLARATION_WAIT)),
      having: (check) => having(check).map(({ participant }) => participant.id),
      declares: async (id, name = "") => {
        const known = findings.find(({ participant }) => participant.id === id)?.known;
        return known?.attribute?.isNewest === true && known.declaration?.nameHash === (await hashName(name));
      },
      hash: (memberIds) => hashMemberList(memberIds, findings),
      apply: () => {
        this.#findings = findings;
        this.#repeatedUsers = repeated;
      },
    };
  }

  async #examine(
    keyring: Keyring,
    participant: Participant,
    member: Member,
    isRepeated: boolean,
    now: number,
  ): Promise<Finding> {
    const known = this.#recall(memberKey(participant), now);
    const { name, attributes } = participant;
    const text = attributes[DECLARATION_ATTRIBUTE] ?? "";
    const opened = text === known.attribute?.text ? undefined : await openDeclaration(keyring, member, text);
    if (name !== known.announced?.name) known.announced = { name, hash: await hashName(name) };
    if (text !== known.attribute?.text) {
      const isNewest = opened !== undefined && opened.sequence >= (known.declaration?.sequence ?? 0);
      if (isNewest) known.declaration = opened;
      known.attribute = { text, isNewest };
    }
    const matches = known.declaration?.nameHash === known.announced.hash;
    if (matches)
      known.verifiedNames = [...known.verifiedNames.filter((other) => other !== name), name].slice(-MAX_NAMES);
    const undeclared = now < known.firstSeenAt + DECLARATION_WAIT ? "checking" : "older";
    const check = isRepeated ? "failed" : matches ? "verified" : known.declaration ? "failed" : undeclared;
    return { participant, member, known, check };
  }

  #recall(key: string, now: number): Known {
    const known = this.#known.get(key) ?? { firstSeenAt: now, verifiedNames: [] };
    this.#known.delete(key);
    this.#known.set(key, known);
    if (this.#known.size > MAX_KNOWN) this.#known.delete(this.#known.keys().next().value!);
    return known;
  }

  #findingOf({ id, user }: Member): Finding | undefined {
    return this.#findings.find(({ member }) => member.id === id && member.user === user);
  }
}

/** The last character of a key package has unused bits, with which the server could make a member look new. */
function memberKey({ keyPackage = "", user }: Participant): string {
  return `${keyPackage.slice(0, -1)} ${user}`;
}

async function hashMemberList(memberIds: readonly string[], findings: readonly Finding[]): Promise<Bytes | undefined> {
  if (memberIds.length !== findings.length) return undefined;
  const byId = new Map(findings.map((finding) => [finding.member.id, finding]));
  const entries: Bytes[] = [];
  for (const id of memberIds) {
    const found = byId.get(id);
    if (!found || found.check === "checking") return undefined;
    const [user, name] = [utf8(found.member.user), decode(found.known.announced!.hash)];
    const state = [CODES[found.check], found.known.declaration?.capabilities ?? 0];
    entries.push(concat(decode(id), state, name, bigEndian(user.length, 4), user));
  }
  return sha256(concat(...entries));
}
