import { mentionsUser, type Conversation, type Post } from "@hubbub/client";
import { Chimes } from "../../audio/chimes";
import { notify, shownMessages, type ShownMessage } from "../../notifications/platform/system";
import { describeFiles } from "../../text/files";
import { AlertClaims } from "../app/alert-claims";
import { hasAttention } from "../app/attention";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import type { People } from "../app/people.svelte";

/** What the user has open. */
export interface Viewing {
  readonly reading: () => Conversation | undefined;
  readonly joinedRoom: () => string | undefined;
  readonly nameOf: (conversation: Conversation) => string;
  readonly people: Pick<People, "label" | "loaded"> | undefined;
}

/**
 * How long a window without the focus waits for another tab or device to show a message. It is longer than the SDK
 * holds back a read receipt, and shorter than the server holds back a push.
 */
const graceMs = 1_000;

const keyOf = (conversation: string, seq: number | string) => `${conversation}-${seq}`;

/**
 * Notifies the user of a new message once: in the window that they are using, or else in one tab of each device. A
 * system notification follows its message's edits, and closes once there is nothing to read.
 */
export class MessageAlerts {
  /** Whether the user has used this window in the last minutes. */
  active = true;
  readonly #page: Page;
  readonly #connection: Connection;
  readonly #viewing: Viewing;
  readonly #chimes = new Chimes();
  readonly #claims = new AlertClaims();
  /** The newest versions of the messages that are about to be shown. */
  readonly #waiting = new Map<string, Post>();
  /** Updates run in order, so that an edit cannot reopen what a deletion has closed. */
  #updates = Promise.resolve();

  constructor(page: Page, connection: Connection, viewing: Viewing) {
    this.#page = page;
    this.#connection = connection;
    this.#viewing = viewing;
  }

  /** Another device has notified the user of this message. */
  shownElsewhere(conversation: string, seq: number): void {
    this.#claims.concede(keyOf(conversation, seq));
  }

  async receive(post: Post, conversation: Conversation | undefined): Promise<void> {
    if (!conversation || !this.#wanted(post, conversation)) return;
    const key = keyOf(conversation.id, post.pending ?? post.seq);
    if (hasAttention() && this.#viewing.reading()?.id === conversation.id) {
      if (!this.#claims.take(key)) return;
      // It stays unread if the user has scrolled away from the end.
      await new Promise((resolve) => setTimeout(resolve, graceMs));
      if (this.#isRead(post) || !this.#connection.client?.conversations.get(conversation.id)?.unread) return;
    }
    if (this.#page.quiet.active) return;
    // The joined room plays its own chime for private messages.
    const whispered = post.room !== undefined && post.room === this.#viewing.joinedRoom();
    this.#waiting.set(key, post);
    const mine = whispered || hasAttention() ? this.#claims.take(key) : await this.#claims.claim(key, graceMs);
    post = this.#waiting.get(key) ?? post;
    this.#waiting.delete(key);
    if (!mine || this.#isRead(post) || !this.#wanted(post, conversation)) return;
    if (this.#page.preferences.sounds && !whispered) this.#chimes.whisper();
    const active = this.active && hasAttention();
    // A message that the server could not store yet has no `seq`.
    const seq = post.seq || conversation.last + 1;
    const message = { conversation: conversation.id, seq, from: post.from.id, edited: Boolean(post.edited) };
    // The server then skips Web Push for this device, or for all of them.
    if (active || (await this.#inOrder(() => this.#show(post, conversation, message))))
      this.#connection.client?.notifications.told(conversation.id, post.seq, active);
  }

  /** Updates or closes the notification of an edited or deleted message. */
  revise(post: Post): Promise<void> {
    const key = keyOf(post.conversation, post.seq);
    if (this.#waiting.has(key)) this.#waiting.set(key, post);
    return this.#inOrder(async () => {
      const conversation = this.#connection.client?.conversations.get(post.conversation);
      for (const [message, shown] of await shownMessages()) {
        if (keyOf(message.conversation, message.seq) !== key) continue;
        if (conversation && this.#wanted(post, conversation)) await this.#show(post, conversation, message, shown.body);
        else shown.close();
      }
    });
  }

  /** Closes the notifications of what is read, blocked or out of reach. */
  closeObsolete(): Promise<void> {
    return this.#close(({ conversation: id, seq, from, edited }) => {
      const { client, blockFilter } = this.#connection;
      if (!client?.conversations.loaded) return false;
      const conversation = client.conversations.get(id);
      if (!conversation || blockFilter.has(from)) return true;
      return (seq <= conversation.last && conversation.unread === 0) || (!edited && seq <= conversation.read);
    });
  }

  closeAll(): Promise<void> {
    return this.#close(() => true);
  }

  #close(isObsolete: (message: ShownMessage) => boolean): Promise<void> {
    return this.#inOrder(async () => {
      for (const [message, shown] of await shownMessages()) if (isObsolete(message)) shown.close();
    });
  }

  #inOrder<T>(update: () => Promise<T>): Promise<T> {
    const done = this.#updates.then(update);
    this.#updates = done.then(
      () => {},
      () => {},
    );
    return done;
  }

  #wanted(post: Post, { notify: level }: Conversation): boolean {
    if (post.deleted || post.kind === "call") return false;
    if (level === "nothing" || this.#connection.blockFilter.has(post.from.id)) return false;
    return level === "all" || mentionsUser(post, this.#connection.home?.account?.id);
  }

  /** An edit can mention the user in a message that they have read. */
  #isRead({ conversation, seq, edited }: Post): boolean {
    return !edited && seq > 0 && seq <= (this.#connection.client?.conversations.get(conversation)?.read ?? 0);
  }

  /** Replacing a notification does not alert again. It is skipped if the body is still `before`. */
  async #show(post: Post, conversation: Conversation, message: ShownMessage, before?: string): Promise<boolean> {
    const { people, nameOf } = this.#viewing;
    // The Markdown parser is not in the first download. The signed-in view has loaded it.
    const [{ plain }, { describeSystemPost }] = await Promise.all([
      import("../../text/plain"),
      import("../../i18n/system-text"),
      people?.loaded([post.from.id]),
    ]);
    const author = people?.label(post.from) ?? post.from.name;
    const { files, notifications } = this.#page.language.t;
    const body =
      describeSystemPost(post, author, this.#page.language, (user) => people?.label(user) ?? user.name) ??
      (plain(post.text) || describeFiles(post.files ?? [], files));
    if (body === before) return true;
    return notify({
      title: conversation.kind === "direct" ? author : notifications.shown.in(author, nameOf(conversation)),
      body,
      tag: `conversation-${conversation.id}`,
      target: { conversation: conversation.id },
      message,
    });
  }
}
