const joinPath = "/join";

/** The secret in a `/join#SECRET` link, without what a sentence or a chat app has appended; empty for other URLs. */
export function secretIn({ pathname, hash }: Pick<Location, "pathname" | "hash">): string {
  return pathname.replace(/\/$/, "") === joinPath ? hash.slice(1).replace(/[^\w-].*/, "") : "";
}

const outside = /[^\p{L}\p{N}\-_.]+/gu;

/** Suggests a username: "Mira Halloran" → "mira.halloran". */
export function toLogin(name: string): string {
  const login = name
    .normalize("NFC")
    .trim()
    .toLocaleLowerCase()
    .replace(/\s+/gu, ".")
    .replace(outside, "")
    .replace(/\.{2,}/gu, ".");
  return [...login]
    .slice(0, 32)
    .join("")
    .replace(/^[.\-_]+|[.\-_]+$/gu, "");
}

export function isLogin(login: string): boolean {
  return /^[\p{L}\p{N}\-_.]{2,32}$/u.test(login.normalize("NFC"));
}
