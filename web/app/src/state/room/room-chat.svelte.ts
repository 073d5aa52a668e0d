import { mentionsUser, RoomTimeline, type BotCommand, type HubbubError, type Upload } from "@hubbub/client";
import { isWhisperCommand } from "../../text/private-text";
import type { Entry } from "../../text/timeline";
import type { Recipient } from "../../text/whisper-command";
import { hasAttention } from "../app/attention";
import type { PrivateMessage } from "../app/connection.svelte";
import type { ChatOptions } from "./chat-options";
import { Chat } from "./chat.svelte";
import { ChatPanel } from "./chat-panel.svelte";
import type { ChatState } from "../app/suspended";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";

/** How many entries are handed over to the next page. */
const maxHandedOver = 100;

export interface RoomChatOptions extends ChatOptions {
  readonly preferences: { chatOpen: boolean; readonly sounds: boolean };
  /** A call's room has no stored conversation. */
  readonly inCall: boolean;
}

/** The joined room's chat, interleaved with private messages. */
export class RoomChat extends Chat {
  /** Private messages, and messages that a previous page failed to send. */
  #extraEntries = $state.raw<readonly Entry[]>([]);
  #target = $state.raw<Recipient | null>(null);
  /** The `target` that came from an earlier visit, rather than from the user's choice in this one. */
  restoredTarget: Recipient | null = null;

  /** The unread mentions that the server does not count, because it does not store the messages. */
  unreadMentions = $state(0);

  /** Called for a mention that the user does not see. */
  onmention: (entry: Entry) => void = () => {};

  /** Called when the message of the last such mention is edited or deleted. */
  onmentionrevised: () => void = () => {};

  /** Called when the room becomes persistent during the visit. */
  onpromoted: () => void = () => {};

  readonly panel: ChatPanel;
  readonly #room: VoiceRoom;
  readonly #inCall: boolean;
  readonly #ephemeral: RoomTimeline;
  #stop: (() => void) | undefined;
  /** Stored private messages that are still unread. */
  #unseen: { conversation: string; seq: number }[] = [];
  readonly #subscriptions: ((() => void) | undefined)[];
  #keys = 0;
  /** The server has said that the room has no conversation. */
  #isEphemeral = false;
  #wasEphemeral = false;
  #mention: Entry | undefined;
  /** It is not known yet whether the room has stored messages. */
  #opening = $state(false);

