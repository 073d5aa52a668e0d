import { useCallback, useEffect, useInsertionEffect, useMemo, useSyncExternalStore } from "react";
import { HubbubError } from "../core/errors.js";
import type { Participant } from "../core/protocol.js";
import type { RoomEvents } from "../media/room-options.js";
import type { Room } from "../room.js";
import type { Seat } from "../voice/seat.js";
import type { Failure, SeatOptions } from "../voice/types.js";
import { useStore, useVoice } from "./provider.js";
import { useAction, useValue } from "./state.js";

const NONE: readonly never[] = [];

/** Why a seat has closed, or why it lacks a device. */
export function failureOf(seat: Seat<Room> | undefined): Failure | undefined {
  if (!seat || seat.state === "closed") return seat?.error;
  return seat.error ?? seat.microphoneError ?? seat.cameraError;
}

/** Joins and leaves a room. The user leaves it when no mounted component has this hook with its `name`. */
export function useRoom(name: string, options: SeatOptions = {}) {
  const store = useStore();
  const handle = store.handleOf(name);
  const latest = useMemo(() => ({ options }), [handle]);
  useInsertionEffect(() => void (latest.options = options)); // before any effect that joins
  useEffect(() => {
    handle.isClosed = false;
    return handle.holders.hold();
  }, [handle]);
  // An effect that joins runs again for a new key.
  const join = useCallback(() => handle.join(() => store.requestFor(latest.options)), [handle, latest, options.key]);
  const state = useVoice(() => handle.stay?.seat.state, undefined);
  const room = useVoice(() => handle.stay?.seat.room, undefined);
  const moved = useVoice(() => handle.stay?.move, undefined);
  return {
    /** Set while the user is in this room, or in the one that a host has moved them to. */
    room: state === "seated" ? room : undefined,
    joining: state === "joining" || state === "opening",
    /** The host's move that has brought the user to `room`. */
    moved: state === "closed" ? undefined : moved,
    /** Why the join or a move failed, why the user was taken out of the room, or why a device is missing. */
    error: useVoice(() => failureOf(handle.stay?.seat) ?? handle.stay?.refusal, undefined),
    join,
    leave: handle.leave,
  };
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
