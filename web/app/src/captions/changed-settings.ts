import type { CaptionSettings } from "@hubbub/client";

/** Returns only what a form has changed, so that saving it does not revert another host's change. */
export function changedSettings(before: CaptionSettings, now: CaptionSettings): Partial<CaptionSettings> {
  return {
    ...(now.language !== before.language && { language: now.language }),
    ...(now.vocabulary !== before.vocabulary && { vocabulary: now.vocabulary }),
  };
}
