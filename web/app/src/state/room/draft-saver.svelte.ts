import { untrack } from "svelte";
import { isWhisperCommand, mayHoldSecret } from "../../text/private-text";
import type { Entry } from "../../text/timeline";
import { maxDraftLength, type Draft, type Drafts } from "../app/drafts";
import type { VoiceClient } from "../app/voice-client";
import { editOf, EditSaver } from "./edit-saver";
import type { Mentions } from "./mentions.svelte";
import { Outbox, type SendingTimeline } from "./outbox";

/** The state of a chat's composer. */
interface Composer {
  draft: string;
  replying: Entry | null;
  editing: Entry | null;
  /** The recipient of a private message. */
  readonly target?: object | null;
  readonly self: string;
  readonly mentions: Pick<Mentions, "pick" | "pickedIn">;
  fetchMessage(seq: number): Promise<Entry | undefined>;
}

type Content = Pick<Draft, "text" | "reply" | "picked">;

const empty: Content = { text: "" };
const same = (a: Content, b: Content) => a.text === b.text && a.reply === b.reply;

/**
 * Stores a composer's draft as it is typed. A conversation has one draft, which all tabs show. Private messages and
 * text with a room key are never stored, and nothing is before `open`, which encrypted rooms and calls do not call.
 */
export class DraftSaver {
  readonly #drafts: Drafts;
  readonly #client: VoiceClient;
  readonly #composer: Composer;
  readonly #edits: EditSaver;
  /** It changes only when a guest signs in, so that a sign-out cannot pass a draft on to the next guest. */
  #owner = "";
  #place = "";
  #outbox: Outbox | undefined;
  /** What the composer and the storage last agreed on. */
  #agreed = empty;
  /** The composer holds an edit or a private message. */
  #paused = false;
  /** The replied-to message, while it is fetched. */
  #reply: number | undefined;
  #stops: (() => void)[] = [];

  constructor(drafts: Drafts, client: VoiceClient, composer: Composer) {
    this.#drafts = drafts;
    this.#client = client;
    this.#composer = composer;
    this.#edits = new EditSaver(drafts);
  }

