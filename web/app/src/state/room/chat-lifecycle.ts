import { clearNotification, notify } from "../../notifications/platform/system";
import type { Named } from "../../text/markdown";
import { plain } from "../../text/plain";
import { hasAttention } from "../app/attention";
import { encryptedSuffix } from "../app/tab-memory";
import type { PartContext } from "./part-context";
import type { Permissions } from "./permissions";
import { RoomChat } from "./room-chat.svelte";
import type { RoomInfo } from "./room-info.svelte";
import type { Roster } from "./roster.svelte";

/** Creates the chat of a joined room, with what `saveChat` stored on an earlier visit. */
export function openChat(
  { page, client, room, blockFilter, inCall, chimes, announce }: PartContext,
  roster: Pick<Roster, "people">,
  permissions: Pick<Permissions, "may">,
  roomInfo: Pick<RoomInfo, "settings">,
): RoomChat {
  const mentionable = (): Named[] => roster.people.map(({ user, name }) => ({ id: user, name }));
  const { preferences, drafts, trays } = page;
  const slowMode = () => ({ interval: roomInfo.settings?.slowMode ?? 0, exempt: permissions.may("skip_slow_mode") });
  const chat = new RoomChat(client, room, {
    preferences,
    drafts,
    trays,
    inCall,
    blockFilter,
    slowMode,
    people: mentionable,
    mentionRules: {
      page,
      mayMentionAll: () => permissions.may("moderate_messages"),
      isHost: (id) => [room.self, ...roster.people].some(({ user, role }) => user === id && role === "host"),
    },
  });
  chat.onmention = ({ user, name, text }) => {
    if (page.quiet.active) return;
    if (preferences.sounds) chimes.whisper();
    if (hasAttention()) return;
    const { shown } = page.language.t.notifications;
    // The system keeps its notifications, so they get no encrypted text.
    const body = chat.encrypted ? shown.open : plain(text);
    void page.labels.loaded([user]).then(() => {
      const author = page.labels.label({ id: user, name });
      const title = inCall ? author : shown.in(author, page.titles.of(room.name));
      return notify({ title, body, tag: "mention", target: {} });
    });
  };
  chat.onpromoted = () => page.toasts.show(page.language.t.chat.nowPermanent);
  chat.onmentionrevised = () => void clearNotification("mention");
  chat.onmessage = ({ kind, user, name, text, unencrypted }) => {
    if (kind !== "whisper") return;
    if (preferences.sounds && !page.quiet.doNotDisturb) chimes.whisper();
    const { people: words, encryption } = page.language.t;
    const author = page.labels.label({ id: user, name });
    announce(`${words.whispersToYou(author)}${unencrypted ? ` (${encryption.short.off})` : ""}: ${plain(text)}`);
  };
  const saved = inCall ? undefined : page.memory.chatOf(room.self.user, chatId(room));
  if (saved) chat.restore(saved);
  return chat;
}

/**
 * Saves private messages for a later return, since the server does not store them for guests. A private draft must
 * not become the room's draft, which is shown when reading the room without joining.
 */
export function saveChat({ page, room, inCall }: PartContext, user: string, chat: RoomChat): void {
  if (inCall) return;
  const { kept, target } = chat;
  const { draft, entries } = chat.snapshot();
  const whispers = entries.filter(({ kind }) => kind === "whisper");
  page.memory.saveChat(user, chatId(room), { entries: whispers, draft: kept && !target ? "" : draft, target });
  if (target) chat.draft = "";
}

/** Keeps the unsent text of an encrypted room out of a later, unencrypted one of the same name. */
function chatId({ name, key }: PartContext["room"]): string {
  return key === undefined ? name : name + encryptedSuffix;
}
