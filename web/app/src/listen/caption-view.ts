import { LogFollower } from "../captions/log-follower";
import type { CaptionFeed, Line } from "./caption-feed";
import { element, label, setText } from "./view";
import type { Words } from "./words";

const make = (tag: string, textContent: string) => Object.assign(document.createElement(tag), { textContent });

/** Renders the captions and their button. */
export class CaptionView {
  readonly #words: Words;
  readonly #button = element("#cc", HTMLElement);
  readonly #section = element("#captions", HTMLElement);
  readonly #log = element("[role=log]", HTMLElement);
  readonly #pending = element("#pending", HTMLElement);
  readonly #note = element("#caption-note", HTMLElement);
  /** Speakers without a name are numbered in the order in which they spoke. */
  readonly #numbers = new Map<string | undefined, number>();
  #shown = new Map<string, { line: Line; row: HTMLElement }>();
  readonly #follower = new LogFollower(this.#log);

  constructor(words: Words) {
    this.#words = words;
    label(this.#button, words.captions.title);
    this.#log.setAttribute("aria-label", words.captions.title);
  }

  render({ lines, pending, state }: CaptionFeed, wanted: boolean): void {
    this.#button.setAttribute("aria-pressed", String(wanted));
    this.#section.hidden = !wanted;
    this.#showLines(lines);
    const names = new Set(pending.map((line) => this.#nameOf(line)));
    this.#pending.replaceChildren(...[...names].flatMap((name) => [make("b", name), " … "]));
    setText(this.#note, this.#words.captions.state[state]);
    this.#follower.update();
  }

  /** Leaves unchanged rows alone, so that screen readers get each utterance once. */
  #showLines(lines: readonly Line[]): void {
    const { missing, disconnected } = this.#words.captions;
    const before = this.#shown;
    this.#shown = new Map(lines.map((line) => [line.id, { line, row: before.get(line.id)?.row ?? make("p", "") }]));
    for (const [id, { row }] of before) if (!this.#shown.has(id)) row.remove();
    for (const [i, { line, row }] of [...this.#shown.values()].entries()) {
      if (this.#log.children[i] !== row) this.#log.insertBefore(row, this.#log.children[i] ?? null);
      if (before.get(line.id)?.line === line) continue;
      row.setAttribute("aria-hidden", String(line.final === false));
      const text = line.type === "caption" ? make("bdi", line.text ?? "") : make("i", missing);
      if (line.type === "disconnected") row.replaceChildren(make("i", disconnected));
      else row.replaceChildren(make("b", this.#nameOf(line)), " ", text);
    }
  }

  #nameOf({ voice, speaker }: Line): string {
    if (speaker) return speaker.name ?? this.#words.phone;
    const number = this.#numbers.get(voice) ?? this.#numbers.size + 1;
    this.#numbers.set(voice, number);
    return this.#words.captions.speaker(number);
  }
}
