/**
 * A part of the app that is downloaded separately. A failure lasts until the page is reloaded: browsers may remember a
 * failed import, and Vite does not request a failed style sheet again. `auto-reload` reports it.
 */
export class Chunk<T> {
  module = $state.raw<T>();
  failed = $state(false);

  readonly #import: () => Promise<T>;
  #loading: Promise<void> | undefined;

  constructor(importModule: () => Promise<T>) {
    this.#import = importModule;
  }

  /** Resolves to the module, or to undefined if it could not be loaded. */
  async load(): Promise<T | undefined> {
    await (this.#loading ??= this.#import().then(
      (module) => void (this.module = module),
      () => void (this.failed = true),
    ));
    return this.module;
  }
}
