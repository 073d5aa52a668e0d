import type { TimelinePost } from "./timeline.js";

/** Maximum messages in the window. Scrolling further evicts from the opposite end. */
const HELD = 400;
/** Maximum buffered out-of-order messages. Dropped ones are refetched. */
const AHEAD = 200;

interface Part {
  /** Whether older messages exist. */
  older: boolean;
  /** Whether it includes the newest message. */
  live: boolean;
  /** The conversation's latest `seq`, whose message may have expired. */
  last?: number;
}

/** A contiguous window of a conversation's messages, ordered by `seq`. Tolerates reordering and duplicates. */
export class PostLog {
  #posts: readonly TimelinePost[] = [];
  /** The window is contiguous up to this `seq`. */
  #last = 0;
  /** Messages received after a gap, or while an older window is shown. */
  readonly #clockOffset = new Map<number, TimelinePost>();
  #loaded = false;
  #live = false;
  #hasOlder = false;

  get posts(): readonly TimelinePost[] {
    return this.#posts;
  }

  /** Whether a window has been loaded. */
  get loaded(): boolean {
    return this.#loaded;
  }

  /** Whether `posts` includes the newest message. */
  get live(): boolean {
    return this.#live;
  }

  get hasOlder(): boolean {
    return this.#hasOlder;
  }

  /** The `seq` at the end of the window. */
  get last(): number {
    return this.#last;
  }

  /** Whether messages are missing between `last` and a buffered one. */
  get hasGap(): boolean {
    return this.#live && this.#clockOffset.size > 0;
  }

  has(seq: number): boolean {
    return this.#indexOf(seq) >= 0;
  }

  /** Replaces the window. Returns the buffered messages appended to it. */
  show(posts: readonly TimelinePost[], { older, live, last = 0 }: Part): readonly TimelinePost[] {
    this.#posts = posts;
    this.#last = posts.at(-1)?.seq ?? last;
    this.#hasOlder = older;
    this.#loaded = true;
    this.#live = live;
    return this.#advance();
  }

  prepend(posts: readonly TimelinePost[], older: boolean): void {
    const first = this.#posts[0]?.seq ?? Infinity;
    this.#posts = [...posts.filter(({ seq }) => seq < first), ...this.#posts];
    this.#hasOlder = older;
    if (this.#posts.length <= HELD) return;
    this.#posts = this.#posts.slice(0, HELD);
    this.#last = this.#posts.at(-1)!.seq;
    this.#live = false;
  }

  /** Appends the messages after `last`. Gaps between them are messages that no longer exist. */
  append(posts: readonly TimelinePost[], live: boolean): readonly TimelinePost[] {
    const fresh = posts.filter(({ seq }) => seq > this.#last);
    this.#posts = [...this.#posts, ...fresh];
    this.#last = fresh.at(-1)?.seq ?? this.#last;
    this.#live = live;
    return [...fresh, ...this.#advance()];
  }

  /** Evicts the oldest messages. Call it while the newest are in view. */
  trim(): boolean {
    if (!this.#live || this.#posts.length <= HELD) return false;
    this.#posts = this.#posts.slice(-HELD / 2);
    this.#hasOlder = true;
    return true;
  }

  /** Drops the messages from before a time. Returns whether there were any. */
  expire(before: number): boolean {
    const left = this.#posts.filter(({ time }) => time >= before);
    if (left.length === this.#posts.length) return false;
    this.#posts = left;
    this.#hasOlder = false;
    return true;
  }

  /** Skips the missing messages. */
  skipGap(): readonly TimelinePost[] {
    if (!this.hasGap) return [];
    this.#last = Math.min(...this.#clockOffset.keys()) - 1;
    return this.#advance();
  }

  /** Handles a new or changed message. Returns the messages added to the window: none for a duplicate or after a gap. */
  receive(post: TimelinePost): readonly TimelinePost[] {
    if (this.#change(post)) return [];
    if (this.#loaded && post.seq <= this.#last) return []; // before the window
    const early = this.#clockOffset.get(post.seq);
    if (!early || post.change > early.change) this.#clockOffset.set(post.seq, post);
    if (this.#clockOffset.size > AHEAD) this.#clockOffset.delete(Math.min(...this.#clockOffset.keys()));
    return this.#advance();
  }

  /** Updates a message in the window if this version is newer. Returns whether it is in the window. */
  #change(post: TimelinePost): boolean {
    const at = this.#indexOf(post.seq);
    if (at < 0) return false;
    const known = this.#posts[at]!;
    if (post.change > known.change) this.#posts = this.#posts.with(at, { ...post, key: known.key });
    return true;
  }

  #advance(): readonly TimelinePost[] {
    for (const post of this.#clockOffset.values()) {
      if (post.seq > this.#last) continue;
      this.#change(post); // changed during the fetch
      this.#clockOffset.delete(post.seq);
    }
    if (!this.#live) return [];
    const fresh: TimelinePost[] = [];
    for (let next = this.#clockOffset.get(this.#last + 1); next; next = this.#clockOffset.get(this.#last + 1)) {
      this.#clockOffset.delete(next.seq);
      this.#last = next.seq;
      fresh.push(next);
    }
    if (fresh.length > 0) this.#posts = [...this.#posts, ...fresh];
    return fresh;
  }

  #indexOf(seq: number): number {
    let [low, high] = [0, this.#posts.length - 1];
    while (low <= high) {
      const middle = (low + high) >> 1;
      const found = this.#posts[middle]!.seq;
      if (found === seq) return middle;
      if (found < seq) low = middle + 1;
      else high = middle - 1;
    }
    return -1;
  }
}
