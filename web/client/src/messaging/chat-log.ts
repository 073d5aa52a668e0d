import { MAX_REMEMBERED, PAGE } from "../core/chat-limits.js";
import type { Message } from "../core/protocol.js";

/** Exclusive bounds of `seq`. Without `after`, the newest messages are wanted. */
export interface HistoryRange {
  after?: number;
  before?: number;
}

export interface ChatLogHandlers {
  /** Fetches up to `PAGE` messages, oldest first. */
  history: (range: HistoryRange) => Promise<readonly Message[]>;
  /** Called once for each message sent after we joined. */
  message: (message: Message) => void;
  /** `messages` was replaced. */
  changed: () => void;
  /** The server no longer has a message. Returns whether it is sent again, and so leaves the list. */
  lost?: (message: Message) => boolean;
}

/** Caps memory use in long-lived tabs. Older messages remain available from `Room.history`. */
const MAX_MESSAGES = 5_000;

/**
 * A room's chat messages in the server's order. Sequence numbers are contiguous, so gaps are detected and fetched before
 * later messages are shown. Only `id` identifies a message: each side of a network partition numbers its own, and a
 * merge renumbers them. When the two disagree, the history is fetched again and replaces the list.
 */
export class ChatLog {
  readonly #handlers: ChatLogHandlers;
  #messages: readonly Message[] = [];
  /** Messages of a room that has since been recreated. Their `seq` means nothing now. */
  #earlier = new Set<Message>();
  /** IDs that were shown. A message leaves the list while we are on another side of a partition. */
  readonly #seen = new Set<string>();
  /** Highest `seq` with no gaps below it. Undefined until the first fetch. */
  #last: number | undefined;
  /** `#last` before a reconnect, until the server has confirmed that message. */
  #unconfirmed: number | undefined;
  /** The server has another history than the list. */
  #diverged = false;
  /** Messages buffered behind a gap. */
  readonly #buffered = new Map<number, Message>();
  #fetching = false;
  #refetch = false;
  /** Counts calls of `catchUp`, after which a fetch that was under way may be about another history. */
  #generation = 0;

  constructor(handlers: ChatLogHandlers) {
    this.#handlers = handlers;
  }

  get messages(): readonly Message[] {
    return this.#messages;
  }

