import { useCallback, useEffect, useMemo, useSyncExternalStore } from "react";
import { notConnected } from "../connection/session-errors.js";
import type { GroupCall, Ring } from "../core/protocol.js";
import type { Room } from "../room.js";
import { placeOf } from "../voice/controller.js";
import type { SeatOptions } from "../voice/types.js";
import { useStore, useVoice } from "./provider.js";
import { useAction } from "./state.js";
import type { Store } from "./store.js";

const NO_RINGS: readonly Ring[] = [];
const NO_CALLS: ReadonlyMap<string, GroupCall> = new Map();

async function join(store: Store, room: string, options: SeatOptions): Promise<void> {
  if (store.ringHolders.count === 0) throw notConnected();
  const request = { ...store.requestFor(options), ...(placeOf(room) === "call" && { groupCall: true }) };
  store.rungStay = store.voice.join(room, request);
  const { seat } = store.rungStay;
  await seat.settled();
  if (seat.error) throw seat.error;
}

/** The room that was joined with these hooks, or a call that has become a group call. */
function roomOf({ voice, rungStay }: Store): Room | undefined {
  return voice.seat?.isGroupCall || voice.stay === rungStay ? voice.room : undefined;
}

/** Leaves what was joined with these hooks, or a call that has become a group call. */
function leave({ voice, rungStay }: Store): void {
  if (voice.seat?.isGroupCall) void voice.hangUp();
  else void rungStay?.seat.leave();
}

/**
 * Invitations to join a room now. A room that `join` has entered is left when the last component with this hook or
 * `useGroupCalls` unmounts. The actions resolve to whether they succeeded, and otherwise set `error`.
 */
export function useRings() {
  const store = useStore();
  const [error, run] = useAction();
  useEffect(() => store.ringHolders.hold(), [store]);
  const subscribe = useCallback((changed: () => void) => store.rings.on("ring", changed), [store]);
  const ringing = useSyncExternalStore(
    subscribe,
    () => store.rings.ringing,
    () => NO_RINGS,
  );
  const lists = useMemo(() => {
    const received = ringing.filter(({ to }) => to.id === store.user?.id);
    return {
      /** The rings for the user, oldest first. */
      incoming: received.filter(({ adds }) => !adds),
      /** The other party of the user's call wants to add the user in `adds`. */
      proposal: received.find(({ adds }) => adds),
      /** The user's own rings and proposals. */
      outgoing: ringing.filter(({ from }) => from.id === store.user?.id),
    };
  }, [store, ringing]);
  const actions = useMemo(
    () => ({
      /** Rings a user into the current room or call. */
      ring: (user: string) => run(() => store.rings.send(user)),
      join: (ring: Ring, options: SeatOptions = {}) => run(() => join(store, ring.room, options)),
      approve: (proposal: Ring) => run(() => store.rings.approve(proposal.id)),
      /** Declines or cancels. */
      stop: (ring: Ring) => run(() => store.rings.stop(ring.id)),
      leave: () => leave(store),
    }),
    [store, run],
  );
  return { ...lists, room: useVoice(roomOf, undefined), ...actions, error };
}

/** The calls of the user's group chats. The provider needs the option `conversations`. */
export function useGroupCalls() {
  const store = useStore();
  const [error, run] = useAction();
  useEffect(() => store.ringHolders.hold(), [store]);
  useEffect(() => store.groupCalls.watch(), [store]);
  const subscribe = useCallback((changed: () => void) => store.groupCalls.on("changed", changed), [store]);
  /** By conversation ID. */
  const running = useSyncExternalStore(
    subscribe,
    () => store.groupCalls.running,
    () => NO_CALLS,
  );
  const actions = useMemo(
    () => ({
      /** Joins a group chat's call, or starts it. */
      join: (conversation: string, options: SeatOptions = {}) =>
        run(() => join(store, store.groupCalls.roomOf(conversation), options)),
      leave: () => leave(store),
    }),
    [store, run],
  );
  return { running, room: useVoice(roomOf, undefined), ...actions, error };
}
