/**
 * Whether the page is inside another app. Android's WebView says `wv` (developer.chrome.com/docs/multidevice/user-agent).
 * One on iOS lacks `Safari/`, as an installed web app may. Some apps add their name instead.
 */
export function isInAppBrowser({
  userAgent = "",
  standalone = false,
}: {
  userAgent?: string;
  standalone?: boolean;
}): boolean {
  if (/; wv\)|MicroMessenger|FBA[NV]|Instagram|\bLine\/|DingTalk|\bQQ\//u.test(userAgent)) return true;
  return /iPhone|iPad/u.test(userAgent) && !userAgent.includes("Safari/") && !standalone;
}
