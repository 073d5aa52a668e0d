import { createSubscriber } from "svelte/reactivity";

/** A reactive switch that all tabs share. It has its own `localStorage` entry, so a stale tab cannot overwrite it. */
export class SharedFlag {
  readonly #key: string;
  /** The value while storage is full or blocked. */
  #unsaved: boolean | undefined;
  #changed: (() => void) | undefined;
  readonly #subscribe = createSubscriber((changed) => {
    this.#changed = changed;
    window.addEventListener("storage", changed);
    return () => window.removeEventListener("storage", changed);
  });

  constructor(key: string) {
    this.#key = key;
  }

  get on(): boolean {
    this.#subscribe();
    try {
      return this.#unsaved ?? localStorage.getItem(this.#key) === "on";
    } catch {
      return false;
    }
  }

  set on(on: boolean) {
    try {
      localStorage.setItem(this.#key, on ? "on" : "off");
      this.#unsaved = undefined;
    } catch {
      this.#unsaved = on;
    }
    this.#changed?.();
  }
}