  /** Loads the draft and the unsent messages of a conversation or an ephemeral room. Typed text moves along. */
  open(place: string, timeline: SendingTimeline): void {
    const composer = this.#composer;
    if (this.#place === "") {
      this.#owner = this.#currentOwner();
      this.#stops = [
        this.#drafts.watch(() => (this.sync(), this.#outbox?.follow())),
        $effect.root(() => {
          $effect(() => {
            void [composer.draft, composer.replying, composer.editing, composer.target];
            untrack(() => this.sync());
          });
        }),
      ];
    }
    this.#outbox = Outbox.of(timeline, this.#drafts, () => this.#client.user?.id ?? "");
    this.#move(this.#owner, place);
    const held = this.#drafts.held.get(this.#key);
    if (held !== undefined && composer.draft === "" && !composer.target) {
      this.#drafts.held.delete(this.#key);
      composer.draft = held;
      if (isWhisperCommand(held)) this.pause();
      else this.#agreed = this.#drafts.get(this.#key) ?? empty;
    }
    this.sync();
    this.#outbox.follow();
    this.#outbox.restore();
    void this.#restoreEdit();
  }

  /** Gives an edit that has failed back to the composer, or else to the next one that opens the conversation. */
  recoverEdit(entry: Entry, text: string): void {
    const edit = editOf(entry, text);
    if (edit && !this.#resumeEdit(entry, text) && !this.#edits.stored) this.#edits.store(edit);
  }

  /** Whether an unsent message is stored. */
  hasMessage(key: string): boolean {
    return this.#outbox?.has(key) ?? false;
  }

  /** Leaves the stored draft as it is, before the composer is given a private message. */
  pause(): void {
    this.#paused = true;
    this.#agreed = empty;
    this.#reply = undefined;
  }

  /** Saves the composer's changes and shows other tabs'. Returns whether the composer's text is stored. */
  sync(): boolean {
    if (this.#place === "") return false;
    if (this.#owner === "guest" && this.#client.home?.account) this.#move(this.#currentOwner(), this.#place);
    const { draft, editing, replying, target, mentions } = this.#composer;
    this.#edits.save(editOf(editing, draft));
    if (editing || target || isWhisperCommand(draft)) {
      // What was typed has become private, and must not return as a public draft.
      if (!editing && !this.#paused) this.#deleteAgreed();
      this.pause();
      return false;
    }
    this.#paused = false;
    // The last storable version stays meanwhile.
    if (draft.length > maxDraftLength || mayHoldSecret(draft)) return false;

    const stored = this.#drafts.get(this.#key) ?? empty;
    let next: Content = { text: draft, reply: replying?.seq ?? this.#reply };
    if (!same(stored, this.#agreed)) {
      for (const one of stored.picked ?? []) mentions.pick(one);
      this.#show((next = same(next, this.#agreed) ? stored : merge(stored, next)));
    }
    next = { ...next, picked: mentions.pickedIn(next.text) };
    this.#agreed = stored;
    if (same(next, empty)) this.#drafts.delete(this.#key);
    else if (!same(next, stored) && !this.#drafts.set(this.#key, next)) return false;
    this.#agreed = next;
    return true;
  }

  close(): void {
    const { draft, editing, target } = this.#composer;
    const isOwn = this.#place !== "" && !this.sync() && this.#owner === this.#currentOwner();
    if (isOwn && draft !== "" && !editing && !target) this.#drafts.held.set(this.#key, draft);
    for (const stop of this.#stops.splice(0)) stop();
    this.#place = "";
    this.#reply = undefined;
  }

  get #key(): string {
    return `${this.#owner} ${this.#place}`;
  }

  #currentOwner(): string {
    return this.#drafts.ownerOf(this.#composer.self, this.#client.home?.account !== undefined);
  }

  #move(owner: string, place: string): void {
    if (owner !== this.#owner || place !== this.#place) this.#deleteAgreed();
    [this.#owner, this.#place] = [owner, place];
    this.#edits.key = `${owner} edit:${place}`;
    if (this.#outbox) this.#outbox.prefix = `${this.#key} `;
  }

  async #restoreEdit(): Promise<void> {
    const entry = this.#edits.stored && (await this.#composer.fetchMessage(this.#edits.stored.edit));
    const { stored } = this.#edits;
    if (!entry?.own || !stored || stored.edit !== entry.seq) return;
    if (entry.deleted || entry.text === stored.text) this.#edits.delete();
    else this.#resumeEdit(entry, stored.text);
  }

  /** Returns false if the composer is closed, or has text that would not return after the edit. */
  #resumeEdit(entry: Entry, text: string): boolean {
    if (!this.sync()) return false;
    Object.assign(this.#composer, { replying: null, editing: entry, draft: text });
    this.sync();
    return true;
  }

  /** Deletes the stored draft, unless it is another tab's. */
  #deleteAgreed(): void {
    if (same(this.#drafts.get(this.#key) ?? empty, this.#agreed)) this.#drafts.delete(this.#key);
    this.#agreed = empty;
  }

  #show({ text, reply }: Content): void {
    const composer = this.#composer;
    composer.draft = text;
    if (reply === (composer.replying?.seq ?? this.#reply)) return;
    composer.replying = null;
    this.#reply = reply;
    if (reply === undefined) return;
    void composer.fetchMessage(reply).then((entry) => {
      if (this.#reply !== reply) return;
      this.#reply = undefined;
      if (entry && !entry.deleted) composer.replying ??= entry;
    });
  }
}

/** Joins what two tabs typed without seeing each other. */
function merge(theirs: Content, own: Content): Content {
  const text = own.text.includes(theirs.text) ? own.text : [theirs.text, own.text].filter(Boolean).join("\n");
  return { text, reply: own.reply ?? theirs.reply };
}
