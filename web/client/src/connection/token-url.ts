import { HubbubError } from "../core/errors.js";

/** Returns a token function that requests `url`, with the page's cookies if it has the page's origin. */
export function tokenFrom(url: string): () => Promise<string> {
  return async () => {
    const response = await fetch(url, { cache: "no-store" });
    if (!response.ok) throw new HubbubError(0, "failed", `the token URL responded with status ${response.status}`);
    const token = (await response.text()).trim();
    // An empty token would connect a guest.
    if (!/^[\w.-]+$/u.test(token)) throw new HubbubError(0, "failed", "the token URL must respond with only the token");
    return token;
  };
}
