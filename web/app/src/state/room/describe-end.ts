import type { Page } from "../app/page.svelte";
import type { End } from "./navigation.svelte";

/** Whether a room's name is that of a call. */
export const isCallRoom = (room: string): boolean => room.startsWith("call:");

/** Says why the user is out of a room, and where they went. */
export function describeEnd({ language, titles }: Page, { reason, room, to }: End): string {
  const t = language.t.ended;
  if (to === undefined) return t[reason].text(titles.of(room));
  return isCallRoom(to) ? t.leftForCall(titles.of(room)) : t.leftForRoom(titles.of(room), titles.of(to));
}
