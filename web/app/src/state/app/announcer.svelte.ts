const throttleMs = 2500;

/**
 * Feeds a polite ARIA live region. Events are batched and throttled. The active speaker is announced only when it has
 * changed and no event is queued.
 */
export class Announcer {
  text = $state("");
  #messages: string[] = [];
  #speaking = "";
  #announcedSpeaker = "";
  #timer: ReturnType<typeof setTimeout> | undefined;

  announce(message: string): void {
    this.#messages.push(message);
    this.#schedule(200);
  }

  /** Drops messages that have not been announced yet. */
  withdraw(messages: readonly string[]): void {
    this.#messages = this.#messages.filter((message) => !messages.includes(message));
  }

  /** Sets the active speaker announcement. An empty string announces nothing. */
  speaking(sentence: string): void {
    this.#speaking = sentence;
    if (sentence !== "" && sentence !== this.#announcedSpeaker) this.#schedule(throttleMs);
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #schedule(after: number): void {
    this.#timer ??= setTimeout(() => this.#flush(), after);
  }

  #flush(): void {
    this.#timer = undefined;
    if (this.#messages.length > 0) {
      // Announce only the last few events of a burst.
      this.text = this.#messages
        .slice(-4)
        .reduce((text, next) => `${text}${/[.!?。！？]$/u.test(text) ? "" : "."} ${next}`);
      this.#messages = [];
      this.#schedule(throttleMs);
    } else if (this.#speaking !== "" && this.#speaking !== this.#announcedSpeaker) {
      this.text = this.#announcedSpeaker = this.#speaking;
      this.#schedule(throttleMs);
    } else {
      // Clear the region so that identical text is announced again.
      this.text = "";
    }
  }
}
