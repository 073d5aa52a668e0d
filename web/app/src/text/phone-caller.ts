import type { Participant } from "@hubbub/client";
import { kindOfUser } from "./user-kind";

/** The longest name that a host can give a phone caller. */
export const maxCallerName = 62;

/** Whether a participant is a phone caller on hold. Any client can set the attribute, so the user ID counts too. */
export function isOnHold({ user, attributes }: Pick<Participant, "user" | "attributes">): boolean {
  return attributes["hold"] === "yes" && kindOfUser(user) === "phone";
}

/** The part of a caller's name that a host has given, or "" for a default such as "☎ …1234" or "☎ #K7Q". */
export function givenNameOf(name: string): string {
  return /^☎ (…|#[A-Z]\d[A-Z]$)/u.test(name) ? "" : name.replace(/^☎ /u, "");
}