  constructor(client: VoiceClient, room: VoiceRoom, options: RoomChatOptions) {
    super(client, { ...options, encrypted: room.key !== undefined });
    this.panel = new ChatPanel(options.preferences);
    this.#room = room;
    this.#inCall = options.inCall;
    this.#ephemeral = new RoomTimeline(room);
    const stopReading = client.conversations?.on("list", () => {
      this.#readElsewhere();
      if (this.conversation) this.#reopenIfDropped();
    });
    const stopSyncs = client.conversations?.on("synced", () => this.#reopenIfDropped());
    const stopRevisions = client.conversations?.on("revised", ({ conversation, seq, text }) => {
      const isMention = conversation === this.kept?.id && seq === this.#mention?.seq;
      if (isMention && text !== this.#mention?.text) this.onmentionrevised();
    });
    this.#subscriptions = [stopReading, stopSyncs, stopRevisions];
    this.follow(this.#ephemeral);
    this.loaded = true;
    if (!options.inCall && !this.encrypted) this.saver.open(`room:${encodeURIComponent(room.name)}`, this.#ephemeral);
    if (!client.home || options.inCall || room.key !== undefined) return;
    void this.#openStored();
    // A guest's conversation list does not gain a room that becomes persistent.
    this.#subscriptions.push(
      client.on("roomSettings", (settings) => {
        if (settings.room === room.name && !this.kept && !this.#opening) void this.#openStored();
        if (settings.room === room.name) this.#notePersistent();
      }),
    );
  }

  /** The recipient of the next message, if it is private. Only `endPrivate` clears it. */
  get target(): Recipient | null {
    return this.#target;
  }

  protected override hasShownEarlierMessages(): boolean {
    return this.#wasEphemeral && !this.kept;
  }

  protected override extraEntries(): readonly Entry[] {
    return this.#extraEntries;
  }

  override get loading(): boolean {
    return this.#opening || super.loading;
  }

  protected override get takesReports(): boolean {
    return super.takesReports && !this.#inCall;
  }

  protected override get composerIsFree(): boolean {
    return super.composerIsFree && !this.target;
  }

  override close(): void {
    this.#stop?.();
    for (const stop of this.#subscriptions) stop?.();
    this.#ephemeral.close();
    super.close();
  }

  /** Reports a mention, unless `Home` does, as in the stored conversations of a signed-in user. */
  protected override notify(entry: Entry): void {
    super.notify(entry);
    if (!mentionsUser(entry, this.self) || (this.kept && this.client.home?.account)) return;
    if (this.shown && this.watched && hasAttention()) return;
    if (!this.kept && !this.watched) this.unreadMentions++;
    this.onmention((this.#mention = entry));
  }

  /** Returns the state that the next page cannot get from the server or the stored drafts. */
  snapshot(): ChatState {
    const unsent = this.entries.filter(
      ({ kind, delivery, key }) =>
        kind === "message" && (delivery === "failed" || delivery === "sending") && !this.saver.hasMessage(key),
    );
    // Uploads in progress do not survive the page.
    const texts = [...this.#extraEntries.filter(({ kind }) => kind === "whisper"), ...unsent].filter(
      ({ text, uploads }) => text !== "" || !uploads,
    );
    const entries = texts.slice(-maxHandedOver).map(({ files, uploads, ...entry }) => ({
      ...entry,
      ...(files && !uploads && { files }),
      key: entry.own && entry.kind !== "whisper" ? `kept-${entry.key}` : entry.key,
      // The next page cannot learn the result.
      delivery: entry.delivery === "sending" ? ("failed" as const) : entry.delivery,
    }));
    const draft = this.saver.sync() || this.editing ? "" : this.draft;
    return { entries, draft, target: this.target && { ...this.target } };
  }

  restore({ entries, draft, target }: ChatState): void {
    // The server redelivers unacknowledged private messages.
    this.#extraEntries = [
      ...entries.filter(({ key }) => !this.#extraEntries.some((other) => other.key === key)),
      ...this.#extraEntries,
    ];
    if (draft === "" && !target) return;
    if (target || isWhisperCommand(draft)) this.saver.pause();
    this.draft = draft;
    this.#target = this.restoredTarget = target;
  }

  /** Adds a private message, which may predate the join. */
  receive(whisper: PrivateMessage): void {
    const { conversation, seq } = whisper;
    const counted = this.#unseen.some((other) => other.conversation === conversation && other.seq === seq);
    if (conversation !== undefined && seq !== undefined && !counted) this.#unseen.push({ conversation, seq });
    if (this.#extraEntries.some(({ key }) => key === whisper.id)) return;
    const { id: user, name } = whisper.from;
    const entry: Entry = {
      key: whisper.id,
      kind: "whisper",
      user,
      name,
      own: false,
      peer: { user, name },
      text: whisper.text,
      time: whisper.time,
      delivery: "delivered",
      ...(whisper.files && { files: whisper.files }),
      ...(this.encrypted && !whisper.encrypted && { unencrypted: true }),
    };
    this.#extraEntries = [...this.#extraEntries, entry];
    this.handleIncoming(entry);
  }

  override markRead(seq?: number): void {
    super.markRead(seq);
    this.unreadMentions = 0;
    for (const whisper of this.#unseen.splice(0)) this.client.conversations.read(whisper.conversation, whisper.seq);
  }

  /** Private messages also appear as direct messages, where another device may read them. */
  #readElsewhere(): void {
    const unseen = this.#unseen.filter(
      ({ conversation, seq }) => (this.client.conversations.get(conversation)?.read ?? 0) < seq,
    );
    this.unreadOthers -= Math.min(this.unreadOthers, this.#unseen.length - unseen.length);
    this.#unseen = unseen;
  }

  /** Sends to the room or to one user, who then gets the next messages too. A failed message stays for retry. */
  send(text: string, to: Recipient | null = null, files: readonly Upload[] = []): void {
    if (!to) return this.sendMessage(text, files);
    if (this.#target?.user !== to.user) this.#target = { user: to.user, name: to.name };
    const { user, name } = this.#room.self;
    // The local clock may be wrong, so sort it last until the server assigns a time.
    const time = Math.max(Date.now(), this.entries.at(-1)?.time ?? 0);
    const entry: Entry = {
      key: `own-${Date.now()}-${this.#keys++}`, // unique among the pages that hand it over
      kind: "whisper",
      user,
      name,
      own: true,
      peer: { user: to.user, name: to.name },
      text,
      time,
      delivery: "sending",
      ...(files.length > 0 && { uploads: files, files: files.map(({ file }) => file) }),
    };
    this.#extraEntries = [...this.#extraEntries, entry];
    void this.#whisper(entry);
  }

  override retry(entry: Entry): void {
    if (!this.#extraEntries.includes(entry)) return super.retry(entry);
    if (entry.kind === "whisper") {
      for (const upload of entry.uploads ?? []) upload.retry();
      return void this.#whisper(this.#change(entry, { delivery: "sending" }));
    }
    this.discard(entry);
    this.sendMessage(entry.text);
  }

  override discard(entry: Entry): void {
    if (!this.#extraEntries.includes(entry)) return super.discard(entry);
    for (const upload of entry.uploads ?? []) upload.cancel();
    this.#extraEntries = this.#extraEntries.filter((other) => other !== entry);
  }

  override async commands(): Promise<readonly BotCommand[]> {
    if (this.#room.key !== undefined) return [];
    return this.kept || !this.client.home ? super.commands() : this.client.bots.commands({ room: this.#room.name });
  }

  whisperTo(person: Recipient): void {
    this.#target = { user: person.user, name: person.name };
    this.focus();
  }

  /**
   * Returns to messages for everyone. Text that was typed for the recipient becomes a `/w` command, so that it cannot
   * reach the room. Returns whether there was any.
   */
  endPrivate(): boolean {
    const { target } = this;
    const typed = target !== null && !this.editing && this.draft.trim() !== "";
    if (typed && !isWhisperCommand(this.draft)) this.draft = `/w "${target.name}" ${this.draft}`;
    this.#target = null;
    return typed;
  }

  /** Opens the chat and focuses the composer. */
  override focus(): void {
    this.panel.open();
    super.focus();
  }

  /** The client stops updating a timeline when its cache is full, or a guest reconnects with a new ID. */
  #reopenIfDropped(): void {
    const { kept } = this;
    if (kept && !this.#opening && this.client.conversations.timeline(kept.id) !== kept) void this.#openStored();
  }

  /** Opens the stored conversation of a persistent room. An ephemeral room can become persistent while joined. */
  async #openStored(): Promise<void> {
    const { conversations } = this.client;
    const { name } = this.#room;
    this.#stop?.();
    this.#opening = true;
    try {
      const { id } = await conversations.open({ room: name });
      await this.open(id);
    } catch (error) {
      if ((error as Partial<HubbubError>).reason === "not_found") this.#isEphemeral = this.#wasEphemeral = true;
      this.#stop = conversations.on("list", () => {
        const found = conversations.ofRoom(name);
        if (!found) return;
        this.#stop?.();
        void this.open(found.id);
        this.#notePersistent();
      });
    } finally {
      this.#opening = false;
    }
  }

  #notePersistent(): void {
    if (this.#isEphemeral) this.onpromoted();
    this.#isEphemeral = false;
  }

  async #whisper(entry: Entry): Promise<void> {
    try {
      const { uploads = [], ...said } = entry;
      const { user: id, name } = entry.peer!;
      const { status, time } = await this.client.whisper(this.encrypted ? { id, name } : id, entry.text, uploads);
      this.#change(said, {
        delivery: status,
        time,
        ...(uploads.length > 0 && { files: uploads.map(({ file }) => file) }),
      });
      // The server announces the new direct conversation only to the user's other devices.
      if (this.client.home?.account && this.#room.key === undefined)
        await this.client.conversations.open({ user: entry.peer!.user }).catch(() => {});
    } catch (error) {
      this.#change(entry, { delivery: "failed", error: error as Partial<HubbubError> });
    }
  }

  #change(entry: Entry, change: Partial<Entry>): Entry {
    const changed = { ...entry, ...change };
    this.#extraEntries = this.#extraEntries.map((other) => (other.key === entry.key ? changed : other));
    return changed;
  }
}
