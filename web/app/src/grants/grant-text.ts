import type { AccessGrant, RoomReader } from "@hubbub/client";
import { accessWords } from "../i18n/access-words";
import type { Language } from "../i18n/language.svelte";
import { inviteCode } from "../text/invite-code";

/** What a grant is, such as "Stream key “Radio”". */
export function titleOfGrant({ id, kind, name }: AccessGrant, language: Language): string {
  const t = accessWords(language.locale);
  if (kind === "sign_up_link") return `${t.kinds[kind]} ${inviteCode(id)}`;
  return name === undefined ? t.kinds[kind] : t.named(t.kinds[kind], name);
}

/** Who has created a grant and when, how it was used, and when it expires. */
export function describeGrant(grant: AccessGrant, language: Language, creator?: string): string {
  const [t, { house }, { when }, now] = [accessWords(language.locale), language.t, language, Date.now()];
  return [
    creator && t.by(creator),
    grant.createdAt && house.madeAt(when.ago(grant.createdAt, now)),
    t.uses(grant.uses),
    grant.lastUse && t.lastUse(when.ago(grant.lastUse, now)),
    grant.expires && house.ends(when.until(grant.expires, now)),
  ]
    .filter(Boolean)
    .join(" · ");
}

/** Why a user can read a room. `grant` is the one that they came by. */
export function describeReader(
  { reason, role, rank, group, by, user, inactive, suspended }: RoomReader,
  language: Language,
  grant?: AccessGrant,
  nameOf: (user: string | undefined) => string | undefined = () => undefined,
): string {
  const [t, { room }] = [accessWords(language.locale), language.t.house];
  const [giver, inviter] = [by === user.id ? undefined : nameOf(by), nameOf(grant?.by)];
  return [
    reason === "role" || reason === "group"
      ? role && room.roles[role]
      : reason !== "rank" && !inviter && t.reasons[reason],
    reason === "present" && role === "host" && room.roles.host,
    inactive && t.inactive,
    suspended && t.heldOut,
    group && t.group(group),
    rank && t.ranks[rank],
    grant && inviter ? t.came(titleOfGrant(grant, language), inviter) : giver && room.by(giver),
  ]
    .filter(Boolean)
    .join(" · ");
}
