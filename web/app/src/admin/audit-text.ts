import type { AuditEntry } from "@hubbub/client";
import { changes } from "../room-settings/changes";
import { inLargestUnit } from "../text/duration";
import { inviteCode } from "../text/invite-code";
import { dataWords } from "../i18n/data-words";
import { auditWords, capitalize, nameInLog, type LogContext } from "../i18n/log-names";

/** A piece of a sentence. With `user`, it names the user of that ID. */
export interface Part {
  readonly text: string;
  readonly user?: string;
}

export interface AuditContext extends LogContext {
  /** The name of a user whom an entry only lists; empty if there is none. */
  readonly nameOf: (user: string) => string;
  readonly time: (at: number) => string;
}

type Details = Readonly<Record<string, unknown>>;

const maxListed = 10;
const isFilled = (list: unknown) => (Array.isArray(list) ? list.length > 0 : Boolean(list));
const own = <T>(table: Readonly<Record<string, T>>, key: unknown) =>
  typeof key === "string" && Object.hasOwn(table, key) ? table[key] : undefined;

/** The name of the sentence, where an action covers several things. */
function sentenceName({ action, target, room }: AuditEntry, details: Details): string {
  const { role, state, add, remove } = details;
  const as = (variant: unknown) => (typeof variant === "string" ? `${action}:${variant}` : action);
  switch (action) {
    case "sign_in.failed":
      return as(target && "user");
    case "account.created":
    case "account.deleted":
    case "account.exported":
      return as(target && "other");
    case "account.login_changed":
      return as(!details["login"] && "erased");
    case "account.changed":
      return as(role ?? state ?? (details["resetProfile"] && "reset"));
    case "user.timeout":
      return as(!details["duration"] && "removed");
    case "link.created":
      return as(details["kind"]);
    case "link.listen_link_on":
      if (typeof details["paused"] === "boolean") return as(details["paused"] ? "paused" : "resumed");
      return as(typeof details["showSpeakers"] === "boolean" && (details["showSpeakers"] ? "named" : "unnamed"));
    case "server.group_changed":
      return as(isFilled(add) ? "add" : isFilled(remove) && "remove");
    case "bot.changed":
      return as(details["token"]);
    case "room.changed":
      return as("allowed" in details && (details["allowed"] ? "open_invites" : "close_invites"));
    case "room.role_changed":
      if ("group" in details) return as(role ? "group" : "group_none");
      return role === "banned" ? "room.moderated:ban" : as(!role && "none");
    case "room.moderated":
      return details["action"] === "role" ? "room.role_changed" : as(details["action"]);
    case "room.moved_users":
      return as(!isFilled(details["users"]) && "everyone");
    case "room.listener_removed":
      return as(details["ban"] === true && "ban");
    case "message.purged":
      return as(room && "room");
    case "report.resolved":
      return as(details["outcome"]);
    default:
      return action;
  }
}

/** Names a period, rounded so that it takes at most three digits. */
function period(milliseconds: number, locale: string): string {
  const seconds = Math.max(1, Math.round(milliseconds / 1000));
  const unit = [1, 60, 3600].find((size) => seconds / size < 120) ?? 86_400;
  return inLargestUnit(Math.round(seconds / unit) * unit, locale);
}

function usersIn(list: unknown, context: AuditContext): Part[] {
  const { words } = auditWords(context.locale);
  // The server replaces an oversized list.
  if (!Array.isArray(list)) return [{ text: words.several }];
  const ids = list.map(String);
  const parts: Part[] = ids
    .slice(0, maxListed)
    .map((id) => ({ text: nameInLog({ id, name: context.nameOf(id) }, context), user: id }));
  if (ids.length > maxListed) parts.push({ text: words.others.replace("{count}", String(ids.length - maxListed)) });
  return new Intl.ListFormat(context.locale)
    .formatToParts(parts.map((_, index) => String(index)))
    .map(({ type, value }) => (type === "element" ? parts[Number(value)]! : { text: value }));
}

