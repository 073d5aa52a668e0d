import {
  ConversationTimeline,
  type BotCommand,
  type Conversation,
  type Post,
  type Timeline,
  type TimelinePost,
  type Upload,
  type User,
} from "@hubbub/client";
import { SvelteMap, SvelteSet } from "svelte/reactivity";
import { Translations } from "./translations.svelte";
import type { Named } from "../../text/markdown";
import { newcomerMessage } from "../../text/newcomer";
import { insert, timeline, type Entry } from "../../text/timeline";
import type { Tray } from "../../files/uploads/tray.svelte";
import { ChatFiles } from "./chat-files.svelte";
import type { ChatOptions } from "./chat-options";
import { DraftSaver } from "./draft-saver.svelte";
import { LinkPlaceholders } from "./link-placeholders.svelte";
import { Loader } from "./loader.svelte";
import { Mentions } from "./mentions.svelte";
import { SlowMode } from "./slow-mode.svelte";
import type { VoiceClient } from "../app/voice-client";

/** With more unread messages than this, the chat opens at the first unread one instead of the end. */
const fewUnread = 30;

const isSending = (key: string) => (post: TimelinePost) => post.key === key && post.status === "sending";

/**
 * The view model of a conversation or an ephemeral room's chat. Only stored messages support edits, replies and
 * reactions.
 */
export class Chat {
  #timeline = $state.raw<Timeline>();
  #posts = $state.raw<readonly TimelinePost[]>([]);
  #hasOlder = $state(false);
  #hasNewer = $state(false);
  #firstUnread = $state<string>();
  readonly #loader = new Loader(() => this.#read());
  /** The first page has loaded. */
  loaded = $state(false);
  /** Unread counts for the conversation and for `extraEntries`. */
  #unread = $state(0);
  protected unreadOthers = $state(0);
  #typing = $state.raw<readonly User[]>([]);
  #pins = $state.raw<readonly Post[]>([]);
  /** Incremented per request, so that stale responses are ignored. */
  #pinRequests = 0;
  /** The keys of blocked users' messages that the user has chosen to see. */
  readonly #revealed = new SvelteSet<string>();
  draft = $state("");
  /** The message being replied to. */
  replying = $state.raw<Entry | null>(null);
  /** The message being edited. */
  editing = $state.raw<Entry | null>(null);
  /** Incremented to focus the composer. */
  focusRequests = $state(0);
  /** The message to scroll to. Each request is a new object. */
  scrollTarget = $state.raw<{ readonly seq: number } | null>(null);
  #shown = $state(false);
  /** The user has marked messages as unread. They stay so until the user leaves, writes or marks them as read. */
  keptUnread = $state(false);
  /** Whether new messages count as read: the list is scrolled to the end and the window has the focus. */
  protected watched = false;

