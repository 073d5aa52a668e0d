import { mayHoldSecret } from "../../text/private-text";
import type { Entry } from "../../text/timeline";
import { maxDraftLength, type Drafts } from "../app/drafts";

/** The changed text of a sent message. */
export interface Edit {
  readonly edit: number;
  readonly text: string;
}

const same = (a: Partial<Edit> | undefined, b: Edit | undefined) => a?.edit === b?.edit && a?.text === b?.text;

/** The edit that a composer holds; undefined until its text differs from the message's. */
export function editOf(editing: Entry | null, text: string): Edit | undefined {
  return editing?.seq && text !== editing.text ? { edit: editing.seq, text } : undefined;
}

/** Stores a conversation's unfinished edit beside its draft. Of several tabs, the one that typed last wins. */
export class EditSaver {
  key = "";
  readonly #drafts: Drafts;
  /** What this composer has stored. */
  #saved: Edit | undefined;

  constructor(drafts: Drafts) {
    this.#drafts = drafts;
  }

  get stored(): Edit | undefined {
    const { edit, text = "" } = this.#drafts.get(this.key) ?? {};
    return edit === undefined ? undefined : { edit, text };
  }

  /** Follows the composer, whose edit has ended if it is undefined. */
  save(edit: Edit | undefined): void {
    if (same(edit, this.#saved)) return;
    if (edit && !this.store(edit)) return; // the last storable version stays
    if (!edit && same(this.stored, this.#saved)) this.delete();
    this.#saved = edit;
  }

  /** Returns whether the edit was stored. */
  store(edit: Edit): boolean {
    return edit.text.length <= maxDraftLength && !mayHoldSecret(edit.text) && this.#drafts.set(this.key, edit);
  }

  delete(): void {
    this.#drafts.delete(this.key);
  }
}
