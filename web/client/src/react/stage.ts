import { useCallback, useMemo } from "react";
import type { Participant, Role } from "../core/protocol.js";
import { useStore } from "./provider.js";
import { joined, useLocalParticipant, useParticipants } from "./room.js";
import { useAction } from "./state.js";

/** The order in which hands were raised, the same in all clients. Older servers do not send `handSince`. */
function byHandSince(a: Participant, b: Participant): number {
  return (a.handSince ?? 0) - (b.handSince ?? 0) || (a.id < b.id ? -1 : 1);
}

/** The user's raised hand, and everyone's in `queue`, earliest first. A host can `lower` a participant's. */
export function useHand() {
  const { currentRoom } = useStore();
  const participants = useParticipants();
  const raised = useLocalParticipant()?.hand ?? false;
  const queue = useMemo(() => participants.filter(({ hand }) => hand).sort(byHandSince), [participants]);
  const [error, run] = useAction(currentRoom);
  const setRaised = useCallback((on: boolean) => run(() => joined(currentRoom.get()).setHand(on)), [currentRoom, run]);
  const toggle = useCallback(() => setRaised(!raised), [setRaised, raised]);
  const lower = useCallback(
    (participantId: string) => run(() => joined(currentRoom.get()).moderate(participantId, "lower_hand")),
    [currentRoom, run],
  );
  return { raised, setRaised, toggle, queue, lower, error };
}

/** The user's role in the current room. A host can `setRole` of a participant. */
export function useRole() {
  const { currentRoom } = useStore();
  const role = useLocalParticipant()?.role;
  const [error, run] = useAction(currentRoom, role);
  const setRole = useCallback(
    (participantId: string, to: Role) => run(() => joined(currentRoom.get()).moderate(participantId, "role", to)),
    [currentRoom, run],
  );
  return { role, setRole, error };
}
