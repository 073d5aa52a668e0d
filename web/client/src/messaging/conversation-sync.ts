import type { Session } from "../connection/session.js";
import type { HubbubError } from "../core/errors.js";
import type { Conversations } from "./conversations.js";

/** Milliseconds before retrying a failed sync. */
const RETRY_DELAY = 5_000;

/** Loads the conversations of whoever is connected, and retries while the server's database is unavailable. */
export class ConversationSync {
  readonly #conversations: Pick<Conversations, "connected" | "forget">;
  readonly #session: Pick<Session, "known" | "link">;
  /** ID of the user whose conversations are loaded. */
  #user: string | undefined;

  constructor(conversations: Pick<Conversations, "connected" | "forget">, session: Pick<Session, "known" | "link">) {
    this.#conversations = conversations;
    this.#session = session;
  }

  run(): void {
    const { known, link } = this.#session;
    if (this.#user !== undefined && this.#user !== known?.user.id) this.#conversations.forget();
    this.#user = known?.user.id;
    this.#conversations.connected().catch((error: HubbubError) => {
      // If the connection is lost, the next one syncs again.
      if (error.code === 503)
        setTimeout(() => link === this.#session.link && link && this.run(), error.retryAfter ?? RETRY_DELAY);
    });
  }
}
