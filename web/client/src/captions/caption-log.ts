import type { Caption, CaptionGap, CaptionPending, User } from "../core/protocol.js";

/** The length of `Captions.lines`. */
const MAX_LINES = 200;
/** Gaps have room beside the lines, so that a failing service does not evict the text. */
const MAX_ENTRIES = 3 * MAX_LINES;
/** Milliseconds after which an announced caption is missing. The server resolves its own within 30 s. */
const PENDING_LIFETIME = 35_000;
/** Milliseconds without an update after which the rest of a partial caption is missing. */
const PARTIAL_LIFETIME = 15_000;

/** Speech for which the reader has no text. */
export interface MissingCaption {
  readonly id: string;
  /**
   * The cause of the server's `caption_gap`, or:
   * - `not_captioned`: the server does not transcribe, and no text came from the speaker's device
   * - `disconnected`: we lost the connection, and may have missed anyone's captions
   */
  readonly missing: CaptionGap["cause"] | "not_captioned" | "disconnected";
  /** The speaker. Absent for `disconnected`. */
  readonly participant?: string;
  readonly user?: User;
  /** In Unix milliseconds. */
  readonly time: number;
  /** How many gaps of this speaker and cause it stands for, with no caption between them. */
  readonly count: number;
}

/** One line of `Captions.entries`. A gap has `missing`. */
export type CaptionEntry = Caption | MissingCaption;

/** @internal What a reader has received, is waiting for, and has missed. Everything awaited becomes text or a gap. */
export class CaptionLog {
  lines: readonly Caption[] = [];
  entries: readonly CaptionEntry[] = [];
  pending: readonly CaptionPending[] = [];
  readonly #changed: () => void;
  /** In the order of arrival, with gaps not yet merged, since a late caption replaces only its own. */
  readonly #entries = new Map<string, CaptionEntry>();
  readonly #pending = new Map<string, CaptionPending>();
  readonly #timers = new Map<string, ReturnType<typeof setTimeout>>();
  #interruptions = 0;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** Notes that a caption is coming. */
  expect(pending: CaptionPending): void {
    const { id } = pending;
    if (this.#entries.has(id) || this.#pending.has(id)) return;
    this.#pending.set(id, pending);
    this.#expire(id, PENDING_LIFETIME, () => this.miss(pending, "slow"));
    this.#publish();
  }

  add(caption: Caption): void {
    const { id } = caption;
    this.#entries.delete(restOf(id));
    this.#put(caption);
    if (caption.final) return;
    this.#expire(id, PARTIAL_LIFETIME, () => {
      if (!this.#entries.has(id)) return;
      this.#entries.set(id, { ...caption, final: true });
      this.miss({ ...caption, id: restOf(id) }, "interrupted");
    });
  }

  miss({ id, participant, user, time }: CaptionPending, missing: MissingCaption["missing"]): void {
    this.#put({ id, missing, participant, user, time, count: 1 });
  }

  /** The awaited speech had no words. */
  cancel(id: string): void {
    if (!this.#pending.has(id)) return;
    this.#settle(id);
    this.#publish();
  }

  /** The connection was lost, with the captions that were on their way. */
  interrupt(): void {
    for (const pending of this.pending) this.miss(pending, "interrupted");
    this.#put({ id: `disconnected ${++this.#interruptions}`, missing: "disconnected", time: Date.now(), count: 1 });
  }

  /** Forgets everything, without a notification. */
  clear(): void {
    this.close();
    this.#entries.clear();
    [this.lines, this.entries] = [[], []];
  }

  /** Stops waiting, and keeps the entries. */
  close(): void {
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
    this.#pending.clear();
    this.pending = [];
  }

  #put(entry: CaptionEntry): void {
    this.#settle(entry.id);
    this.#entries.set(entry.id, entry);
    if (this.#entries.size > MAX_ENTRIES) this.#entries.delete(this.#entries.keys().next().value!);
    this.#publish();
  }

  #settle(id: string): void {
    clearTimeout(this.#timers.get(id));
    this.#timers.delete(id);
    this.#pending.delete(id);
  }

  #expire(id: string, delay: number, expired: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(id);
      expired();
    }, delay);
    this.#timers.set(id, timer);
  }

  #publish(): void {
    const all = [...this.#entries.values()];
    this.lines = all.filter((entry) => "text" in entry).slice(-MAX_LINES);
    this.entries = mergeGaps(all).slice(-MAX_LINES);
    this.pending = [...this.#pending.values()];
    this.#changed();
  }
}

/** The ID of the gap after a partial caption that was never completed. */
function restOf(id: string): string {
  return `rest of ${id}`;
}

/** Keeps one gap for each speaker and cause between two captions, so that gaps do not push the text out of view. */
function mergeGaps(entries: readonly CaptionEntry[]): CaptionEntry[] {
  const merged: CaptionEntry[] = [];
  const positions = new Map<string, number>();
  for (const entry of entries) {
    if (!("missing" in entry)) {
      positions.clear();
      merged.push(entry);
      continue;
    }
    const key = `${entry.missing} ${entry.participant ?? ""}`;
    const position = positions.get(key) ?? merged.length;
    const first = merged[position] as MissingCaption | undefined;
    merged[position] = first ? { ...first, count: first.count + 1 } : entry;
    positions.set(key, position);
  }
  return merged;
}
