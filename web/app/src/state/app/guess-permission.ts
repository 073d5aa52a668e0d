import type { Action, Role } from "@hubbub/client";

const forEveryone: readonly Action[] = [
  "write",
  "whisper",
  "call",
  "rename",
  "create_room",
  "remove_from_group_chat",
  "use_speech_service",
];
const forSpeakers: readonly Action[] = ["voice_whisper", "play_sounds", "add_sounds", "transcribe"];

/**
 * Keeps the app usable on a node of v0.1.0, which sends no permissions, during a rolling upgrade. It ignores settings,
 * restrictions and ranks among staff: the server refuses what is offered wrongly, and says why.
 */
export function guessPermission(action: Action, isStaff: boolean, role: Role | undefined): boolean {
  if (isStaff || role === "host") return true;
  return forEveryone.includes(action) || (role === "speaker" && forSpeakers.includes(action));
}
