import { redactRoomKeys, type SecretKind, type KeyLinkDecision, type KeyLinkRequest } from "@hubbub/client";
import type { Language } from "../../i18n/language.svelte";
import type { Confirmation } from "./confirmation.svelte";

/** Requests that work without the key, and that are made while the user types or speaks. */
const strippedActions = new Set(["search", "people", "translate", "send_caption"]);

const decisions = { yes: "send", alternative: "strip", cancel: "cancel" } as const;

/** Asks the user before a room's key goes to the server, or a secret link to anybody. */
export class KeyConsent {
  readonly #confirmation: Confirmation;
  readonly #language: Language;
  /** The draft that the user has just agreed to send. It covers one request. */
  #agreed = "";
  /** The same for a draft with a secret link. */
  #agreedSecret = "";

  constructor(confirmation: Confirmation, language: Language) {
    this.#confirmation = confirmation;
    this.#language = language;
  }

  /** The client's `keyLinks` option. */
  async decide({ action, texts }: KeyLinkRequest): Promise<KeyLinkDecision> {
    if (strippedActions.has(action)) return "strip";
    const agreed = this.#agreed;
    this.#agreed = "";
    return texts.every((text) => agreed.includes(text)) ? "send" : this.#ask();
  }

  /** Asks about a draft that holds a key while it is still in the composer. Resolves to the text to send, if any. */
  async review(draft: string): Promise<string | undefined> {
    const decision = await this.#ask();
    this.#agreed = decision === "send" ? draft : "";
    return decision === "cancel" ? undefined : decision === "send" ? draft : redactRoomKeys(draft);
  }

  /** The client's `secretLinks` option. */
  async allowsSecret({ action, texts }: KeyLinkRequest, kind: SecretKind): Promise<boolean> {
    if (strippedActions.has(action)) return true; // nothing is posted
    const agreed = this.#agreedSecret;
    this.#agreedSecret = "";
    return texts.every((text) => agreed.includes(text)) || this.#askAboutSecret(kind);
  }

  /** Asks about a draft with a secret link while it is still in the composer. Resolves to whether to send it. */
  async reviewSecret(draft: string, kind: SecretKind): Promise<boolean> {
    const agrees = await this.#askAboutSecret(kind);
    this.#agreedSecret = agrees ? draft : "";
    return agrees;
  }

  async #askAboutSecret(kind: SecretKind): Promise<boolean> {
    const words = (await import("../../i18n/secret-words")).secretWords(this.#language.locale);
    return this.#confirmation.ask({ title: words.title, text: words[kind], yes: words.yes, testid: "send-secret" });
  }

  async #ask(): Promise<KeyLinkDecision> {
    return decisions[await this.#confirmation.choose({ ...this.#language.t.keyLinks.send, testid: "send-key" })];
  }
}
