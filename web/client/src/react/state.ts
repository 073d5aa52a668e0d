import { useCallback, useEffect, useState, useSyncExternalStore } from "react";
import { Emitter } from "../core/emitter.js";
import type { Failure } from "../voice/types.js";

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

/** Counts the components that use something, and calls `release` after the last. */
export class Holders {
  count = 0;

  constructor(readonly release: () => void) {}

  /** An effect. The release waits for a microtask, so that one component can replace another in the same commit. */
  hold(): () => void {
    this.count++;
    return () => queueMicrotask(() => --this.count === 0 && this.release());
  }
}

/**
 * Returns the last action's error, and a function that runs one and resolves to whether it succeeded. A change of `scope`
 * or `rights` clears the error.
 */
export function useAction(
  scope?: Pick<State<unknown>, "subscribe">,
  rights?: string,
): [Failure | undefined, (action: () => unknown) => Promise<boolean>] {
  const [error, setError] = useState<Failure>();
  useEffect(() => scope?.subscribe(() => setError(undefined)), [scope]);
  useEffect(() => (rights ? () => setError(undefined) : undefined), [rights]);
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
