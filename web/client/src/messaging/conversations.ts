import { ConversationTimeline, type Requests } from "./conversation-timeline.js";
import { Emitter } from "../core/emitter.js";
import type { Conversation, InboxEntry, Notices, Post, SearchResult } from "../core/protocol.js";
import { involvesUser, isMissed, listsUser, toPreview, wasRestored } from "./list-entry.js";
import { mentionsUser } from "./mentions.js";
import { missedPosts } from "./missed-posts.js";
import type { ServerNotification } from "../connection/rpc-types.js";

export type ConversationsEvents = {
  /** `list` changed: a new conversation, a name, a latest message or an unread count. */
  list: () => void;
  /** Another user sent a message or called in a subscribed conversation, or edited a message to mention us. */
  post: (post: Post, conversation: Conversation | undefined) => void;
  /**
   * After a reconnect, the newest unread message that `post` has missed and that the conversation's `notify` asks for.
   * It is emitted for up to five conversations.
   */
  missed: (post: Post, conversation: Conversation) => void;
  /** `list` has been loaded on a new connection. */
  synced: () => void;
  /** An edited or deleted message has arrived, whether or not a timeline has it. The same version may arrive again. */
  revised: (post: Post) => void;
  /** The user has marked the messages after `read` as unread, on any device. It precedes the change of `list`. */
  markedUnread: (conversation: string, read: number) => void;
};

/** The conversation to open: with a user, a new group or a persistent room. */
export type With = { user: string } | { users: readonly string[]; name?: string } | { room: string };

export interface ConversationChange {
  /** Group name. */
  name?: string;
  /** User IDs to add to a group. */
  add?: readonly string[];
  /** With `add`: each new member gets a system message, which tells the others. */
  announce?: boolean;
  /** User IDs to remove from a group. It is for the group's `owner`. */
  remove?: readonly string[];
  notify?: Conversation["notify"];
  leave?: true;
  /** With `leave`: nobody can add the user to the group again for a day. */
  stayOut?: true;
}

export interface SearchOptions {
  conversation?: string;
  /** Only messages from this user. */
  from?: string;
  /** Cursor for older results: `next` of the previous result. */
  before?: string;
  limit?: number;
}

/** Size of the LRU cache of timelines. */
const MAX_TIMELINES = 20;
/** Milliseconds between read receipts. */
const READ_INTERVAL = 500;
/** Maximum number of changes replayed after a list load. */
const MAX_REPLAYED = 1_000;
/** Number of messages scanned when the latest is deleted. */
const LATEST_SCAN = 10;
/** Maximum number of mentions tracked. */
const MAX_MENTIONS = 500;

/** Stored conversations. They need a server with a database (`Client.home`), and `ClientOptions.conversations`. */
export class Conversations extends Emitter<ConversationsEvents> {
  readonly #requests: Requests;
  readonly #known = new Map<string, Conversation>();
  /** Least recently used first. */
  readonly #timelines = new Map<string, ConversationTimeline>();
  readonly #reading = new Map<string, ReturnType<typeof setTimeout>>();
  /** The newest read receipt in flight. */
  #receipt: Promise<unknown> | undefined;
  /** The conversations whose counts are being requested, and whether they have changed since. */
  readonly #recounting = new Map<string, boolean>();
  /** The `pending` IDs of the messages that have arrived without a `seq`. */
  readonly #unstored = new Set<string>();
  #list: readonly Conversation[] = [];
  #loaded = false;
  #blocks = "";
  #discovering: Promise<void> | undefined;
  /** Changes received during each in-flight load, replayed because its result may predate them. */
  readonly #loads = new Set<(() => void)[]>();
  /** Messages known to mention us, as `CONVERSATION-SEQ`. */
  readonly #mentioned = new Set<string>();
  /** Latest timestamp seen from the server. A later edit is new. */
  #newest = 0;
  /** Each conversation's `last`, until the list has been reloaded after a reconnect. */
  #beforeDisconnect: Map<string, number> | undefined;

  /** @internal */
  constructor(requests: Requests) {
    super();
    this.#requests = requests;
  }

  /** Most recently active first. The array is replaced on each change. */
  get list(): readonly Conversation[] {
    return this.#list;
  }

  /** Whether `list` has been loaded. */
  get loaded(): boolean {
    return this.#loaded;
  }

  get(id: string): Conversation | undefined {
    return this.#known.get(id);
  }

