import url from "./worklet.ts?worker&url";

/** Where the worklet can be loaded from, best first. The npm package replaces this file (scripts/packaged-worklet.mjs). */
export function workletUrls(): Iterable<string> {
  return [url];
}
