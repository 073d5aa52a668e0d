import type { Ring } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import type { rings } from "../i18n/en/rings";
import { isCallRoom } from "../state/room/describe-end";

/** Says where a ring leads. `groupChat` is the name that the user knows its group chat by. */
export function describeRing(
  { room, title }: Ring,
  groupChat: string | undefined,
  t: typeof rings,
  { group }: Dictionary["call"],
): string {
  if (!isCallRoom(room)) return t.invitesTo(title ?? room);
  if (title) return t.callIn(title);
  return groupChat ? t.callWith(groupChat) : group;
}