/** What a placeholder stands for. */
function fill(name: string, entry: AuditEntry, details: Details, context: AuditContext): Part[] {
  const { words } = auditWords(context.locale);
  const { room: t } = context.t.house;
  const value = name === "room" ? entry.room : details[name];
  const plain = (text: string) => [{ text }];
  switch (name) {
    case "actor":
    case "target": {
      const user = entry[name];
      if (user) return [{ text: nameInLog(user, context, name === "actor"), user: user.id }];
      return plain(name === "target" ? words.someone : capitalize(own(words, details["via"]) ?? words.server));
    }
    case "users":
    case "add":
    case "remove":
      return usersIn(value, context);
    case "room":
    case "from":
    case "rooms": {
      const rooms = [value].flat().filter((room) => typeof room === "string" && room !== "");
      return plain(new Intl.ListFormat(context.locale).format(rooms.map(String).map(context.title)) || words.room);
    }
    case "invite":
      return plain(inviteCode(String(value)));
    case "role":
      return plain(own(t.asRole, value) ?? t.asRole.listener);
    case "duration":
    case "ttl":
      return plain(period(Number(value), context.locale));
    case "since":
      // A purge reaches back a week at most.
      return plain(context.time(Math.min(entry.time, Math.max(Number(value), entry.time - 7 * 86_400_000))));
    default: {
      const text = typeof value === "string" || typeof value === "number" ? String(value) : "…";
      if (entry.action.startsWith("server.emoji_")) return plain(`:${text}:`);
      return plain(typeof value === "number" || name === "number" ? text : t.quoted(text));
    }
  }
}

/** Chinese templates set a name off with spaces, which belong only next to other scripts. */
function closeUp(parts: Part[]): Part[] {
  return parts.map((part, index) => {
    if (part.user !== undefined) return part;
    let { text } = part;
    if (/\p{sc=Han}$/u.test(parts[index - 1]?.text ?? "")) text = text.replace(/^ (?=\p{sc=Han})/u, "");
    if (/^\p{sc=Han}/u.test(parts[index + 1]?.text ?? "")) text = text.replace(/(?<=\p{sc=Han}) $/u, "");
    return { ...part, text };
  });
}

/** The settings that an entry records, one line each. */
function settingsIn({ action }: AuditEntry, details: Details, { t, locale }: AuditContext): string[] {
  if (action === "room.created" || action === "room.changed") {
    const known = Object.entries(details).filter(([name, value]) => value !== null && own(t.house.room.changed, name));
    return changes({ changes: Object.fromEntries(known) }, t.house.room);
  }
  if (action !== "server.changed") return [];
  const { rules, newcomers } = t.moderation;
  const { retention } = dataWords(locale);
  const { retentionDays: days, limitNewcomers: limited } = details;
  return [
    [t.house.registration, own(t.house.register, details["registration"])?.label],
    [rules.roomCreation, own(rules.creators, details["roomCreation"])],
    [rules.transcription, own(rules.transcribers, details["transcription"])],
    [newcomers.limitLogged, typeof limited === "boolean" && (limited ? newcomers.on : newcomers.off)],
    [retention.logged, typeof days === "number" && (days > 0 ? retention.period(days) : retention.never)],
  ].flatMap(([question, choice]) => (choice ? `${question} ${choice}` : []));
}

/** An entry as a sentence, and notes on what that leaves out. */
export function describeEntry(entry: AuditEntry, context: AuditContext): { sentence: Part[]; notes: Part[][] } {
  const { sentences, notes } = auditWords(context.locale);
  const details: Details = entry.details ?? {};
  const name = sentenceName(entry, details);
  const sentence = own(sentences, name) ?? own(sentences, entry.action) ?? sentences.unknown;
  // Only the template is searched for placeholders, so that no name or reason can pose as one.
  const render = (template: string) =>
    closeUp(
      template
        .split(/\{(\w+)\}/u)
        .flatMap((text, index) => (index % 2 === 1 ? fill(text, entry, details, context) : text ? [{ text }] : [])),
    );

  const given = Object.entries({ ...details, room: entry.room })
    .filter(([key, value]) => isFilled(value) && !sentence.includes(`{${key}}`))
    .filter(([key]) => key !== "rooms" || entry.action === "link.created")
    .filter(
      ([key, value]) =>
        key !== "state" || value === "waiting" || (entry.action === "account.changed" && details["role"]),
    )
    .flatMap(([key, value]) => own(notes, key === "state" || key === "method" ? value : key) ?? []);
  return {
    sentence: render(sentence),
    notes: [...given.map(render), ...settingsIn(entry, details, context).map((text) => [{ text: capitalize(text) }])],
  };
}
