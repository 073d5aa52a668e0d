import type { Page } from "../app/page.svelte";
import type { VoiceRoom } from "../app/voice-client";
import type { Navigation } from "./navigation.svelte";
import { previewRoom } from "./room-preview";

/** Whether the user agreed to join a recorded room. Joining after seeing the notice counts as agreeing. */
export type Consent = "given" | "broadcast only" | "declined" | "not asked";

/** Asks before the user joins a room that is being recorded or broadcast. */
export async function confirmJoining(
  page: Page,
  navigation: Navigation,
  room: string,
  broadcastShown = false,
): Promise<Consent> {
  const { place } = navigation;
  const preJoin = await previewRoom(page, room);
  if (navigation.place !== place) return "declined";
  if (!preJoin?.recorded && (broadcastShown || !preJoin?.broadcast))
    return broadcastShown ? "broadcast only" : "not asked";
  const { confirm, broadcast } = page.language.t;
  const words = preJoin.recorded ? confirm.joinRecorded : broadcast.join;
  const text = preJoin.recorded && preJoin.broadcast ? `${words.text} ${broadcast.notice}` : words.text;
  if (!(await page.confirmation.ask({ ...words, text, title: words.title(preJoin.title ?? room) }))) return "declined";
  return preJoin.recorded ? "given" : "broadcast only";
}

/** Whether the user has joined a recorded room, or one with outside listeners, without a notice: the lookup failed, or that had just begun. */
export function isUninformed(room: VoiceRoom, consent: Consent): boolean {
  if (room.recording && consent !== "given") return true;
  return Boolean(room.broadcast?.listeners) && consent === "not asked";
}
