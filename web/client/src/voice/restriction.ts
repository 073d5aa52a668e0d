import { HubbubError } from "../core/errors.js";
import type { Participant } from "../core/protocol.js";

/** What keeps a participant from sending. A server mute applies only to the microphone. */
export type Restriction = "timedOut" | "serverMuted" | "listener";

const MESSAGES: Record<Restriction, string> = {
  timedOut: "a moderator has timed you out",
  serverMuted: "a host has muted you, and must allow you to speak",
  listener: "you are a listener, and a host must allow you to speak",
};

export function restrictionOf(self: Participant, source: "microphone" | "video"): Restriction | undefined {
  if (self.timedOut) return "timedOut";
  if (self.serverMuted && source === "microphone") return "serverMuted";
  return self.role === "listener" ? "listener" : undefined;
}

/** Throws `forbidden`, with the cause in `data.restriction`, unless the participant may send. */
export function assertUnrestricted(self: Participant, source: "microphone" | "video"): void {
  const restriction = restrictionOf(self, source);
  if (restriction) throw new HubbubError(403, "forbidden", MESSAGES[restriction], { restriction });
}
