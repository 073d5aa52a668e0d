import { ChangeCursor } from "./change-cursor.js";
import { Emitter } from "../core/emitter.js";
import { toHubbubError } from "../core/errors.js";
import type { Post, User } from "../core/protocol.js";
import { asSent } from "../keylink/guard.js";
import { newNonce } from "./nonce.js";
import { PostLog } from "./post-log.js";
import type { NotifyFn, Params, RequestFn, Result } from "../connection/rpc-types.js";
import type { MentionOptions, SendOptions, Timeline, TimelineEvents, TimelinePost } from "./timeline.js";
import { Typing } from "./typing.js";
import type { Upload } from "./upload.js";

/** The connection as conversations use it. */
export interface Requests {
  /** Whether the application has got the whisper with this ID. */
  hasWhisper?: (id: string) => boolean;
  request: RequestFn;
  notify: NotifyFn;
  /** The local user, once connected. */
  self: () => User | undefined;
  /** The users whom the local user has blocked. */
  blocked?: () => readonly User[];
}

/** Page sizes for scrolling and for catching up. */
const PAGE = 50;
const CATCH_UP_PAGE = 200;
/** If catching up takes more pages than this, the latest page is reloaded instead. */
const MAX_CATCH_UP_PAGES = 5;
/** Milliseconds to wait for out-of-order messages before fetching a gap. */
const GAP_TIMEOUT = 1_000;

/** The messages of a stored conversation: a persistent room, a direct message or a group. */
export class ConversationTimeline extends Emitter<TimelineEvents> implements Timeline {
  /** The conversation's id. */
  readonly id: string;
  readonly #requests: Requests;
  #log = new PostLog();
  #changes = new ChangeCursor();
  /** The loaded messages were discarded, and `catchUp` has to load them again. */
  #invalidated = false;
  readonly #typing: Typing;
  /** The highest known `seq`. */
  readonly #newest: () => number;
  /** Reports local sends and edits, which the server broadcasts only to our other devices. */
  readonly #onLocalChange: (post: Post) => void;
  /** Messages being sent, and others that have no `seq` yet. */
  #pending: readonly TimelinePost[] = [];
  #posts: readonly TimelinePost[] = [];
  /** Serializes loads, because each continues from the previous one. */
  #loading: Promise<unknown> = Promise.resolve();
  #gap: ReturnType<typeof setTimeout> | undefined;

  /** @internal Use `Conversations.timeline`. */
  constructor(
    id: string,
    requests: Requests,
    last: () => number = () => 0,
    onLocalChange: (post: Post) => void = () => {},
  ) {
    super();
    this.id = id;
    this.#requests = requests;
    this.#newest = last;
    this.#onLocalChange = onLocalChange;
    this.#typing = new Typing(() => this.emit("typing"));
  }

  get posts(): readonly TimelinePost[] {
    return this.#posts;
  }

  get hasOlder(): boolean {
    return this.#log.hasOlder;
  }

  get hasNewer(): boolean {
    return this.#log.loaded && !this.#log.live;
  }

  get typing(): readonly User[] {
    return this.#typing.users;
  }

  older(): Promise<void> {
    return this.#load(() => this.#older());
  }

  async #older(): Promise<void> {
    const first = this.#log.posts[0];
    if (!first || !this.#log.hasOlder) return;
    const posts = await this.#fetch({ before: first.seq, limit: PAGE });
    this.#log.prepend(posts, hasMoreBefore(posts));
    this.#show();
  }

  newer(): Promise<void> {
    return this.#load(() => this.#newer());
  }

