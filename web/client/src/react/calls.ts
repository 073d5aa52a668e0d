import { useEffect, useMemo } from "react";
import type { Call, CallMedia } from "../core/protocol.js";
import { useStore } from "./provider.js";
import type { SeatOptions } from "./seat.js";
import { useAction, useValue } from "./state.js";

/**
 * 1:1 calls. Only the tab that calls or answers joins, and it hangs up when the last component with this hook unmounts.
 * `call`, `answer` and `decline` resolve to whether they succeeded, and otherwise set `error`.
 */
export function useCalls() {
  const store = useStore();
  const state = useValue(store.ownCall);
  const [error, run] = useAction(store.ownCall);
  useEffect(() => store.ownCall.holders.hold(), [store]);
  const actions = useMemo(
    () => ({
      call: (user: string, media?: CallMedia, options?: SeatOptions) =>
        run(() => store.ownCall.place(user, media, options)),
      answer: (call: Call, options?: SeatOptions) => run(() => store.ownCall.answer(call, options)),
      decline: (call: Call) => run(() => store.answer(call.id, false)),
      hangup: () => store.ownCall.hangUp(),
    }),
    [store, run],
  );
  return { ...state, ...actions, error: error ?? state.error };
}
