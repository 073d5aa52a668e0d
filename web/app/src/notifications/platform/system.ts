import { showReplacing } from "./replacing";

/** What a notification opens. Must match the service worker's `Target`. */
export interface Target {
  readonly conversation?: string;
  readonly call?: string;
  readonly ring?: string;
}

/** The message that a page's notification shows. It travels with the notification, so that any tab can update it. */
export interface ShownMessage {
  readonly conversation: string;
  readonly seq: number;
  readonly from: string;
  /** An edit has caused the notification. */
  readonly edited: boolean;
}

interface LocalNotification {
  readonly title: string;
  readonly body: string;
  /** A newer notification with the same tag replaces this one. */
  readonly tag: string;
  readonly target: Target;
  readonly message?: ShownMessage;
  /** Keeps it visible until the user acts. */
  readonly sticky?: boolean;
}

const pageNotifications = new Map<string, Notification>();
const listeners = new Set<(target: Target) => void>();

/** Subscribes to clicks on notifications from the page or the service worker. */
export function onNotificationOpened(opened: (target: Target) => void): () => void {
  const received = ({ data }: MessageEvent<Target>) => opened(data);
  listeners.add(opened);
  navigator.serviceWorker?.addEventListener("message", received);
  return () => {
    listeners.delete(opened);
    navigator.serviceWorker?.removeEventListener("message", received);
  };
}

export const canNotify = () => "Notification" in window;

export const mayNotify = () => canNotify() && Notification.permission === "granted";

/** Shows a notification in the same shape as the service worker's. Resolves to whether it was shown. */
export async function notify({ title, body, tag, target, message, sticky }: LocalNotification): Promise<boolean> {
  if (!mayNotify()) return false;
  const options = {
    body,
    tag,
    icon: "/icons/icon-192.png",
    badge: "/icons/badge.png",
    data: { ...target, message },
    requireInteraction: sticky === true,
  };
  const worker = await navigator.serviceWorker?.getRegistration().catch(() => undefined);
  try {
    if (worker?.active) {
      await showReplacing(worker, title, options);
      return true;
    }
    const shown = new Notification(title, options);
    pageNotifications.set(tag, shown);
    shown.onclose = () => pageNotifications.get(tag) === shown && pageNotifications.delete(tag);
    shown.onclick = () => {
      window.focus();
      shown.close();
      for (const opened of listeners) opened(target);
    };
    return true;
  } catch {
    return false; // Chrome on Android allows them only from service workers.
  }
}

async function allShown(): Promise<Notification[]> {
  if (!mayNotify()) return [];
  const worker = await navigator.serviceWorker?.getRegistration().catch(() => undefined);
  return [...pageNotifications.values(), ...((await worker?.getNotifications().catch(() => [])) ?? [])];
}

export async function clearNotification(tag: string): Promise<void> {
  for (const shown of await allShown()) if (shown.tag === tag) shown.close();
}

/** The notifications of messages that pages have shown. The server updates those that came by Web Push. */
export async function shownMessages(): Promise<[ShownMessage, Pick<Notification, "body" | "close">][]> {
  return (await allShown()).flatMap((shown) => {
    const { message } = (shown.data ?? {}) as Pick<LocalNotification, "message">;
    return message ? [[message, shown]] : [];
  });
}
