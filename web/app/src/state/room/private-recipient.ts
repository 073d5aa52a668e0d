import type { RoomChat } from "./room-chat.svelte";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";

/** A recipient must be missing in two consecutive checks, so a reload does not count. */
const checkIntervalMs = 10_000;

/**
 * Ends private messages to a recipient who has left the room and is offline. `gone` receives their name and whether
 * there was a draft. Returns a stop function.
 */
export function watchPrivateRecipient(
  chat: RoomChat,
  room: VoiceRoom,
  client: VoiceClient,
  gone: (name: string, typed: boolean) => void,
): () => void {
  let missing: RoomChat["target"] = null;
  const isHere = (user: string) => [...room.participants.values()].some((person) => person.user === user);
  const check = async () => {
    const { target } = chat;
    const missed = target !== null && missing === target;
    missing = target && !isHere(target.user) ? target : null;
    if (!missed || !missing) return;
    const online = await client.users().catch(() => []); // not every user may list users
    if (chat.target !== target || isHere(target.user) || online.some(({ id }) => id === target.user)) return;
    gone(target.name, chat.endPrivate());
  };
  const timer = setInterval(() => void check(), checkIntervalMs);
  return () => clearInterval(timer);
}
