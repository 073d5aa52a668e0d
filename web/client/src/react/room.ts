import { useCallback, useEffect, useInsertionEffect, useMemo, useSyncExternalStore } from "react";
import { HubbubError } from "../core/errors.js";
import type { Participant } from "../core/protocol.js";
import type { RoomEvents } from "../media/room-options.js";
import type { Room } from "../room.js";
import { useStore } from "./provider.js";
import type { SeatOptions } from "./seat.js";
import { useAction, useValue } from "./state.js";

const NONE: readonly never[] = [];

/** Joins and leaves a room. The user leaves it when no mounted component has this hook with its `name`. */
export function useRoom(name: string, options: SeatOptions = {}) {
  const seat = useStore().seatIn(name);
  const latest = useMemo(() => ({ options }), [seat]);
  useInsertionEffect(() => void (latest.options = options)); // before any effect that joins
  useEffect(() => {
    seat.isClosed = false;
    return seat.holders.hold();
  }, [seat]);
  // An effect that joins runs again for a new key.
  const join = useCallback(() => seat.join(latest.options), [seat, latest, options.key]);
  return { ...useValue(seat), join, leave: seat.leave };
}

/** The room or call that the user is in. The hooks for participants, devices and chat refer to it. */
export function useCurrentRoom(): Room | undefined {
  return useValue(useStore().currentRoom);
}

/** Reads from the current room after each of `events`. `read` must return the same value until it has changed. */
export function useRoomValue<T>(events: readonly (keyof RoomEvents)[], read: (room: Room) => T): T | undefined {
  const room = useCurrentRoom();
  const subscribe = useCallback(
    (changed: () => void) => {
      const stops = events.map((event) => room?.on(event, changed));
      return () => stops.forEach((stop) => stop?.());
    },
    [room, ...events],
  );
  const get = () => room && read(room);
  return useSyncExternalStore(subscribe, get, get);
}

/** Throws outside a room. */
export function joined(room: Room | undefined): Room {
  if (!room) throw new HubbubError(0, "closed", "not in a room");
  return room;
}

/** All participants, including the local user, in join order. */
export function useParticipants(): readonly Participant[] {
  const participants = useRoomValue(["participants"], (room) => room.participants);
  return useMemo(() => [...(participants?.values() ?? [])], [participants]);
}

export function useLocalParticipant(): Participant | undefined {
  return useRoomValue(["participants"], (room) => room.self);
}

export function useIsSpeaking(participantId: string): boolean {
  return useRoomValue(["speaking"], (room) => room.isSpeaking(participantId)) ?? false;
}

/** The participants who are speaking, in join order. */
export function useSpeakingParticipants(): readonly Participant[] {
  const participants = useParticipants();
  const speakers = (room?: Room) => participants.filter(({ id }) => room?.isSpeaking(id));
  const ids = useRoomValue(["speaking"], (room) => String(speakers(room).map(({ id }) => id)));
  const room = useCurrentRoom();
  return useMemo(() => speakers(room), [room, participants, ids]);
}

/** The current room's chat. `send` resolves to whether the server has the message, and otherwise sets `error`. */
export function useChat() {
  const room = useCurrentRoom();
  const messages = useRoomValue(["messages"], (room) => room.messages) ?? NONE;
  const { currentRoom } = useStore();
  const [error, run] = useAction(currentRoom);
  // A `send` from before a join works after it, but one room's text never goes to the next.
  const send = useCallback(
    (text: string) => run(() => joined(room ?? currentRoom.get()).chat(text)),
    [room, currentRoom, run],
  );
  return { messages, send, error };
}