  entries = $derived.by(() => {
    const all = this.#posts.map((post) => this.#entryOf(post));
    const [first, last] = [all[0], all.at(-1)];
    for (const entry of this.extraEntries()) {
      if (first && this.#hasOlder && entry.time < first.time) continue;
      if (last && this.#hasNewer && entry.time > last.time) continue;
      insert(all, entry);
    }
    return all.map((entry) => this.#filter(entry));
  });
  readonly typing = $derived.by(() => this.options.blockFilter.people(this.#typing));
  /** The pinned messages, as of `loadPins`. */
  readonly pins = $derived.by(() => this.options.blockFilter.posts(this.#pins));
  blocks = $derived(timeline(this.entries, this.#firstUnread));

  readonly saver: DraftSaver;
  readonly mentions: Mentions;
  readonly files: ChatFiles;
  readonly translations: Translations;
  readonly links = new LinkPlaceholders();
  readonly slowMode = new SlowMode(
    () => this.options.slowMode?.(),
    () => this.#timeline,
  );

  /** Called for each new message from another user. */
  onmessage: (entry: Entry) => void = () => {};

  protected readonly client: VoiceClient;
  protected readonly options: ChatOptions;
  readonly #known = new WeakMap<TimelinePost, Entry>();
  /** Replied-to messages outside the loaded range; null if not found. */
  readonly #quoted = new SvelteMap<number, Entry | null>();
  #stops: (() => void)[] = [];
  /** Set by `close`. Loads may still be in flight. */
  #closed = false;

  constructor(client: VoiceClient, options: ChatOptions) {
    this.client = client;
    this.options = options;
    this.translations = new Translations(
      options.encrypted ? { home: undefined, translate: (text, to) => client.translate(text, to) } : client,
    );
    this.saver = new DraftSaver(options.drafts, client, this);
    this.mentions = new Mentions(client, {
      conversation: () => this.conversation,
      people: () => [...options.people(), ...this.#posts.map(({ from }) => from)],
      rules: options.mentionRules,
    });
    this.files = new ChatFiles(client, options.trays.own, () => this.entries);
  }

  /** Entries to interleave that are not part of the conversation. */
  protected extraEntries(): readonly Entry[] {
    return [];
  }

  /** Whether messages are encrypted end to end. */
  get encrypted(): boolean {
    return this.options.encrypted === true;
  }

  /** The stored timeline; null in an ephemeral room. */
  get kept(): ConversationTimeline | null {
    return this.#timeline instanceof ConversationTimeline ? this.#timeline : null;
  }

  /** Pending attachments of the conversation, or of a private message to `user`; null without uploads. */
  trayFor(user?: string): Tray | null {
    if (!this.kept || this.client.files.most === undefined) return null;
    const place = user === undefined ? this.kept.id : `${this.kept.id} ${user}`;
    return this.options.trays.of(place, this.self, this.client.files);
  }

  get fileApi(): VoiceClient["files"] {
    return this.client.files;
  }

  get conversation(): Conversation | undefined {
    return this.kept ? this.client.conversations.get(this.kept.id) : undefined;
  }

  /** Whether the message list is visible. */
  get shown(): boolean {
    return this.#shown;
  }

  set shown(shown: boolean) {
    this.#shown = shown;
    if (!shown) this.keptUnread = false;
  }

  /** Whether the oldest message is loaded. */
  get atBeginning(): boolean {
    return !this.#hasOlder;
  }

  /** Whether the newest message is loaded. */
  get atEnd(): boolean {
    return !this.#hasNewer;
  }

  /** The user's id. */
  get self(): string {
    return this.client.user?.id ?? "";
  }

  /** Mention candidates, excluding the user. */
  get people(): readonly Named[] {
    return this.mentions.people;
  }

  get unread(): number {
    return this.#unread + this.unreadOthers;
  }

  get loading(): boolean {
    return this.#loader.busy;
  }

  /** The last load failed. */
  get failed(): boolean {
    return this.#loader.failed;
  }

  get limit(): number {
    return this.client.limits?.text ?? 2000;
  }

  /** Switches to another timeline. */
  protected follow(next: Timeline): void {
    this.#unfollow();
    this.#timeline = next;
    this.#stops = [
      next.on("posts", () => this.#read()),
      next.on("post", (post) => this.handleIncoming(this.#entryOf(post))),
      next.on("typing", () => (this.#typing = next.typing)),
    ];
    if (this.kept) {
      // The conversation list can count a message before the timeline has it, such as after a reconnect.
      const count = () => this.#count();
      this.#stops.push(this.client.conversations.on("list", count), next.on("posts", count));
      this.#stops.push(
        next.on("unreached", (unreached) => this.mentions.report(unreached)),
        this.client.conversations.on("markedUnread", (id, read) => id === this.kept?.id && this.#keepUnread(read)),
      );
    }
    this.#read();
  }

  /** Whether the user has seen a conversation's first messages before it was stored, and so without a read mark. */
  protected hasShownEarlierMessages(): boolean {
    return false;
  }

  /** Opens a stored conversation at `seq`, the first unread message or the end. */
  async open(id: string, seq?: number): Promise<void> {
    if (this.#closed) return;
    const { conversations } = this.client;
    const { last = 0, read: readMark = 0, unread = 0 } = conversations.get(id) ?? {};
    const read = this.hasShownEarlierMessages() ? last - unread : readMark;
    const stored = conversations.timeline(id);
    this.loaded = false;
    this.follow(stored);
    if (conversations.get(id)?.kind === "room" && this.client.home?.account)
      this.#stops.push(this.mentions.followGroups());
    this.saver.open(id, stored);
    await this.#loader.run(async () => {
      if (seq !== undefined) await stored.around(seq);
      else if (unread > 0 && last - read > fewUnread) await stored.around(read + 1);
      else await stored.newest();
    });
    if (this.kept !== stored || this.#closed) return;
    this.#firstUnread = unread > 0 ? this.#firstAfter(read) : undefined;
    this.#count();
    this.loaded = true;
    if (seq !== undefined) this.scrollTarget = { seq };
  }

  close(): void {
    this.#closed = true;
    this.saver.close();
    this.files.close();
    this.#unfollow();
  }

  loadOlder(): Promise<void> {
    return this.#loader.runIfIdle(() => this.#timeline?.older());
  }

  loadNewer(): Promise<void> {
    return this.#loader.runIfIdle(() => this.#timeline?.newer());
  }

  toNewest(): Promise<void> {
    return this.#loader.run(() => this.#timeline?.newest());
  }

  /** Returns a message, fetching it if needed. Undefined until it has loaded. */
  messageAt(seq: number): Entry | undefined {
    const shown = this.entries.find((entry) => entry.seq === seq);
    if (shown) return shown;
    if (!this.#quoted.has(seq)) void this.fetchMessage(seq);
    const quoted = this.#quoted.get(seq);
    return quoted ? this.#filter(quoted) : undefined;
  }

  async fetchMessage(seq: number): Promise<Entry | undefined> {
    const post = await this.kept?.find(seq).catch(() => undefined);
    this.#quoted.set(seq, post ? this.#entryOf(post) : null);
    return post && this.#filter(this.#entryOf(post));
  }

  /** Shows these messages of a blocked user. */
  reveal(entries: readonly Entry[]): void {
    for (const { key } of entries) this.#revealed.add(key);
  }

  /** On failure, `pins` keeps what it had. */
  async loadPins(): Promise<void> {
    const request = ++this.#pinRequests;
    const pins = await this.kept?.pins().catch(() => undefined);
    if (pins && request === this.#pinRequests) this.#pins = pins;
  }

  /** Whether the server has the message, so that it can be reported. */
  mayReport({ kind, seq, own, deleted }: Entry): boolean {
    return kind === "message" && Boolean(seq) && !own && !deleted && this.takesReports;
  }

  /** Whether there is anything to do with the message. */
  hasMenu(entry: Entry): boolean {
    if (entry.blocked) return false;
    return this.kept ? Boolean(entry.seq) && !entry.deleted && entry.kind === "message" : this.mayReport(entry);
  }

  protected get takesReports(): boolean {
    return this.client.home !== undefined && !this.options.encrypted;
  }

  /** Scrolls to a message, loading it if needed. */
  async find(seq: number): Promise<void> {
    await this.#loader.run(() => this.kept?.around(seq));
    this.scrollTarget = { seq };
  }

  /** Scrolls to the first message at or after `time`, or else to the newest. */
  async findTime(time: number): Promise<void> {
    let seq: number | undefined;
    await this.#loader.run(async () => void (seq = await this.kept?.since(time)));
    if (seq !== undefined) await this.find(seq);
    else if (!this.failed) await this.toNewest();
  }

  /** Searches accounts by name for mention candidates in a room. */
  lookUp(name: string): Promise<void> {
    return this.mentions.lookUp(name);
  }

  /** Sends a message. A failed one stays in the timeline for retry. */
  sendMessage(text: string, files: readonly Upload[] = []): void {
    const mentions = this.mentions.take(text);
    this.#firstUnread = undefined;
    this.keptUnread = false;
    this.#timeline?.send(text, { ...mentions, files, ...(this.replying?.seq && { reply: this.replying.seq }) });
    this.slowMode.sent();
    this.replying = null;
  }

  /** Rejects when the server refuses it, and the composer then has the edit again. */
  async edit(entry: Entry, text: string): Promise<void> {
    if (!entry.seq || text === entry.text) return;
    try {
      await this.kept?.edit(entry.seq, text, this.mentions.take(text, entry));
    } catch (error) {
      this.saver.recoverEdit(entry, text);
      throw error;
    }
  }

  async commands(): Promise<readonly BotCommand[]> {
    return this.kept ? this.client.bots.commands({ conversation: this.kept.id }) : [];
  }

  /** Presses a button in a bot's message. In an ephemeral room, the command is sent as a message. */
  async press(entry: Entry, command: string): Promise<void> {
    if (this.kept && entry.seq) await this.client.bots.press(this.kept.id, entry.seq, command);
    else this.#timeline?.send(command);
  }

  retry(entry: Entry): void {
    this.#timeline?.retry(entry.key);
  }

  discard(entry: Entry): void {
    this.#timeline?.discard(entry.key);
  }

  startReply(entry: Entry): void {
    if (this.editing) this.draft = "";
    this.editing = null;
    this.replying = entry;
    this.focus();
  }

  startEdit(entry: Entry): void {
    this.replying = null;
    this.editing = entry;
    this.draft = entry.text;
    this.focus();
  }

  /** Focuses the composer. */
  focus(): void {
    this.focusRequests++;
  }

  /** Sets whether new messages are read as they arrive. */
  watch(watched: boolean): void {
    this.watched = watched;
    if (watched) this.markRead();
  }

  /** Marks messages as read, up to `seq` or all. */
  markRead(seq?: number): void {
    if (this.keptUnread) return;
    const last = seq ?? this.#posts.findLast((post) => post.seq > 0)?.seq;
    this.unreadOthers = 0;
    if (!this.kept) this.#unread = 0;
    else if (last !== undefined) this.client.conversations.read(this.kept.id, last);
  }

  protected handleIncoming(entry: Entry): void {
    if (this.options.blockFilter.has(entry.user)) return;
    this.#awaitLink(entry);
    if (!this.watched) {
      if (this.unread === 0) this.#firstUnread = entry.key;
      if (entry.kind === "whisper") this.unreadOthers++;
      else if (!this.kept) this.#unread++;
    } else {
      if (entry.kind === "whisper") this.markRead();
      this.kept?.trim(); // a page may stay open for weeks
    }
    this.notify(entry);
  }

  protected notify(entry: Entry): void {
    this.onmessage(entry);
  }

  #filter(entry: Entry): Entry {
    return this.options.blockFilter.entry(entry, this.#revealed.has(entry.key));
  }

  /** Corrects the countdown. A text that slow mode or a newcomer's rate refused returns to the composer, if that is free. */
  #undelivered({ key, text, reply, uploads, error }: TimelinePost): void {
    const newcomer = error?.data["newcomer"] === true;
    if (!this.slowMode.applies && !newcomer) return;
    const wait = error?.reason === "rate_limited" ? error.retryAfter : undefined;
    this.slowMode.failed(wait);
    const page = this.options.mentionRules?.page;
    if (newcomer) page?.toasts.show(newcomerMessage(error, page.language.t.account.problem));
    if (wait === undefined || uploads || !this.composerIsFree) return;
    this.draft = text;
    this.replying = this.entries.find(({ seq }) => reply !== undefined && seq === reply) ?? null;
    this.#timeline?.discard(key);
  }

  protected get composerIsFree(): boolean {
    return this.draft === "" && !this.editing && !this.replying;
  }

  /** Reserves space for the link preview, which arrives a few seconds after the message. */
  #awaitLink(said: Pick<Entry, "key" | "text" | "link">): void {
    if (!said.link && this.kept && this.client.home?.previews) this.links.reserve(said);
  }

  #unfollow(): void {
    for (const stop of this.#stops.splice(0)) stop();
  }

  #keepUnread(read: number): void {
    this.keptUnread = this.shown;
    this.#firstUnread = this.#firstAfter(read);
  }

  /** The key of the first unread message. The user's own is unread only if they have marked it. */
  #firstAfter(read: number): string | undefined {
    const later = this.entries.filter(({ seq = 0, blocked }) => seq > read && !blocked);
    return (later.find(({ own }) => !own || this.keptUnread) ?? later[0])?.key;
  }

  /** For stored conversations, the unread count is shared across devices. */
  #count(): void {
    this.#unread = this.conversation?.unread ?? 0;
    if (this.#unread === 0) this.keptUnread = false;
    else if (this.watched) this.markRead();
  }

  #read(): void {
    const { posts = [], hasOlder = false, hasNewer = false } = this.#timeline ?? {};
    const wasAtEnd = this.loaded && !this.#hasNewer && !hasNewer;
    const newest = this.#posts.findLast(({ seq }) => seq > 0)?.seq ?? 0;
    // `handleIncoming` covers other users' messages.
    const own = wasAtEnd ? posts.filter(({ seq, from }) => (seq === 0 || seq > newest) && from.id === this.self) : [];
    const failed = posts.filter((post) => post.status === "failed" && this.#posts.some(isSending(post.key)));
    this.#posts = posts;
    this.links.fill(posts);
    for (const post of own) this.#awaitLink(post);
    this.#hasOlder = hasOlder;
    this.#hasNewer = hasNewer;
    for (const post of failed) this.#undelivered(post);
  }

  #entryOf(post: TimelinePost): Entry {
    const known = this.#known.get(post);
    if (known) return known;
    const { kind, from, status, conversation: _, change: _change, pending: _pending, ...rest } = post;
    const entry: Entry = {
      ...rest,
      ...(!this.kept && this.mentions.resolve(post.text, from)),
      kind: post.removed || post.readers ? "system" : kind === "call" ? "call" : "message",
      user: from.id,
      name: from.name,
      own: from.id === this.client.user?.id,
      delivery: status,
    };
    this.#known.set(post, entry);
    return entry;
  }
}