  async #newer(): Promise<void> {
    if (!this.hasNewer) return;
    const posts = await this.#fetch({ after: this.#log.last, limit: PAGE });
    this.#log.append(posts, posts.length < PAGE);
    this.#show();
  }

  newest(): Promise<void> {
    return this.#load(async () => {
      if (!this.#log.live) await this.#begin();
    });
  }

  /** Loads the page around a message, such as a search result. */
  around(seq: number): Promise<void> {
    return this.#load(async () => {
      // A message that is missing inside the window no longer exists.
      if (seq >= (this.#log.posts[0]?.seq ?? Infinity) && seq <= this.#log.last) return;
      const posts = await this.#fetch({ around: seq, limit: PAGE });
      const last = posts.at(-1)?.seq ?? this.#newest();
      // Half of the page is for `seq` and later messages. With fewer it is the newest, unless one arrived meanwhile.
      const live = posts.filter((post) => post.seq >= seq).length < PAGE / 2 && last >= this.#log.last;
      const since = this.#log.show(posts, { older: hasMoreBefore(posts), live, last });
      this.#changes.reset(newestChange(posts));
      this.#show(since);
    });
  }

  /** Fetches one message. Undefined if it no longer exists. */
  async find(seq: number): Promise<TimelinePost | undefined> {
    const posts = await this.#fetch({ after: seq - 1, limit: 1 });
    return posts.find((post) => post.seq === seq && !post.purged);
  }

  /** Returns the `seq` of the first message at or after `time`, if any. */
  async since(time: number): Promise<number | undefined> {
    const next = async (seq: number) => (await this.#fetch({ after: seq - 1, limit: 1 }))[0];
    let [low, high] = [1, this.#newest() + 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      const post = await next(middle);
      if (post && post.time < time) low = post.seq + 1;
      else high = middle;
    }
    return (await next(low))?.seq;
  }

  /** Evicts the oldest messages if there are many. Call it periodically while showing the latest. */
  trim(): void {
    if (this.#log.trim()) this.#show();
  }

  send(text: string, { reply, mentions, parseMentions, mentionNames, files = [] }: SendOptions = {}): void {
    const from = this.#requests.self();
    if (!from) return;
    const draft: TimelinePost = {
      conversation: this.id,
      seq: 0,
      change: 0,
      from,
      time: Date.now(),
      kind: "text",
      text,
      key: newNonce(),
      status: "sending",
      ...(reply !== undefined && { reply }),
      ...(mentions && mentions.length > 0 && { mentions }),
      ...(parseMentions && { parseMentions, ...(mentionNames && { mentionNames }) }),
      ...withFiles(files),
    };
    this.#pending = [...this.#pending, draft];
    this.#typing.resetThrottle();
    this.#show();
    if (this.hasNewer) void this.newest().catch(() => undefined);
    void this.#deliver(draft);
  }

  /**
   * Adds a message that an earlier page could not send, as failed. With its original `key`, `retry` cannot post it
   * twice.
   */
  restore(unsent: Pick<TimelinePost, "key" | "text" | "time" | "reply" | "parseMentions" | "mentionNames">): void {
    const from = this.#requests.self();
    if (!from || this.#posts.some(({ key }) => key === unsent.key)) return;
    const post: TimelinePost = {
      ...unsent,
      conversation: this.id,
      seq: 0,
      change: 0,
      from,
      kind: "text",
      status: "failed",
    };
    this.#pending = [...this.#pending, post];
    this.#show();
  }

  retry(key: string): void {
    const failed = this.#pending.find((post) => post.key === key && post.status === "failed");
    if (!failed) return;
    const { files: _, error: _error, uploads = [], ...content } = failed;
    const taken = uploads.filter(({ error }) => !error || error.isConnectionLoss);
    const again = taken.length > 0 || content.text !== "" ? taken : uploads;
    for (const upload of again) upload.retry();
    const draft: TimelinePost = { ...content, ...withFiles(again), status: "sending" };
    this.#replacePending(key, draft);
    void this.#deliver(draft);
  }

  discard(key: string): void {
    for (const upload of this.#pending.find((post) => post.key === key)?.uploads ?? []) upload.cancel();
    this.#replacePending(key);
  }

  /** Replaces a message's text and mentions. */
  async edit(seq: number, text: string, mentions?: readonly string[] | MentionOptions): Promise<void> {
    const options = mentions && "length" in mentions ? { mentions } : mentions;
    await this.#change("edit", { conversation: this.id, seq, text, ...options });
  }

  async delete(seq: number): Promise<void> {
    await this.#change("delete", { conversation: this.id, seq });
  }

  async react(seq: number, emoji: string, remove = false): Promise<void> {
    await this.#change("react", { conversation: this.id, seq, emoji, ...(remove && { remove }) });
  }

  /** For a room's hosts: removes a message's reactions, or only those with an emoji or by a user. */
  async removeReactions(seq: number, only: { emoji?: string; user?: string } = {}): Promise<void> {
    await this.#change("remove_reactions", { conversation: this.id, seq, ...only });
  }

  /** Pins or unpins a message. In a room it is for hosts. Rejects with `conflict` beyond 50 pins. */
  async pin(seq: number, pinned = true): Promise<void> {
    await this.#change("pin", { conversation: this.id, seq, pinned });
  }

  /** Fetches the pinned messages, most recently pinned first. */
  async pins(): Promise<readonly Post[]> {
    return (await this.#requests.request("pins", { conversation: this.id }, { repeat: true })).posts;
  }

  /** Permanently removes a message's link preview. */
  async removePreview(seq: number): Promise<void> {
    await this.#change("remove_preview", { conversation: this.id, seq });
  }

  /** Sends a throttled typing indicator. Call it on each keystroke. */
  type(): void {
    if (this.#typing.shouldNotify()) this.#requests.notify("typing", { conversation: this.id });
  }

  /** @internal */
  receiveTyping(user: User): void {
    if (user.id !== this.#requests.self()?.id) this.#typing.add(user);
  }

  /** @internal Applies a new or changed message. */
  receive(post: Post): void {
    this.#typing.remove(post.from.id);
    this.#place(post);
    // A purge can empty the window, which leaves nothing to scroll for more.
    const refill = async () => {
      if (this.#posts.length < PAGE / 2) await this.#older().then(() => this.#newer());
    };
    if (post.purged) void this.#load(refill).catch(() => undefined);
  }

  /** @internal Drops the messages from before a time. */
  expire(before: number): void {
    if (this.#log.expire(before)) this.#show();
  }

  /** @internal Discards the stored messages, which a restore may have replaced or changed back. */
  invalidate(): void {
    this.#invalidated ||= this.#log.loaded;
    this.#log = new PostLog();
    this.#changes = new ChangeCursor();
  }

  /** @internal Replaces the loaded messages by the newest page. If that fails, the next connection does. */
  reload(): void {
    this.invalidate();
    void this.catchUp().catch(() => undefined);
  }

  /** @internal Fetches missed changes after a reconnect. `last` is the server's newest `seq`. */
  catchUp(last = Infinity): Promise<void> {
    // The server was restored from a backup, by a release that skipped no change numbers.
    const rewound = this.#log.last > last;
    return this.#load(async () => {
      if (rewound || this.#invalidated) return this.#begin();
      if (!this.#log.loaded) return;
      for (let round = 0; round < MAX_CATCH_UP_PAGES; round++) {
        const posts = await this.#fetch({ changed: this.#changes.known, limit: CATCH_UP_PAGE });
        for (const post of posts) this.#place(post);
        this.#changes.reset(newestChange(posts));
        if (posts.length < CATCH_UP_PAGE) return;
      }
      if (this.#log.live) await this.#begin();
    });
  }

  /** @internal */
  close(): void {
    clearTimeout(this.#gap);
    this.#typing.close();
  }

  async #begin(): Promise<void> {
    const last = this.#newest();
    const posts = await this.#fetch({ limit: PAGE });
    this.#invalidated = false;
    const since = this.#log.show(posts, { older: hasMoreBefore(posts), live: true, last });
    this.#changes.reset(newestChange(posts));
    this.#show(since);
  }

  /** Inserts a message, replacing its pending placeholder. */
  #place(post: Post, key?: string): void {
    const pending = this.#pending.find((other) => other.key === key || isPlaceholderFor(other, post));
    if (post.seq === 0) {
      if (pending) return this.#replacePending(pending.key, { ...post, key: pending.key, status: "unkept" });
      const unkept: TimelinePost = { ...post, key: post.pending ?? newNonce(), status: "unkept" };
      this.#pending = [...this.#pending, unkept];
      return this.#show([unkept]);
    }
    const numbered: TimelinePost = { ...post, key: pending?.key ?? String(post.seq), status: "sent" };
    this.#changes.add(post.change);
    const fresh = this.#log.receive(numbered);
    // Behind a gap, it stays at the end.
    if (pending) this.#pending = this.#pending.map((other) => (other === pending ? numbered : other));
    this.#show(fresh.filter((shown) => shown !== numbered || pending?.status !== "unkept"));
    this.#watchGap();
  }

  async #deliver(sending: TimelinePost): Promise<void> {
    const { text, reply, mentions, parseMentions, mentionNames, uploads, key, from } = sending;
    const params = {
      conversation: this.id,
      text,
      nonce: key,
      ...(reply !== undefined && { reply }),
      ...(mentions && { mentions }),
      ...(parseMentions && { parseMentions, ...(mentionNames && { mentionNames }) }),
    };
    try {
      const files = uploads && (await Promise.all(uploads.map((upload) => upload.finished())));
      const request = { ...params, ...(files && { files: files.map(({ id }) => id) }) };
      const { unreached, ...result } = await this.#requests.request("post", request, { repeat: true });
      if (unreached) this.emit("unreached", unreached);
      // It may have come as a notification already.
      if (result.seq > 0 && this.#log.has(result.seq)) return this.#replacePending(key);
      const { nonce: _, files: _files, parseMentions: _parse, ...content } = asSent(request);
      // The result has those that remain, if any do.
      if (unreached) {
        delete content.mentions;
        delete content.mentionNames;
      }
      const post: Post = { ...content, ...(files && { files }), ...result, from, kind: "text" };
      this.#place(post, key);
      this.#onLocalChange(post);
    } catch (cause) {
      const draft = this.#pending.find((post) => post.key === key);
      if (draft?.status === "sending")
        this.#replacePending(key, { ...draft, status: "failed", error: toHubbubError(cause) });
    }
  }

  async #change<M extends "edit" | "delete" | "react" | "pin" | "remove_preview" | "remove_reactions">(
    method: M,
    params: Params<M>,
  ): Promise<void> {
    const { post, unreached }: Result<"edit"> = await this.#requests.request(method, params, { repeat: true });
    this.#place(post);
    this.#onLocalChange(post);
    if (unreached) this.emit("unreached", unreached);
  }

  /** Without `by`, removes it. */
  #replacePending(key: string, by?: TimelinePost): void {
    this.#pending = this.#pending.flatMap((post) => (post.key !== key ? [post] : by ? [by] : []));
    this.#show();
  }

  #show(fresh: readonly TimelinePost[] = []): void {
    this.#pending = this.#pending.filter(({ seq }) => seq === 0 || (seq > this.#log.last && this.#log.live));
    this.#posts = [...this.#log.posts, ...this.#pending].filter(({ purged }) => !purged);
    this.emit("posts");
    const self = this.#requests.self()?.id;
    for (const post of fresh) if (post.from.id !== self && !post.purged) this.emit("post", post);
  }

  #watchGap(): void {
    if (!this.#log.hasGap) {
      clearTimeout(this.#gap);
      this.#gap = undefined;
      return;
    }
    this.#gap ??= setTimeout(() => {
      this.#gap = undefined;
      void this.#load(() => this.#fillGap());
    }, GAP_TIMEOUT);
  }

  async #fillGap(): Promise<void> {
    if (!this.#log.hasGap) return;
    const posts = await this.#fetch({ after: this.#log.last, limit: CATCH_UP_PAGE }).catch(() => []);
    // Skip messages that the server cannot provide.
    this.#show(posts.length > 0 ? this.#log.append(posts, true) : this.#log.skipGap());
    this.#watchGap();
  }

  async #fetch(query: Omit<Params<"posts">, "conversation">): Promise<TimelinePost[]> {
    const params = { conversation: this.id, ...query, skipPurged: true };
    const { posts } = await this.#requests.request("posts", params, { repeat: true });
    return posts.map((post) => ({ ...post, key: String(post.seq), status: "sent" }));
  }

  #load(work: () => Promise<void>): Promise<void> {
    const done = this.#loading.then(work);
    this.#loading = done.catch(() => undefined);
    return done;
  }
}

/** Whether older messages exist. */
function hasMoreBefore(posts: readonly Post[]): boolean {
  return posts.length === PAGE && posts[0]!.seq > 1;
}

function newestChange(posts: readonly Post[]): number {
  return Math.max(0, ...posts.map(({ change }) => change));
}

/** Whether `pending` is the placeholder for `post`. */
function isPlaceholderFor(pending: TimelinePost, post: Post): boolean {
  if (pending.seq > 0) return pending.seq === post.seq;
  if (pending.pending !== undefined && post.pending !== undefined) return pending.pending === post.pending;
  return (
    pending.status !== "failed" &&
    pending.from.id === post.from.id &&
    pending.text === post.text &&
    pending.reply === post.reply &&
    sameFiles(pending, post)
  );
}

function sameFiles({ uploads, files = [] }: TimelinePost, post: Post): boolean {
  const ids = uploads?.map(({ file }) => file.id) ?? files.map(({ id }) => id);
  return ids.join() === (post.files ?? []).map(({ id }) => id).join();
}

function withFiles(uploads: readonly Upload[]): Pick<TimelinePost, "files" | "uploads"> {
  return uploads.length > 0 ? { files: uploads.map(({ file }) => file), uploads } : {};
}
