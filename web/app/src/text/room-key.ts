/**
 * Returns the key in a `#k=…` link, or undefined if it has none. A damaged key is returned too, so that its link is
 * refused instead of joining unencrypted. Punctuation that a chat app took for part of the link is removed.
 */
export function keyFromUrl({ hash }: Pick<Location, "hash">): string | undefined {
  return new URLSearchParams(hash.slice(1)).get("k")?.replace(/[^\w-]+$/u, "");
}

/** The fragment of a room link, which browsers do not send to the server. */
export function linkFragment({ key, token }: { key?: string | undefined; token?: string | undefined }): string {
  const fragment = new URLSearchParams({
    ...(key !== undefined && { k: key }),
    ...(token !== undefined && { token }),
  }).toString();
  return fragment && `#${fragment}`;
}
