/** An exclusive client's entry into a room. The greatest `claim` is the newest, as on the server. */
export interface TabClaim {
  readonly server: string;
  readonly user: string;
  readonly room: string;
  readonly claim: number;
}

export interface TabClaimHandlers {
  /** The client's claim. The user changes if a guest signs in. */
  own: () => TabClaim;
  /** Whether a room is that of one of the user's calls. */
  isOwnCall: (room: string) => boolean;
  displaced: (to: string) => void;
}

/**
 * Keeps one exclusive client of this origin in voice, without the server. Tabs share a microphone, so this holds for
 * different users too, unless they are in one room or call, where each sees the other.
 */
export class TabClaims {
  readonly #handlers: TabClaimHandlers;
  #channel: BroadcastChannel | undefined;

  constructor(handlers: TabClaimHandlers) {
    this.#handlers = handlers;
    try {
      this.#channel = new BroadcastChannel("hubbub.voice");
      this.#channel.onmessage = ({ data }: MessageEvent<TabClaim>) => this.#receive(data);
    } catch {
      // Firefox throws in cross-site frames when third-party cookies are blocked. The server's rule still applies.
    }
    this.announce();
  }

  announce(): void {
    this.#channel?.postMessage(this.#handlers.own());
  }

  close(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }

  #receive(other: TabClaim): void {
    const own = this.#handlers.own();
    const isShared = other.server === own.server && (other.room === own.room || this.#handlers.isOwnCall(other.room));
    if (isShared && other.user !== own.user) return;
    if (other.claim > own.claim) this.#handlers.displaced(other.room);
    else if (other.claim < own.claim) this.announce();
  }
}
