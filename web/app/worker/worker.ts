import { locale, offline } from "./language";
import { decline, type Push } from "./api";
import { handleDismiss, handlePush, type Target } from "./notifications";
import page from "./offline.html?raw";

declare const self: ServiceWorkerGlobalScope;

// The worker caches nothing, so a new version can activate immediately and never serves a stale page.
self.addEventListener("install", () => void self.skipWaiting());
self.addEventListener("activate", (event) => {
  const { navigationPreload } = self.registration;
  event.waitUntil(Promise.all([self.clients.claim(), navigationPreload?.enable()]));
});

/** The offline fallback page. */
function offlinePage(): Response {
  const words: Record<string, string> = { ...offline, lang: locale };
  const html = page.replace(/\{(lang|title|text|again)\}/gu, (_, name: string) => words[name] ?? "");
  const policy =
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; img-src 'self'";
  return new Response(html, {
    status: 503,
    headers: { "Content-Type": "text/html; charset=utf-8", "Content-Security-Policy": policy },
  });
}

self.addEventListener("fetch", (event) => {
  if (event.request.mode !== "navigate") return;
  const load = async () => ((await event.preloadResponse) as Response | undefined) ?? fetch(event.request);
  event.respondWith(load().catch(offlinePage));
});

self.addEventListener("push", (event) => event.waitUntil(handlePush((event.data?.json() ?? {}) as Push)));

self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  const target = event.notification.data as Target;
  const declines = event.action === "decline";
  if (declines && target.call !== undefined) return event.waitUntil(decline("call", target.call));
  if (declines && target.ring !== undefined) return event.waitUntil(decline("ring", target.ring));
  event.waitUntil(open(target));
});

self.addEventListener("notificationclose", (event) =>
  event.waitUntil(handleDismiss((event.notification.data ?? {}) as Target)),
);

/** Opens a notification's target in an existing window, or else a new one. */
async function open(target: Target): Promise<void> {
  const pages = await self.clients.matchAll({ type: "window" });
  const existing = pages.find(({ focused }) => focused) ?? pages[0];
  // Calls are answered only by postMessage, never by URL: a caller could send such a link to eavesdrop.
  (existing ?? (await self.clients.openWindow(target.path)))?.postMessage(target);
  await existing?.focus();
}
