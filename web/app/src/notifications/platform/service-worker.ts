/** Registers the service worker, which shows push notifications and the offline page in `locale`. */
export function registerServiceWorker(locale: string): void {
  // The dev server does not build it.
  if (import.meta.env.PROD)
    void navigator.serviceWorker?.register(`/worker.js?${locale}`, { updateViaCache: "none" }).catch(() => {});
}

/** Returns a Web Push subscription for the server's VAPID key. Rejects if push is unavailable. */
export async function subscribe(key: string): Promise<PushSubscription> {
  const worker = await navigator.serviceWorker.ready;
  const known = await worker.pushManager.getSubscription();
  if (known && keyOf(known) === key) return known;
  await known?.unsubscribe(); // subscribed with another key
  return worker.pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
}

export async function unsubscribe(): Promise<void> {
  const worker = await navigator.serviceWorker?.getRegistration();
  await (await worker?.pushManager?.getSubscription())?.unsubscribe();
}

export const supportsPush = () => import.meta.env.PROD && "serviceWorker" in navigator && "PushManager" in window;

function keyOf({ options }: PushSubscription): string {
  const bytes = new Uint8Array(options.applicationServerKey ?? new ArrayBuffer(0));
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replace(/=+$/u, "");
}
