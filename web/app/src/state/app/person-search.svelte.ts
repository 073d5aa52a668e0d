import type { User } from "@hubbub/client";

const debounceMs = 200;

/** Searches accounts as the user types. */
export class PersonSearch {
  /** The accounts of the last search that has finished. */
  found = $state.raw<readonly User[]>([]);
  #typed = $state("");
  /** The text for which `found` is the result. */
  #searched = $state("");
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #find: (text: string) => Promise<readonly User[]>;

  constructor(find: (text: string) => Promise<readonly User[]>) {
    this.#find = find;
  }

  get typed(): string {
    return this.#typed;
  }

  set typed(typed: string) {
    this.#typed = typed;
    this.stop();
    if (this.text === "") this.#show("", []);
    else this.#timer = setTimeout(() => void this.settle(), debounceMs);
  }

  get text(): string {
    return this.#typed.trim();
  }

  /** Whether `found` is the result for what is typed. */
  get isSettled(): boolean {
    return this.#searched === this.text;
  }

  /** Searches without delay. Resolves to false if the text has changed meanwhile. A failed search finds nobody. */
  async settle(): Promise<boolean> {
    const { text } = this;
    this.stop();
    if (this.isSettled) return true;
    const found = await this.#find(text).catch(() => []);
    if (text !== this.text) return false;
    this.#show(text, found);
    return true;
  }

  /** Cancels a search that has not begun. */
  stop(): void {
    clearTimeout(this.#timer);
  }

  #show(text: string, found: readonly User[]): void {
    this.#searched = text;
    this.found = found;
  }
}
