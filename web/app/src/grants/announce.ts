import type { VoiceClient } from "../state/app/voice-client";

/** What the app asks of every room that it creates, and of one whose access it changes. */
export const appRoomSettings = { removeUnadmitted: true, announceReaders: true } as const;

/** Call it before changing a room's members, so that the change gets a line in its chat. */
export async function announceReaders(client: VoiceClient, name: string): Promise<void> {
  const room = client.roomList.rooms.get(name)?.lasting;
  if (room?.enter === "invited" && !room.announceReaders)
    await client.lastingRooms.change(name, { announceReaders: true });
}
