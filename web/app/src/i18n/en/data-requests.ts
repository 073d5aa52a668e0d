import { plural } from "./plural";

const count = (n: number, one: string, many: string) => `${n.toLocaleString("en")} ${n === 1 ? one : many}`;

/** Data requests, retention and the audit log's export. They load with their views, and are not part of `Dictionary`. */
export const dataRequests = {
  password: "Your password",
  gone: "This account no longer exists.",
  export: {
    action: "Export data",
    title: (name: string) => `Export the data of ${name}?`,
    text: "You get the same ZIP file that they can download: their profile, devices, IP addresses, files, reports and every message they wrote, including direct messages. The export is recorded in the audit log.",
    yes: "Download",
    done: "The download has started.",
  },
  remove: {
    action: "Delete account",
    title: (name: string) => `Delete the account of ${name}?`,
    text: "They will be signed out on all devices. Their profile, roles, reactions, files, recordings and every message they wrote will be deleted for everyone. This can’t be undone.",
    yes: "Delete account",
    done: (name: string) => `The account of ${name} was deleted.`,
  },
  retention: {
    label: "Delete messages after",
    logged: "Delete messages after:",
    hint: "Applies to all rooms, direct messages and group chats, with their files and recordings. A room can choose a shorter period.",
    never: "Never",
    period: (days: number) => (days % 365 === 0 ? plural(days / 365, "year", "years") : plural(days, "day", "days")),
    title: (period: string) => `Delete all messages older than ${period}?`,
    now: (messages: number, files: number, size: string) =>
      files > 0
        ? `${count(messages, "message", "messages")} and ${count(files, "file", "files")} (${size}) will be deleted now.`
        : `${count(messages, "message", "messages")} will be deleted now.`,
    nothingNow: "No message is that old yet.",
    text: (now: string) =>
      `${now} From now on, messages are deleted for everyone when they reach this age, including pinned and direct messages, with their files, recordings and transcripts. This can’t be undone.`,
    yes: "Delete and save",
    notice: (period: string) => `Messages on this server are deleted after ${period}.`,
    serverLimit: (period: string) => `Server limit (${period})`,
  },
  audit: {
    since: "From",
    until: "To",
    backwards: "The end date is before the start date.",
    csv: "Export CSV",
    jsonl: "Export JSON Lines",
  },
};
