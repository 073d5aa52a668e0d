import type { RecordedTalk } from "@hubbub/client";
import { kindOfUser } from "../text/user-kind";

/** Whether a track is named after its speaker's screen. An encoder's only audio is recorded as a screen's too. */
export function isScreenTrack({ user, screen }: Pick<RecordedTalk["speakers"][number], "user" | "screen">): boolean {
  return screen === true && kindOfUser(user.id) !== "stream";
}
