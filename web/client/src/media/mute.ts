export interface MuteHandlers {
  send: (muted: boolean) => Promise<unknown>;
  /** Milliseconds by which the server's notification may trail its response. */
  delay: () => number;
  /** `muted` changed, locally or from the server. */
  changed: (muted: boolean) => void;
}

/**
 * The local mute state. Changes apply immediately and are sent one at a time. The server's state (a host's mute)
 * applies only when no local change is in flight. The server can mute but never unmute.
 */
export class Mute {
  readonly #handlers: MuteHandlers;
  #muted: boolean;
  /** The user is reported to the server as muted, although they have not muted. */
  #withheld = false;
  /** The server may have the user as muted for that reason, so its roster would not show a host's mute. */
  #mayHideHostMute = false;
  #atServer: boolean;
  #sending: Promise<void> | undefined;
  #settling: ReturnType<typeof setTimeout> | undefined;
  #closed = false;

  constructor(muted: boolean, atServer: boolean, handlers: MuteHandlers) {
    this.#muted = muted;
    this.#atServer = atServer;
    this.#handlers = handlers;
    this.#reconcile();
  }

  get muted(): boolean {
    return this.#muted;
  }

  /** Whether a host's mute would have gone unnoticed while the connection was down. */
  get mayMissHostMute(): boolean {
    return this.#mayHideHostMute && !this.#muted;
  }

  /** Resolves once acknowledged. If the server refuses, it rejects and we stay muted. */
  set(muted: boolean): Promise<void> {
    if (muted !== this.#muted) {
      this.#muted = muted;
      this.#handlers.changed(muted);
    }
    return this.#sync();
  }

  /** Shows the user to the others as muted, while their microphone delivers nothing. */
  withhold(withheld: boolean): void {
    this.#withheld = withheld;
    this.#mayHideHostMute ||= withheld;
    if (!this.#muted) this.#sync().catch(() => undefined); // retried on the next notification
  }

  /** A host has muted the user. While they are withheld, the roster does not show that. */
  receiveHostMute(): void {
    if (this.#withheld && !this.#muted) this.#adopt();
  }

  /** Applies the state from the server's roster. */
  receive(muted: boolean): void {
    this.#atServer = muted;
    if (!this.#sending && this.#settling === undefined) this.#reconcile();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#settling);
  }

  get #reported(): boolean {
    return this.#muted || this.#withheld;
  }

  #sync(): Promise<void> {
    if (this.#sending) return this.#sending;
    // Earlier notifications refer to the previous change.
    clearTimeout(this.#settling);
    this.#settling = undefined;
    this.#sending = this.#send().finally(() => {
      this.#sending = undefined;
      if (this.#closed) return;
      this.#settling = setTimeout(() => {
        this.#settling = undefined;
        this.#reconcile();
      }, this.#handlers.delay());
    });
    return this.#sending;
  }

  async #send(): Promise<void> {
    for (let sent: boolean | undefined; sent !== this.#reported;) {
      sent = this.#reported;
      try {
        await this.#handlers.send(sent);
        this.#atServer = sent;
        this.#mayHideHostMute = this.#withheld;
      } catch (error) {
        if (sent !== this.#reported) continue;
        if (!sent) this.#adopt();
        throw error;
      }
    }
  }

  #reconcile(): void {
    if (this.#atServer === this.#reported) return;
    if (this.#atServer) this.#adopt();
    else this.#sync().catch(() => undefined); // retried on the next notification
  }

  #adopt(): void {
    this.#muted = true;
    this.#handlers.changed(true);
  }
}
