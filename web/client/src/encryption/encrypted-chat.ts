import { HubbubError } from "../core/errors.js";
import type { Message } from "../core/protocol.js";
import type { GroupAgreement } from "./group-agreement.js";
import { openCaption, openText, sealCaption, sealChat, sealWhisper } from "./message-cipher.js";

/** The server's limit on a message, in code points, which it cannot check in ciphertext. */
const MAX_TEXT = 4_000;
/** The server's default and maximum for `history`. */
const PAGE = 200;

/** The params of `history`. */
interface Range {
  before?: number;
  after?: number;
  limit?: number;
}

/**
 * The chat of an encrypted room. Text whispers travel as chat messages, so the sequence includes messages that must
 * not be shown. They are decrypted to placeholders, which `visible` removes.
 */
export class EncryptedChat {
  readonly #group: GroupAgreement;
  readonly #hidden = new WeakMap<Message, "whisper" | "unreadable">();
  readonly #visible = new WeakMap<readonly Message[], readonly Message[]>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(group: GroupAgreement) {
    this.#group = group;
  }

  async seal(user: string, text: string): Promise<string> {
    checkText(text);
    return sealChat(this.#group.keyring, user, text);
  }

  /** Rejects with `offline` unless the recipient is in the room with the key. */
  async sealWhisper(user: string, to: string, text: string): Promise<string> {
    checkText(text);
    await this.#group.settled();
    const recipient = this.#group.members.find((member) => member.user === to);
    if (!recipient) throw notHere();
    return sealWhisper(this.#group.keyring, user, recipient, text);
  }

  sealCaption(user: string, text: string): Promise<string> {
    return sealCaption(this.#group.keyring, user, text);
  }

  openCaption(user: string, sealed: string): Promise<string | undefined> {
    return openCaption(this.#group.keyring, user, sealed);
  }

  /** Decrypts a message. The results resolve in the order of the calls. */
  open(message: Message): Promise<Message> {
    const opening = openText(this.#group.keyring, message.user.id, message.text).catch(() => undefined);
    const opened = this.#last.then(async () => {
      const found = await opening;
      const plain = { ...message, text: found?.text ?? "" };
      if (found?.whisper !== false) this.#hidden.set(plain, found ? "whisper" : "unreadable");
      return plain;
    });
    this.#last = opened;
    return opened;
  }

  /** What a result of `open` is. */
  kindOf(message: Message): "chat" | "whisper" | "unreadable" {
    return this.#hidden.get(message) ?? "chat";
  }

  /** Returns the chat messages among these, as the same array for the same argument. */
  visible(messages: readonly Message[]): readonly Message[] {
    const visible = this.#visible.get(messages) ?? messages.filter((message) => !this.#hidden.has(message));
    this.#visible.set(messages, visible);
    return visible;
  }

  /** Fetches pages until they have `limit` visible messages or the history ends. The result includes the hidden ones. */
  async history(options: Range, fetch: (options: Range) => Promise<Message[]>): Promise<Message[]> {
    const forwards = options.after !== undefined;
    const wanted = options.limit ?? PAGE;
    let found: Message[] = [];
    for (let range = { ...options, limit: wanted }; ;) {
      const page = await fetch(range);
      found = forwards ? [...found, ...page] : [...page, ...found];
      const limit = wanted - this.visible(found).length;
      if (page.length < range.limit || limit <= 0) return found;
      range = { ...range, limit, ...(forwards ? { after: page.at(-1)!.seq } : { before: page[0]!.seq }) };
    }
  }
}

export function notHere(): HubbubError {
  return new HubbubError(
    480,
    "offline",
    "in an end-to-end encrypted room, a whisper reaches only its connected participants",
  );
}

function checkText(text: string): void {
  const { length } = [...text];
  if (length === 0) throw new HubbubError(400, "invalid", `text is empty, must be 1 to ${MAX_TEXT} characters`);
  if (length > MAX_TEXT)
    throw new HubbubError(413, "too_large", `text has ${length} characters, must be 1 to ${MAX_TEXT}`);
}