  /** Adds a message from a notification or from the response to our own send. */
  receive(message: Message): void {
    if (message.seq === 0) return this.#addUnstored(message);
    this.#diverged ||= this.#contradicts(message);
    if (!this.#diverged && message.seq <= (this.#last ?? 0)) return; // duplicate
    this.#buffered.set(message.seq, message);
    if (this.#last !== undefined && !this.#diverged) this.#advance();
    if (this.#buffered.size > 0) this.#sync();
  }

  /** Fetches missed messages. Called after joining and after each reconnect. */
  catchUp(): void {
    this.#generation++;
    this.#unconfirmed ??= this.#last;
    if (this.#last !== undefined) this.#buffered.clear();
    this.#sync();
  }

  /** Makes the next `catchUp` replace the list, because the room was merged. */
  invalidate(): void {
    this.#diverged = true;
  }

  /** Like `invalidate`, because the room was recreated. Earlier messages stay visible. */
  restart(): void {
    this.#earlier = new Set(this.#messages);
    this.invalidate();
  }

  /** Adds older history. */
  prepend(older: readonly Message[]): void {
    const known = new Set(this.#messages.map((m) => m.id));
    const first = this.#messages[0]?.seq ?? this.#last ?? 0;
    const fresh = older.filter((m) => !known.has(m.id) && m.seq < first);
    if (fresh.length > 0) this.#show([...fresh, ...this.#messages], []);
  }

  #sync(): void {
    this.#refetch = this.#fetching;
    if (this.#fetching) return;
    this.#fetching = true;
    void this.#fetch().finally(() => {
      this.#fetching = false;
      if (this.#refetch) this.#sync();
    });
  }

  async #fetch(): Promise<void> {
    const [generation, from, reloads] = [this.#generation, this.#unconfirmed ?? this.#last, this.#diverged];
    const covered = new Set(this.#buffered.values());
    const shown = this.#last ?? 0;
    let found: readonly Message[];
    try {
      if (from === undefined) found = await this.#handlers.history({});
      else if (reloads) found = await this.#fetchBackwards();
      else found = await this.#handlers.history({ after: Math.max(0, from - 1) });
    } catch {
      // The connection was lost (catchUp runs again on reconnect) or history is unavailable. Show what we have.
      if (generation === this.#generation) this.#showBuffered();
      return;
    }
    if (generation !== this.#generation) return;
    this.#unconfirmed = undefined;
    if (from === undefined) this.#begin(found);
    else if (reloads) this.#replace(found, covered);
    else this.#extend(found, shown);
  }

  /** Fetches back to the list's start. A message in its old place does not prove that those before it are. */
  async #fetchBackwards(): Promise<Message[]> {
    let found: Message[] = [];
    for (;;) {
      const page = await this.#handlers.history(found[0] ? { before: found[0].seq } : {});
      found = [...page, ...found];
      if (page.length < PAGE || found.length >= MAX_MESSAGES || this.#precedesList(page[0]!)) return found;
    }
  }

  /** Applies the initial load: only messages that arrived during the fetch count as new. */
  #begin(found: readonly Message[]): void {
    const live = Math.min(...this.#buffered.keys());
    const old = found.filter((m) => m.seq < live);
    for (const m of found.slice(old.length)) this.#buffered.set(m.seq, m);
    this.#diverged = false;
    this.#last = old.at(-1)?.seq ?? (Number.isFinite(live) ? live - 1 : 0);
    if (old.length > 0) this.#show(old, []);
    this.#advance();
    this.#refetch ||= this.#buffered.size > 0;
  }

  /** Applies a page that overlaps the list. The server must have the same messages, at least up to the `seq` `shown`. */
  #extend(found: readonly Message[], shown: number): void {
    const last = this.#last ?? 0;
    const differs = (m: Message) => (m.seq <= last ? !this.#holds(m) : this.#contradicts(m));
    const endsEarly = found.length < PAGE && (found.at(-1)?.seq ?? 0) < shown;
    this.#diverged ||= endsEarly || found.some(differs);
    if (this.#diverged) return this.#sync();
    for (const m of found) if (m.seq > last) this.#buffered.set(m.seq, m);
    // The server no longer has what is missing among the messages that it returned.
    this.#advance(found.at(-1)?.seq);
    if (found.length >= PAGE) this.#sync();
    // A gap that opened during the fetch has yet to be asked for.
    else if (!this.#refetch) this.#advance(Infinity);
  }

  /** Replaces the list from the first of `found` on. `covered` was buffered before the fetch. */
  #replace(found: readonly Message[], covered: ReadonlySet<Message>): void {
    const ids = new Set(found.map(({ id }) => id));
    const missing = this.#messages.filter(({ id }) => !ids.has(id));
    const unstored = missing.filter(({ seq }) => seq === 0);
    // An empty result replaces nothing: a persistent room may retain no history.
    const isOlder = (m: Message) => this.#earlier.has(m) || m.seq < (found[0]?.seq ?? Infinity);
    const older = missing.filter((m) => m.seq > 0 && isOlder(m));
    const gone = missing.filter((m) => m.seq > 0 && !isOlder(m));
    const fresh = found.filter((m) => {
      if (this.#seen.has(m.id) || this.#precedesList(m)) return false;
      // A message that was resent across a partition has an ID from each side, and a merge retains one.
      const twin = gone.findIndex(({ user, text }) => user.id === m.user.id && text === m.text);
      if (twin >= 0) gone.splice(twin, 1);
      return twin < 0;
    });
    const lost = found.length > 0 ? gone : older.filter((m) => !this.#earlier.has(m));
    const resent = lost.filter((m) => this.#handlers.lost?.(m));
    const later = [...this.#buffered.values()].filter((m) => !covered.has(m));
    this.#buffered.clear();
    this.#diverged = false;
    this.#last = found.at(-1)?.seq ?? 0;
    this.#show([...older.filter((m) => !resent.includes(m)), ...found, ...unstored], fresh);
    for (const message of later) this.receive(message);
  }

  /** Shows the buffered messages without the history. The list is compared with it at the next fetch. */
  #showBuffered(): void {
    if (this.#diverged) this.#last = 0;
    else if (this.#last) this.#unconfirmed ??= this.#last;
    this.#last ??= 0;
    this.#advance(Infinity);
  }

  /** Appends buffered messages up to the first gap. Gaps below the `seq` `across` are skipped. */
  #advance(across = 0): void {
    const fresh: Message[] = [];
    for (const message of [...this.#buffered.values()].sort((a, b) => a.seq - b.seq)) {
      if (message.seq > Math.max(across, (this.#last ?? 0) + 1)) break;
      this.#buffered.delete(message.seq);
      this.#last = message.seq;
      fresh.push(message);
    }
    if (fresh.length === 0) return;
    const ids = new Set(fresh.map(({ id }) => id));
    this.#show([...this.#messages.filter(({ id }) => !ids.has(id)), ...fresh], fresh);
  }

  /** Shows a message that a persistent room could not store yet. It is delivered again with a `seq`. */
  #addUnstored(message: Message): void {
    if (!this.#seen.has(message.id)) this.#show([...this.#messages, message], [message]);
  }

  #holds({ id, seq }: Message): boolean {
    return this.#messages.some((m) => m.seq === seq && m.id === id);
  }

  /** Whether the list has this message under another `seq`, or another message under this one. */
  #contradicts({ id, seq }: Message): boolean {
    return this.#messages.some((m) => (m.id === id) !== (m.seq === seq) && m.seq > 0 && !this.#earlier.has(m));
  }

  /** `seq` alone does not tell, because the list may be of another history. */
  #precedesList({ seq, time }: Message): boolean {
    const first = this.#messages[0];
    return first !== undefined && seq < first.seq && time <= first.time;
  }

  /** Replaces the list, and emits those of `fresh` that were never shown. */
  #show(messages: readonly Message[], fresh: readonly Message[]): void {
    const unseen = unique(fresh).filter(({ id }) => !this.#seen.has(id));
    for (const { id } of messages) this.#seen.add(id);
    for (const id of this.#seen) {
      if (this.#seen.size <= MAX_REMEMBERED) break;
      this.#seen.delete(id);
    }
    this.#messages = unique(messages).slice(-MAX_MESSAGES);
    this.#handlers.changed();
    for (const message of unseen) this.#handlers.message(message);
  }
}

/** Pages that were fetched on either side of a merge can repeat a message. */
function unique(messages: readonly Message[]): Message[] {
  const ids = new Set<string>();
  return messages.filter(({ id }) => !ids.has(id) && ids.add(id));
}
