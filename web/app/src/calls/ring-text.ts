import type { Ring } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import type { rings } from "../i18n/en/rings";
import { isCallRoom } from "../state/room/describe-end";

/** Says where a ring leads. */
export function describeRing({ room, title }: Ring, t: typeof rings, { group }: Dictionary["call"]): string {
  if (!isCallRoom(room)) return t.invitesTo(title ?? room);
  return title ? t.callIn(title) : group;
}