  /** Returns a persistent room's conversation, if the user follows it. Accounts follow all that they may read. */
  ofRoom(room: string): Conversation | undefined {
    return this.#list.find((conversation) => conversation.room === room);
  }

  /** Finds or creates a conversation. Rejects with `not_found` if the room is ephemeral or the user cannot be messaged. */
  async open(who: With): Promise<Conversation> {
    const { conversation } = await this.#requests.request("open_conversation", who, { repeat: !("users" in who) });
    this.#put(conversation);
    return conversation;
  }

  /** Returns a conversation's timeline. Call `newest` or `around` on it to load messages. */
  timeline(id: string): ConversationTimeline {
    const onLocalChange = (post: Post) =>
      this.#follow(() => this.#count(post, post.from.id === this.#requests.self()?.id));
    const timeline =
      this.#timelines.get(id) ??
      new ConversationTimeline(id, this.#requests, () => this.#known.get(id)?.last ?? 0, onLocalChange);
    this.#timelines.delete(id);
    this.#timelines.set(id, timeline);
    for (const [oldest, unused] of this.#timelines) {
      if (this.#timelines.size <= MAX_TIMELINES) break;
      unused.close();
      this.#timelines.delete(oldest);
    }
    return timeline;
  }

  /** Returns the first 200 messages after the read position. */
  async unread(id: string): Promise<readonly Post[]> {
    const params = { conversation: id, after: this.#known.get(id)?.read ?? 0, limit: 200 };
    return (await this.#requests.request("posts", params, { repeat: true })).posts;
  }

  /** Marks messages up to `seq` as read on all devices. */
  read(id: string, seq: number): void {
    const conversation = this.#known.get(id);
    if (!conversation) return;
    const all = seq >= conversation.last;
    // A listener of `list` may call this, so a call that changes nothing must not emit.
    if (seq <= conversation.read && (!all || conversation.unread === 0)) return;
    this.#put({ ...conversation, read: Math.max(seq, conversation.read), ...(all && { unread: 0, mentions: 0 }) });
    if (this.#reading.has(id)) return;
    // Coalesce read receipts.
    this.#reading.set(
      id,
      setTimeout(() => {
        this.#reading.delete(id);
        const read = this.#known.get(id)?.read ?? seq;
        this.#receipt = this.#sendRead(id, read).catch(() => undefined);
      }, READ_INTERVAL),
    );
  }

  /** Like `read`, without delay. By default it marks all messages. */
  async markRead(id: string, seq = this.#known.get(id)?.last ?? 0): Promise<void> {
    await this.#requests.request("read", { conversation: id, seq }, { repeat: true });
    await this.refresh(id);
  }

  /** Marks the message `seq`, by default the newest, and all later ones as unread on all devices. */
  async markUnread(id: string, seq?: number): Promise<void> {
    const known = this.#known.get(id);
    seq ??= known?.latest?.seq ?? known?.last ?? 0;
    // Receipts that are on their way must not undo it.
    if (this.#cancelReceipt(id) && known) await this.#sendRead(id, known.read);
    await this.#receipt;
    const { conversation } = await this.#requests.request("mark_unread", { conversation: id, seq }, { repeat: true });
    this.#rewind(conversation);
  }

  /** Marks all conversations as read on all devices. */
  async markAllRead(): Promise<void> {
    await this.#requests.request("read_all", {}, { repeat: true });
    await this.refresh();
  }

  /** Fetches the recent messages that mention the user or reply to them, newest first. `limit` is 50 by default. */
  async mentions(limit?: number): Promise<readonly InboxEntry[]> {
    return (await this.#requests.request("mentions", limit === undefined ? {} : { limit }, { repeat: true })).mentions;
  }

  /** Reloads one conversation or the whole list, as after a change of access. One that is not readable is removed. */
  refresh(id?: string): Promise<void> {
    return this.#load(id);
  }

  async #sendRead(id: string, seq: number): Promise<void> {
    await this.#requests.request("read", { conversation: id, seq }, { repeat: true });
    if (this.#known.get(id)?.unread) this.#recount(id);
  }

  /** Returns whether a receipt was waiting. */
  #cancelReceipt(id: string): boolean {
    clearTimeout(this.#reading.get(id));
    return this.#reading.delete(id);
  }

  #rewind(conversation: Conversation): void {
    this.#cancelReceipt(conversation.id);
    this.emit("markedUnread", conversation.id, conversation.read);
    this.#put(conversation);
  }

  /** Requests counts that cannot be derived here, with one request in flight per conversation. */
  #recount(id: string): void {
    const busy = this.#recounting.has(id);
    this.#recounting.set(id, busy);
    if (busy) return;
    void this.#load(id)
      .catch(() => undefined) // the next connection reloads the list
      .then(() => {
        const again = this.#recounting.get(id);
        this.#recounting.delete(id);
        if (again) this.#recount(id);
      });
  }

  async change(id: string, change: ConversationChange): Promise<void> {
    const { conversation } = await this.#requests.request(
      "change_conversation",
      { conversation: id, ...change },
      { repeat: true },
    );
    if (change.leave) this.#remove(id);
    else this.#put(conversation);
  }

  /** Searches all readable conversations. */
  search(text: string, options: SearchOptions = {}): Promise<SearchResult> {
    return this.#requests.request("search", { text, ...options }, { repeat: true });
  }

  /** @internal Reloads the counts if the user has blocked or unblocked somebody. */
  followBlocks(): void {
    const blocks = (this.#requests.blocked?.() ?? []).map(({ id }) => id).join();
    if (blocks !== this.#blocks && this.#loaded) void this.#load().catch(() => undefined);
    this.#blocks = blocks;
  }

  /** @internal Drops what a new retention period deletes, of which the server sends no notice. */
  expire(days: number): void {
    const before = Date.now() - days * 86_400_000;
    for (const timeline of this.#timelines.values()) timeline.expire(before);
    for (const { latest: _, ...conversation } of this.#list)
      if (conversation.lastAt < before) this.#known.set(conversation.id, { ...conversation, unread: 0, mentions: 0 });
    this.#changed();
  }

  /** @internal Resynchronizes after connecting. */
  async connected(): Promise<void> {
    // It outlasts a connection that is lost before the list has loaded.
    if (this.#loaded) this.#beforeDisconnect ??= new Map(this.#list.map(({ id, last }) => [id, last]));
    const live = new Set<string>();
    const stop = this.on("post", ({ conversation, seq }) => void live.add(`${conversation}-${seq}`));
    const before = new Map(this.#known);
    try {
      await this.#load();
      this.emit("synced");
      for (const [id, timeline] of this.#timelines)
        if (wasRestored(before.get(id), this.#known.get(id))) timeline.invalidate();
      const resumed = [...this.#timelines.values()].map((timeline) => this.#resume(timeline));
      await Promise.all([...resumed, this.#reportMissed(live)]);
    } finally {
      stop();
    }
  }

  /** `live` has the messages that have arrived on the new connection, as `CONVERSATION-SEQ`. */
  async #reportMissed(live: ReadonlySet<string>): Promise<void> {
    const before = this.#beforeDisconnect;
    this.#beforeDisconnect = undefined;
    for (const post of before ? await missedPosts(this.#requests, this.#list, before) : []) {
      const conversation = this.#known.get(post.conversation);
      if (conversation && !live.has(`${post.conversation}-${post.seq}`)) this.emit("missed", post, conversation);
    }
  }

  async #load(only?: string): Promise<void> {
    const replay: (() => void)[] = [];
    this.#loads.add(replay);
    try {
      const self = this.#requests.self()?.id;
      const params = only === undefined ? {} : { conversation: only };
      const { conversations } = await this.#requests.request("conversations", params, { repeat: true });
      if (self !== this.#requests.self()?.id) return;
      const loaded = conversations.map((conversation) => this.#withOwnRead(conversation));
      if (only === undefined) this.#known.clear();
      else this.#known.delete(only);
      for (const conversation of loaded) this.#known.set(conversation.id, conversation);
    } finally {
      this.#loads.delete(replay);
    }
    this.#loaded ||= only === undefined;
    for (const change of replay) change();
    this.#changed();
  }

  /** Keeps a read position that the server has not been sent yet. */
  #withOwnRead(loaded: Conversation): Conversation {
    const read = this.#reading.has(loaded.id) ? (this.#known.get(loaded.id)?.read ?? 0) : 0;
    return read > loaded.read ? { ...loaded, read, ...(read >= loaded.last && { unread: 0, mentions: 0 }) } : loaded;
  }

  /** Applies an idempotent list change and records it for in-flight loads. */
  #follow(change: () => void): void {
    for (const replay of this.#loads) if (replay.length < MAX_REPLAYED) replay.push(change);
    change();
  }

  /** @internal Clears all state because the user changed. */
  forget(): void {
    for (const timeline of this.#timelines.values()) timeline.close();
    for (const id of this.#reading.keys()) this.#cancelReceipt(id);
    for (const state of [this.#timelines, this.#mentioned]) state.clear();
    this.clearList();
    this.#changed();
  }

  /** @internal Empties the list of a closed client, without an event. Timelines resume if the same user reconnects. */
  clearList(): void {
    this.#known.clear();
    [this.#list, this.#loaded, this.#beforeDisconnect] = [[], false, undefined];
  }

  /** @internal Returns whether the notification was handled. */
  notification(...[method, params]: ServerNotification): boolean {
    switch (method) {
      case "post":
        this.#posted(params.post);
        return true;
      case "conversation":
        this.#changedByOthers(params.conversation);
        return true;
      case "read": {
        const { conversation: id, seq, unread, mentions, markedUnread } = params;
        const known = this.#known.get(id);
        if (markedUnread && known) this.#rewind({ ...known, read: seq, unread, mentions });
        this.#follow(() => {
          const conversation = this.#known.get(id);
          if (conversation && seq >= conversation.read) this.#put({ ...conversation, read: seq, unread, mentions });
        });
        return true;
      }
      case "typing":
        this.#timelines.get(params.conversation)?.receiveTyping(params.user);
        return true;
      case "posts_purged":
        this.#timelines.get(params.conversation)?.reload();
        this.#recount(params.conversation);
        return true;
      case "user_erased":
        if (this.#shows(params.user)) void this.connected().catch(() => undefined); // the next connection retries
        return true;
    }
    return false;
  }

  #shows(user: string): boolean {
    const posts = [...this.#timelines.values()].flatMap((timeline) => timeline.posts);
    return this.#list.some((entry) => listsUser(entry, user)) || posts.some((post) => involvesUser(post, user));
  }

  /** For a room that is not open, the server sends only the latest `seq`. */
  #changedByOthers(conversation: Notices["conversation"]["conversation"]): void {
    if ("left" in conversation) return this.#remove(conversation.id);
    if ("kind" in conversation) return this.#put(conversation);
    const { id, last, lastAt, recount } = conversation;
    const before = this.#known.get(id);
    // Neither a block nor a deletion changes a count of 0.
    const mayDiffer = !before || before.unread > 0 || last > before.last || this.#loads.size > 0;
    if ((recount && mayDiffer) || (this.#loaded && !before)) return this.#recount(id);
    this.#follow(() => {
      const known = this.#known.get(id);
      if (known && last > known.last)
        this.#put({
          ...known,
          last,
          lastAt,
          unread: known.unread + Math.max(0, last - Math.max(known.last, known.read)),
        });
    });
  }

  /** Reloads the list for a message in an unknown conversation. */
  async #discover(post: Post): Promise<void> {
    this.#discovering ??= this.#load().finally(() => (this.#discovering = undefined));
    await this.#discovering.catch(() => undefined); // retried on the next message or connection
    const found = this.#known.get(post.conversation);
    if (found) this.emit("post", post, found);
  }

  #posted(post: Post): void {
    const own = post.from.id === this.#requests.self()?.id;
    const mentions = !own && this.#mentionsNow(post);
    this.#timelines.get(post.conversation)?.receive(post);
    const before = this.#known.get(post.conversation);
    this.#follow(() => this.#count(post, own));
    if (post.edited || post.deleted) this.emit("revised", post);
    const again = this.#wasEmitted(post);
    if (!before) return void (own || again || this.#discover(post));
    if (post.seq > 0 && post.seq <= before.last) {
      if (mentions) this.#mentionedByEdit(post);
      else if (post.purged || (before.unread > 0 && (post.deleted || (post.edited && before.mentions > 0))))
        this.#recount(before.id);
      return;
    }
    if (own && before.unread > 0) this.#recount(before.id); // writing on another device has read them
    if (!own && !again) this.emit("post", post, this.#known.get(post.conversation));
  }

  /** Whether a stored message has arrived during a database outage already, also as a whisper. */
  #wasEmitted({ seq, pending }: Post): boolean {
    if (pending === undefined) return false;
    if (seq > 0) return this.#unstored.has(pending) || this.#requests.hasWhisper?.(pending) === true;
    if (this.#unstored.add(pending).size > MAX_REPLAYED) this.#unstored.delete(this.#unstored.keys().next().value!);
    return false;
  }

  /** Whether a new or just-edited message newly mentions us. */
  #mentionsNow(post: Post): boolean {
    const { conversation, seq, time, edited = 0 } = post;
    const self = this.#requests.self()?.id;
    const known = this.#timelines.get(conversation)?.posts.find((shown) => shown.seq === seq);
    const key = `${conversation}-${seq}`;
    const before = this.#mentioned.has(key) || (known !== undefined && mentionsUser(known, self));
    const fresh = Math.max(time, edited) > this.#newest;
    this.#newest = Math.max(this.#newest, time, edited);
    if (!mentionsUser(post, self)) return false;
    this.#mentioned.add(key);
    if (this.#mentioned.size > MAX_MENTIONS)
      for (const oldest of [...this.#mentioned].slice(0, MAX_MENTIONS / 2)) this.#mentioned.delete(oldest);
    return fresh && !before;
  }

  #mentionedByEdit(post: Post): void {
    const known = this.#known.get(post.conversation)!;
    if (post.seq > known.read) this.#put({ ...known, mentions: known.mentions + 1 });
    else this.#recount(known.id);
    this.emit("post", post, known);
  }

  /** Updates the list for a new or changed message. */
  #count(post: Post, own: boolean): void {
    const before = this.#known.get(post.conversation);
    if (!before) return;
    if (post.seq <= before.last) return this.#changeLatest(post, before);
    const self = this.#requests.self()?.id;
    const blocked = this.#requests.blocked?.().some(({ id }) => id === post.from.id);
    const counts = !own && !blocked && !post.deleted && post.seq > before.read && (!post.call || isMissed(post.call));
    // Count skipped messages now, because they will be below `last` when they arrive. In a direct conversation a gap
    // may be our own private message, which the server does not echo.
    const overtaken = before.kind === "direct" ? 0 : Math.max(0, post.seq - 1 - Math.max(before.last, before.read));
    const unread = before.unread + overtaken + (counts ? 1 : 0);
    const listed = !blocked || before.kind !== "group";
    const mentioned = counts && mentionsUser(post, self);
    this.#put({
      ...before,
      last: post.seq,
      changes: Math.max(before.changes, post.change),
      ...(listed && { lastAt: post.time }),
      ...(listed && !post.deleted && { latest: toPreview(post) }),
      unread,
      mentions: before.mentions + (mentioned ? 1 : 0),
      // Sending implies having read the earlier messages.
      ...(own && unread === 0 && { read: post.seq }),
    });
  }

  #changeLatest(post: Post, { latest, ...conversation }: Conversation): void {
    if (!latest || post.seq !== latest.seq) return;
    if (!post.deleted) return this.#put({ ...conversation, latest: toPreview(post) });
    this.#put(conversation);
    void this.#findLatest(post);
  }

  /** Finds the message preceding a deleted latest message. */
  async #findLatest({ conversation: id, seq }: Post): Promise<void> {
    const query = { conversation: id, before: seq, limit: LATEST_SCAN };
    const { posts } = await this.#requests.request("posts", query, { repeat: true }).catch(() => ({ posts: [] }));
    const now = this.#known.get(id);
    const hidden = (now?.kind === "group" && this.#requests.blocked?.()) || [];
    const found = posts.findLast(({ deleted, from }) => !deleted && !hidden.some((user) => user.id === from.id));
    if (found && now && !now.latest) this.#put({ ...now, latest: toPreview(found) });
  }

  /** Room subscriptions last for one connection, so reopen them. */
  async #resume(timeline: ConversationTimeline): Promise<void> {
    const room = this.#known.get(timeline.id)?.room;
    try {
      if (room !== undefined) await this.open({ room });
      await timeline.catchUp(this.#known.get(timeline.id)?.last);
    } catch {
      // Deleted or no longer accessible. After a connection loss, the next connection retries.
    }
  }

  #put(conversation: Conversation): void {
    this.#known.set(conversation.id, conversation);
    this.#changed();
  }

  #remove(id: string): void {
    this.#timelines.get(id)?.close();
    this.#timelines.delete(id);
    if (this.#known.delete(id)) this.#changed();
  }

  #changed(): void {
    this.#list = [...this.#known.values()].sort((a, b) => b.lastAt - a.lastAt || (a.id < b.id ? 1 : -1));
    this.emit("list");
  }
}
