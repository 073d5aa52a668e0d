import { closableAfterMs, showReplacing } from "../src/notifications/platform/replacing";
import { plain } from "../src/text/plain";
import { shown } from "./language";
import { fetchCall, acknowledge, fetchUnread, type Call, type Kind, type Push } from "./api";

declare const self: ServiceWorkerGlobalScope;

/** Options that browsers support but TypeScript's `NotificationOptions` lacks. */
interface Options extends NotificationOptions {
  readonly actions?: readonly { action: string; title: string }[];
  readonly renotify?: boolean;
  readonly vibrate?: readonly number[];
}

/** What a notification opens. */
export interface Target {
  readonly path: string;
  readonly conversation?: string;
  /** The newest message shown. */
  readonly seq?: number;
  readonly call?: string;
  readonly ring?: string;
}

const ringIntervalMs = 4_000;
const maxBodyLength = 240;

/**
 * How long an obsolete notification stays. After each push, browsers check that the site shows one: Firefox three
 * seconds later (`_updateQuota` in PushService.sys.mjs), Chromium when the handler finishes
 * (push_messaging_notification_manager.cc). If there is none, Firefox eventually ends the subscription and Chromium
 * shows a generic notification.
 */
const closeDelayMs = 5_000;

/** Safari ends a subscription after three pushes that showed nothing new. */
async function mustShow(): Promise<boolean> {
  const subscription = await self.registration.pushManager.getSubscription();
  return subscription !== null && new URL(subscription.endpoint).hostname.endsWith(".push.apple.com");
}

const icons = { icon: "/icons/icon-192.png", badge: "/icons/badge.png" };
const conversationTag = (id: string) => `conversation-${id}`;
const callTag = (id: string) => `call-${id}`;

/** A page that the user is looking at notifies on its own. */
async function isPageFocused(): Promise<boolean> {
  const pages = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
  return pages.some(({ visibilityState, focused }) => visibilityState === "visible" && focused);
}

/** Pending close timers by tag. */
const closing = new Map<string, ReturnType<typeof setTimeout>>();

function show(title: string, options: Options & { tag: string; data: Target }): Promise<void> {
  clearTimeout(closing.get(options.tag));
  return showReplacing(self.registration, title, { ...icons, ...options });
}

async function close(tag: string): Promise<void> {
  for (const notification of await self.registration.getNotifications({ tag })) notification.close();
}

/** Closes a notification after the browser's check. The push handler finishes before that. */
function closeSoon(tag: string, delayMs = closeDelayMs): void {
  clearTimeout(closing.get(tag));
  closing.set(
    tag,
    setTimeout(() => (closing.delete(tag), void close(tag)), delayMs),
  );
}

export async function handlePush(push: Push): Promise<void> {
  const { conversation, over, quietly = false } = push;
  const kind = push.ring === undefined ? "call" : "ring";
  const id = push[kind];
  if (id !== undefined) return over === undefined ? ring(kind, id, push.expiresAt ?? 0) : silence(kind, id, over);
  if (conversation === undefined) return;
  if (over === undefined) return showMessages(conversation, !quietly);
  closeSoon(conversationTag(conversation));
}

async function showMessages(id: string, renotify: boolean): Promise<void> {
  const must = await mustShow();
  if (!must && (await isPageFocused())) return;
  const tag = conversationTag(id);
  // Do not revive a dismissed notification.
  if (!renotify && !must && (await self.registration.getNotifications({ tag })).length === 0) return;
  const summary = await fetchUnread(id);
  const last = summary?.posts.at(-1);
  if (!summary || !last) {
    const data: Target = { path: `/c/${id}`, conversation: id };
    if (!summary) return show(shown.message, { body: shown.open, tag, renotify, data });
    if (!must) return;
    // It replaces the text of a deleted message.
    await show(shown.nothingUnread, { tag, silent: true, data });
    return closeSoon(tag, closableAfterMs);
  }
  const { kind, name, room } = summary.conversation;
  const place = room ?? name;
  const texts = summary.posts.map(({ from, text, files }) => {
    const excerpt = plain(text).replace(/\s+/gu, " ").slice(0, maxBodyLength) || (files ? shown.file : "");
    return kind === "direct" || from.id === last.from.id ? excerpt : `${from.name}: ${excerpt}`;
  });
  const data: Target = {
    path: room === undefined ? `/c/${id}` : `/r/${encodeURIComponent(room)}`,
    conversation: id,
    seq: last.seq,
  };
  await show(place && kind !== "direct" ? shown.in(last.from.name, place) : last.from.name, {
    body: texts.join("\n"),
    tag,
    renotify,
    silent: !renotify,
    data,
  });
  await navigator.setAppBadge?.(summary.unread).catch(() => undefined);
}

/** Ringing calls. A call can end while its details are still being fetched. */
const ringing = new Set<string>();

async function ring(kind: Kind, id: string, expiresAt: number): Promise<void> {
  ringing.add(id);
  try {
    await ringUntilEnded(kind, id, expiresAt);
  } finally {
    ringing.delete(id);
  }
}

/** A notification alerts only once, so show it again until the call ends or the user dismisses it. */
async function ringUntilEnded(kind: Kind, id: string, expiresAt: number): Promise<void> {
  const must = await mustShow();
  if (!must && (await isPageFocused())) return;
  const call = await fetchCall(kind, id);
  if (call && call.state !== "ringing") return silence(kind, id, call.state);
  if (!ringing.has(id)) return;
  const tag = callTag(id);
  const data: Target = { path: "/", [kind]: id };
  const title = call ? shown.isCalling(call.from.name) : shown.call;
  const options = {
    body: call ? describe(call) : "",
    tag,
    data,
    renotify: true,
    requireInteraction: true,
    vibrate: [400, 200, 400, 200, 400],
    actions: [
      { action: "accept", title: shown.accept },
      { action: "decline", title: shown.decline },
    ],
  };
  await show(title, options);
  while (!must && Date.now() + ringIntervalMs < expiresAt) {
    await new Promise((resolve) => setTimeout(resolve, ringIntervalMs));
    const [before] = await self.registration.getNotifications({ tag });
    if ((before?.data as Target | undefined)?.[kind] !== id || !ringing.has(id)) return;
    await show(title, options);
  }
}

/** A group call without a name is only a voice call here. */
function describe({ media = "audio", room = "call:", title }: Call): string {
  return title ?? (room.startsWith("call:") ? shown[media] : room);
}

async function silence(kind: Kind, id: string, state: string): Promise<void> {
  ringing.delete(id);
  const tag = callTag(id);
  const missed = state === "missed" || state === "cancelled";
  const must = await mustShow();
  if (
    !must &&
    ((await isPageFocused()) || (!missed && (await self.registration.getNotifications({ tag })).length === 0))
  )
    return close(tag);
  const call = missed ? await fetchCall(kind, id) : undefined;
  const data: Target = { path: "/" };
  await show(missed ? shown.missed : shown.elsewhere, {
    body: call ? shown.missedFrom(call.from.name) : "",
    tag,
    silent: true,
    data,
  });
  if (!missed) closeSoon(tag, must ? closableAfterMs : closeDelayMs);
}

/** Acknowledges a dismissed notification, so that no push is sent to close it. */
export async function handleDismiss({ conversation, seq }: Target): Promise<void> {
  if (conversation !== undefined && seq !== undefined) await acknowledge(conversation, seq);
}
