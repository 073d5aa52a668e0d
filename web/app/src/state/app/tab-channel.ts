/** Opens a channel to the other tabs. Firefox throws in cross-site frames when third-party cookies are blocked. */
export function openTabChannel(name: string): BroadcastChannel | undefined {
  try {
    return new BroadcastChannel(name);
  } catch {
    return undefined;
  }
}
