import type { ConversationTimeline, RoomTimeline, TimelinePost } from "@hubbub/client";
import { isWhisperCommand, mayHoldSecret } from "../../text/private-text";
import { maxDraftLength, type Drafts } from "../app/drafts";

export type SendingTimeline = ConversationTimeline | RoomTimeline;

const isUnsent = ({ status }: TimelinePost) => status === "sending" || status === "failed";
const outboxes = new WeakMap<SendingTimeline, Outbox>();

/**
 * Stores a timeline's unconfirmed messages, so that after a reload they show as failed, and can be retried. It follows
 * the timeline also after its chat has closed, since a message may be confirmed later.
 */
export class Outbox {
  /** What the keys of its drafts start with. A message's own key follows. */
  prefix = "";
  readonly #drafts: Drafts;
  readonly #timeline: SendingTimeline;
  readonly #self: () => string;
  /** The drafts' keys, by message. */
  readonly #stored = new Map<string, string>();
  /** For a restored message, `Draft.after`. */
  readonly #restored = new Map<string, number>();

  static of(timeline: SendingTimeline, drafts: Drafts, self: () => string): Outbox {
    const outbox = outboxes.get(timeline) ?? new Outbox(timeline, drafts, self);
    outboxes.set(timeline, outbox);
    return outbox;
  }

  private constructor(timeline: SendingTimeline, drafts: Drafts, self: () => string) {
    this.#timeline = timeline;
    this.#drafts = drafts;
    this.#self = self;
    timeline.on("posts", () => this.#save());
  }

  has(message: string): boolean {
    return this.#stored.has(message);
  }

  /** Adds the messages that other pages have left. */
  restore(): void {
    const found = this.#drafts.keys(this.prefix).flatMap((name) => {
      const draft = this.#drafts.get(name);
      return draft ? { ...draft, name, key: name.slice(this.prefix.length) } : [];
    });
    for (const { name, key, text, reply, picked, after = 0, at } of found.sort((a, b) => a.at - b.at)) {
      if (this.#stored.has(key)) continue;
      this.#stored.set(key, name);
      this.#restored.set(key, after);
      const optional = { ...(reply !== undefined && { reply }), ...(picked && { mentionNames: picked }) };
      this.#timeline.restore({ key, text, time: at, parseMentions: true, ...optional });
    }
  }

  /** Drops the failed messages that another tab has sent or discarded. */
  follow(): void {
    for (const { key, status } of this.#timeline.posts) {
      const name = this.#stored.get(key);
      if (status === "failed" && name !== undefined && !this.#drafts.get(name)) this.#timeline.discard(key);
    }
  }

  #save(): void {
    const { posts } = this.#timeline;
    const unsent = posts.filter(isUnsent);
    for (const [key, name] of this.#stored) {
      if (unsent.some((post) => post.key === key)) continue;
      this.#drafts.delete(name);
      this.#stored.delete(key);
      this.#restored.delete(key);
    }
    for (const { key, text, reply, mentionNames: picked, status } of unsent) {
      const restoredAfter = this.#restored.get(key);
      if (restoredAfter !== undefined) {
        // Only the confirmation was lost.
        const arrived = posts.some(
          (post) => post.seq > restoredAfter && post.from.id === this.#self() && post.text === text,
        );
        if (arrived && status === "failed") return this.#timeline.discard(key);
      } else if (!this.#stored.has(key) && isStorable(text)) {
        const after = posts.findLast(({ seq }) => seq > 0)?.seq ?? 0;
        if (this.#drafts.set(this.prefix + key, { text, reply, picked, after }))
          this.#stored.set(key, this.prefix + key);
      }
    }
  }
}

function isStorable(text: string): boolean {
  return text !== "" && text.length <= maxDraftLength && !mayHoldSecret(text) && !isWhisperCommand(text);
}
