import type { Message } from "../core/protocol.js";

export interface ChatLogHandlers {
  /** Fetches up to 200 messages, oldest first: those following `after`, or the latest. */
  history: (after: number | undefined) => Promise<readonly Message[]>;
  /** Called in order for each message sent after we joined. */
  message: (message: Message) => void;
  /** `messages` was replaced. */
  changed: () => void;
}

/** Caps memory use in long-lived tabs. Older messages remain available from `Room.history`. */
const MAX_MESSAGES = 5_000;

/**
 * A room's chat messages in order. Sequence numbers are contiguous, so gaps are detected and fetched before later
 * messages are shown.
 */
export class ChatLog {
  readonly #handlers: ChatLogHandlers;
  #messages: readonly Message[] = [];
  /** Highest `seq` with no gaps below it. Undefined until the first fetch. */
  #last: number | undefined;
  /** Messages buffered behind a gap. */
  readonly #buffered = new Map<number, Message>();
  #fetching: Promise<void> | undefined;
  #refetch = false;
  /** Counts restarts, after which a fetch that was under way is about the previous room. */
  #numbering = 0;

  constructor(handlers: ChatLogHandlers) {
    this.#handlers = handlers;
  }

  get messages(): readonly Message[] {
    return this.#messages;
  }

  /** Adds a message from a notification or from the response to our own send. */
  receive(message: Message): void {
    if (message.seq === 0) return this.#addUnstored(message);
    if (this.#last !== undefined && message.seq <= this.#last) return; // duplicate
    this.#buffered.set(message.seq, message);
    if (this.#last === undefined) return this.catchUp();
    this.#advance();
    if (this.#buffered.size > 0) this.catchUp();
  }

  /** Fetches missed messages. Called after joining and after each reconnect. */
  catchUp(): void {
    if (this.#fetching) {
      this.#refetch = true;
      return;
    }
    this.#fetching = this.#fetch().finally(() => {
      this.#fetching = undefined;
      if (!this.#refetch) return;
      this.#refetch = false;
      this.catchUp();
    });
  }

  /** Restarts numbering because the room was recreated. Earlier messages stay visible. */
  restart(): void {
    this.#numbering++;
    this.#last = 0;
    this.#buffered.clear();
  }

  /** Adds older history. */
  prepend(older: readonly Message[]): void {
    const known = new Set(this.#messages.map((m) => m.id));
    const first = this.#messages[0]?.seq ?? this.#last ?? 0;
    const fresh = older.filter((m) => !known.has(m.id) && m.seq < first);
    if (fresh.length > 0) this.#show([...fresh, ...this.#messages]);
  }

  async #fetch(): Promise<void> {
    const [after, numbering] = [this.#last, this.#numbering];
    let found: readonly Message[];
    try {
      found = await this.#handlers.history(after);
    } catch {
      // The connection was lost (catchUp runs again on reconnect) or history is unavailable. Show what we have.
      if (numbering === this.#numbering) this.#skip();
      return;
    }
    if (numbering !== this.#numbering) return; // catchUp was called again
    if (after === undefined) {
      // Initial load: only messages that arrived during the fetch count as new.
      const live = Math.min(...this.#buffered.keys());
      const old = found.filter((m) => m.seq < live);
      for (const m of found.slice(old.length)) this.#buffered.set(m.seq, m);
      this.#last = old.at(-1)?.seq ?? (Number.isFinite(live) ? live - 1 : 0);
      if (old.length > 0) this.#show(old);
    } else {
      // Notifications may have brought some of them meanwhile.
      const last = this.#last ?? after;
      for (const m of found) if (m.seq > last) this.#buffered.set(m.seq, m);
      // The server no longer has anything older than the first message it returned.
      if (found[0]) this.#last = Math.max(last, found[0].seq - 1);
    }
    this.#advance();
    if (this.#buffered.size > 0) {
      // A gap that opened during the fetch has yet to be asked for.
      if (found.length > 0) this.#refetch = true;
      else if (!this.#refetch) this.#skip();
    }
  }

  /** Skips the current gap. */
  #skip(): void {
    const from = this.#last ?? 0;
    const next = Math.min(...this.#buffered.keys());
    this.#last = Math.max(from, Number.isFinite(next) ? next - 1 : from);
    this.#advance();
  }

  #advance(): void {
    const fresh: Message[] = [];
    for (;;) {
      const message = this.#buffered.get((this.#last ?? 0) + 1);
      if (!message) break;
      this.#buffered.delete(message.seq);
      this.#last = message.seq;
      fresh.push(message);
    }
    if (fresh.length === 0) return;
    const numbered = new Set(fresh.map(({ id }) => id));
    const unstored = this.#messages.filter(({ seq, id }) => seq === 0 && numbered.has(id));
    this.#show([...this.#messages.filter((message) => !unstored.includes(message)), ...fresh]);
    for (const message of fresh) if (!unstored.some(({ id }) => id === message.id)) this.#handlers.message(message);
  }

  /** Shows a message that a persistent room could not store yet. It is delivered again with a `seq`. */
  #addUnstored(message: Message): void {
    if (this.#messages.some(({ id }) => id === message.id)) return;
    this.#show([...this.#messages, message]);
    this.#handlers.message(message);
  }

  #show(messages: readonly Message[]): void {
    this.#messages = messages.length > MAX_MESSAGES ? messages.slice(-MAX_MESSAGES) : messages;
    this.#handlers.changed();
  }
}
