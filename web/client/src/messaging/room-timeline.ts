import { Emitter } from "../core/emitter.js";
import { toHubbubError } from "../core/errors.js";
import { newNonce } from "./nonce.js";
import type { HistoryOptions, RoomEvents } from "../media/room-options.js";
import type { Message, User } from "../core/protocol.js";
import type { Timeline, TimelineEvents, TimelinePost } from "./timeline.js";

/** The chat interface of `Room`. */
export interface RoomTexts {
  readonly self: { readonly user: string; readonly name: string };
  readonly messages: readonly Message[];
  /** The `seq` of the oldest loaded message, if that may be missing from `messages`. */
  readonly firstSeq?: number | undefined;
  on<K extends "message" | "messages">(event: K, listener: RoomEvents[K]): () => void;
  chat(text: string): Promise<Message>;
  history(options?: HistoryOptions): Promise<readonly Message[]>;
}

const PAGE = 50;

/** The chat of an ephemeral room. It is discarded with the room. */
export class RoomTimeline extends Emitter<TimelineEvents> implements Timeline {
  readonly typing: readonly User[] = [];
  readonly hasNewer = false;
  readonly #room: RoomTexts;
  readonly #stops: (() => void)[];
  /** Pending outgoing messages. */
  #sending: readonly TimelinePost[] = [];
  /** By message ID. */
  #known = new Map<string, TimelinePost>();
  #posts: readonly TimelinePost[] = [];
  #nothingOlder = false;

  constructor(room: RoomTexts) {
    super();
    this.#room = room;
    this.#stops = [
      room.on("messages", () => this.#read()),
      room.on("message", (message) => {
        if (message.user.id !== room.self.user) this.emit("post", this.#postOf(message));
      }),
    ];
    this.#read();
  }

  get posts(): readonly TimelinePost[] {
    return this.#posts;
  }

  get hasOlder(): boolean {
    const first = this.#room.messages[0];
    return !this.#nothingOlder && first !== undefined && (this.#room.firstSeq ?? first.seq) !== 1;
  }

  async older(): Promise<void> {
    const first = this.#room.messages[0]?.seq;
    const found = await this.#room.history({ limit: PAGE, ...(first !== undefined && { before: first }) });
    this.#nothingOlder = found.length < PAGE;
    this.#read();
  }

  async newer(): Promise<void> {}
  async newest(): Promise<void> {}

  send(text: string): void {
    const { user: id, name } = this.#room.self;
    const draft: TimelinePost = {
      conversation: "",
      seq: 0,
      change: 0,
      from: { id, name },
      time: Date.now(),
      kind: "text",
      text,
      key: newNonce(),
      status: "sending",
    };
    this.#sending = [...this.#sending, draft];
    this.#read();
    void this.#deliver(draft);
  }

  /** Adds a message that an earlier page could not send, as failed. */
  restore({ key, text, time }: Pick<TimelinePost, "key" | "text" | "time">): void {
    if (this.#posts.some((post) => post.key === key)) return;
    const { user: id, name } = this.#room.self;
    const from = { id, name };
    const post: TimelinePost = {
      key,
      text,
      time,
      conversation: "",
      seq: 0,
      change: 0,
      from,
      kind: "text",
      status: "failed",
    };
    this.#sending = [...this.#sending, post];
    this.#read();
  }

  retry(key: string): void {
    const failed = this.#sending.find((post) => post.key === key && post.status === "failed");
    if (!failed) return;
    const { error: _, ...draft } = failed;
    void this.#deliver(this.#change(draft, "sending"));
  }

  discard(key: string): void {
    this.#sending = this.#sending.filter((post) => post.key !== key);
    this.#read();
  }

  /** Unsubscribes from the room. */
  close(): void {
    for (const stop of this.#stops) stop();
  }

  async #deliver(draft: TimelinePost): Promise<void> {
    try {
      await this.#room.chat(draft.text);
      this.discard(draft.key);
    } catch (cause) {
      this.#change({ ...draft, error: toHubbubError(cause) }, "failed");
    }
  }

  #change(draft: TimelinePost, status: TimelinePost["status"]): TimelinePost {
    const changed = { ...draft, status };
    this.#sending = this.#sending.map((post) => (post.key === draft.key ? changed : post));
    this.#read();
    return changed;
  }

  #read(): void {
    const known = new Map(this.#room.messages.map((message) => [message.id, this.#postOf(message)]));
    this.#known = known;
    this.#posts = [...known.values(), ...this.#sending];
    this.emit("posts");
  }

  #postOf(message: Message): TimelinePost {
    const { id, seq, user, text, time, nameCheck } = message;
    const known = this.#known.get(id);
    if (known) return known.seq === seq && known.text === text ? known : { ...known, seq, text };
    // An outgoing message appears in the room just before `chat` resolves.
    const draft =
      user.id === this.#room.self.user && this.#sending.find((post) => post.status === "sending" && post.text === text);
    if (draft) this.#sending = this.#sending.filter((post) => post !== draft);
    return {
      conversation: "",
      seq,
      change: 0,
      from: user,
      ...(nameCheck && { nameCheck }),
      time,
      kind: "text",
      text,
      key: draft ? draft.key : id,
      status: "sent",
    };
  }
}
