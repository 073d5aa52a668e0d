import type { Home } from "@hubbub/client";

/** Returns a link to this server that others can open, also if the page was opened at a local address. */
export function shareableLink(link: string, home: Pick<Home, "publicOrigin"> | undefined): string {
  return link.replace(location.origin, home?.publicOrigin ?? location.origin);
}
