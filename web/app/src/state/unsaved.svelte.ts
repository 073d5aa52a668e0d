import { getContext, onDestroy, setContext } from "svelte";

/** A form on a settings page that takes effect only when it is saved. */
export interface SavedForm {
  readonly changed: boolean;
  readonly saving: boolean;
  /** Whether the form stays mounted in this section, or in a phone's list of sections (undefined). */
  staysIn?(section: string | undefined): boolean;
}

const key = Symbol("forms");

/** Returns the set in which the forms of the calling page register. */
export function provideForms(): ReadonlySet<SavedForm> {
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing renders it
  return setContext(key, new Set<SavedForm>());
}

/** Has the surrounding settings page, if any, ask before it discards the form's changes. */
export function guardUnsaved(form: SavedForm): void {
  const forms = getContext<Set<SavedForm> | undefined>(key);
  forms?.add(form);
  onDestroy(() => forms?.delete(form));
}

/** Tracks whether a form's values differ from those that it started with or last saved. */
export class Edits implements SavedForm {
  saving = $state(false);
  #saved = $state("");
  readonly #values: () => unknown;

  constructor(values: () => unknown) {
    this.#values = values;
    this.#saved = JSON.stringify(values());
  }

  get changed(): boolean {
    return JSON.stringify(this.#values()) !== this.#saved;
  }

  /** Runs a request that resolves to whether it succeeded. What is typed meanwhile remains unsaved. */
  async save(request: () => Promise<boolean>): Promise<boolean> {
    const sent = JSON.stringify(this.#values());
    this.saving = true;
    try {
      const done = await request();
      if (done) this.#saved = sent;
      return done;
    } finally {
      this.saving = false;
    }
  }
}

/** A form for values that others can change too. A field follows the current value until the user changes it. */
export class SharedEdits<T extends Record<string, string | number | boolean>> implements SavedForm {
  saving = $state(false);
  /** The fields, to bind to. */
  readonly values: T;
  #typed = $state.raw<Partial<T>>({});
  readonly #current: () => T;
  readonly staysIn: (section: string | undefined) => boolean;

  constructor(current: () => T, staysIn: (section: string | undefined) => boolean = () => false) {
    this.staysIn = staysIn;
    this.#current = current;
    this.values = { ...current() };
    for (const field of Object.keys(this.values))
      Object.defineProperty(this.values, field, {
        get: () => this.#typed[field] ?? current()[field],
        set: (value: unknown) => void (this.#typed = differences<T>({ ...this.#typed, [field]: value }, current())),
      });
  }

  /** What the user has changed. Sending only this reverts nobody else's change. */
  get changes(): Partial<T> {
    return differences(this.#typed, this.#current());
  }

  get changed(): boolean {
    return Object.keys(this.changes).length > 0;
  }

  /** Like `Edits.save`. The request must update the current values before it resolves. */
  async save(request: () => Promise<boolean>): Promise<boolean> {
    const sent = this.#typed;
    this.saving = true;
    try {
      const done = await request();
      if (done) this.#typed = differences(this.#typed, sent);
      return done;
    } finally {
      this.saving = false;
    }
  }
}

function differences<T extends Record<string, unknown>>(values: Partial<T>, from: Partial<T>): Partial<T> {
  return Object.fromEntries(Object.entries(values).filter(([field, value]) => value !== from[field])) as Partial<T>;
}
