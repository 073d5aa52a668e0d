import { useCallback, useState, useSyncExternalStore } from "react";
import { Emitter } from "../core/emitter.js";

/** A `HubbubError`, or a device's error such as `MicrophoneError`. */
export type Failure = Error & { readonly reason: string };

/** A value that components subscribe to. */
export class State<T> extends Emitter<{ changed: () => void }> {
  readonly initial: T;
  #value: T;

  constructor(initial: T) {
    super();
    this.initial = this.#value = initial;
  }

  readonly get = (): T => this.#value;
  readonly subscribe = (changed: () => void) => this.on("changed", changed);

  set(value: T): void {
    this.#value = value;
    this.emit("changed");
  }
}

/** Hydration sees the initial value, also in a Suspense boundary that hydrates after the client has connected. */
export function useValue<T>(state: State<T>): T {
  return useSyncExternalStore(state.subscribe, state.get, () => state.initial);
}

/** Returns the last action's error, and a function that runs one and resolves to whether it succeeded. */
export function useAction(): [Failure | undefined, (action: () => unknown) => Promise<boolean>] {
  const [error, setError] = useState<Failure>();
  const run = useCallback(async (action: () => unknown) => {
    setError(undefined);
    try {
      await action();
      return true;
    } catch (cause) {
      setError(cause as Failure);
      return false;
    }
  }, []);
  return [error, run];
}
