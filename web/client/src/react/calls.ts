import { useEffect, useMemo } from "react";
import { notConnected } from "../connection/session-errors.js";
import { HubbubError } from "../core/errors.js";
import { omit } from "../core/omit.js";
import type { Call, CallMedia } from "../core/protocol.js";
import { isOpen } from "../voice/own-call.js";
import type { Failure, SeatOptions } from "../voice/types.js";
import { useStore, useVoice } from "./provider.js";
import { failureOf } from "./room.js";
import { useAction } from "./state.js";
import type { Store } from "./store.js";

const NO_CALLS: readonly Call[] = [];

const ringsFor = ({ user }: Store, { state, to }: Call) => state === "ringing" && to.id === user?.id;

/** The call that this tab has placed or answered, or whose room the page has joined through the client. */
function activeCall(store: Store): Call | undefined {
  const { call: own, room } = store.voice;
  if (own?.call && own.state !== "over") return ringsFor(store, own.call) ? undefined : own.call;
  return store.calls.find((call) => call.room === room?.name);
}

function callElsewhere(store: Store): Call | undefined {
  const { call: own } = store.voice;
  const takenOver = own?.seat?.departure?.reason === "replaced" ? own.call?.id : undefined;
  const others = store.calls.filter((call) => !ringsFor(store, call) && call.id !== activeCall(store)?.id);
  return others.find((call) => call.elsewhere === true || call.id === takenOver);
}

function endedCall({ voice }: Store): Call | undefined {
  const call = voice.call?.call;
  return call && !isOpen(call) ? call : undefined;
}

/** What has failed after the user's action: the join, a device, or the connection of a call that was being placed. */
function callFailure({ voice: { call } }: Store): Failure | undefined {
  const wasLost = call?.error instanceof HubbubError && call.error.isConnectionLoss;
  return wasLost ? call?.error : failureOf(call?.seat);
}

async function place(store: Store, user: string, media: CallMedia | undefined, options: SeatOptions): Promise<void> {
  if (store.callHolders.count === 0) throw notConnected();
  // The request would wait, and open the microphone when the user has given up.
  if (store.state === "reconnecting") throw new HubbubError(0, "disconnected", "no connection to the server");
  await store.voice.place(user, media, () => store.requestFor(options));
}

async function answer(store: Store, call: Call, options: SeatOptions): Promise<void> {
  if (store.callHolders.count === 0) throw notConnected();
  await store.voice.answer(call, () => store.requestFor(options));
  await store.voice.call?.seat?.settled();
}

/**
 * 1:1 calls. Only the tab that calls or answers joins, and it hangs up when the last component with this hook unmounts.
 * `call`, `answer` and `decline` resolve to whether they succeeded, and otherwise set `error`.
 */
export function useCalls() {
  const store = useStore();
  const [error, run] = useAction(useMemo(() => ({ subscribe: (changed) => store.on("call", changed) }), [store]));
  useEffect(() => store.callHolders.hold(), [store]);
  const calls = useVoice(() => store.calls, NO_CALLS);
  const active = useVoice(activeCall, undefined);
  const failure = useVoice(callFailure, undefined);
  const actions = useMemo(
    () => ({
      call: (user: string, media?: CallMedia, options: SeatOptions = {}) =>
        run(() => place(store, user, media, options)),
      answer: async (call: Call, options: SeatOptions = {}) =>
        (await run(() => answer(store, call, options))) && store.voice.room?.name === call.room,
      decline: (call: Call) => run(() => store.answer(call.id, false)),
      hangup: () => void store.voice.hangUp(),
    }),
    [store, run],
  );
  return {
    /** The calls that ring for the user, oldest first. */
    incoming: useMemo<readonly Call[]>(() => calls.filter((call) => ringsFor(store, call)), [store, calls]),
    /** The call that this tab has placed, answered or taken over, while it rings or is accepted. */
    active: useMemo<Call | undefined>(() => (active?.elsewhere ? omit(active, ["elsewhere"]) : active), [active]),
    /** The user's call in another tab or on another device. `client.hangup` ends it. */
    elsewhere: useVoice(callElsewhere, undefined),
    /** This tab's previous call, whose `state` says how it ended. */
    ended: useVoice(endedCall, undefined),
    ...actions,
    /** Why the last action failed, or why the call has no microphone or camera. */
    error: error ?? failure,
  };
}
