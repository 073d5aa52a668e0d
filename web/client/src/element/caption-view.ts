import type { CaptionEntry } from "../captions/caption-log.js";
import { canCaptionOnDevice } from "../captions/recognition.js";
import type { Room } from "../room.js";
import { make } from "./make.js";
import type { Words } from "./words.js";

const SHOWN_LINES = 3;

/** The element's caption buttons, lines and notice. */
export class CaptionView {
  readonly buttons = [
    make("button", { part: "button captions-toggle", type: "button" }),
    make("button", { part: "button caption-self", type: "button" }),
  ] as const;
  readonly lines = make("div", { part: "captions", role: "log" });
  /** Who is about to be captioned. It has a row of its own, so that it moves no text. */
  readonly pending = make("p", { part: "captions-pending", "aria-hidden": "true" });
  readonly notice = make("p", { part: "captions-notice", role: "status" });
  #shown = new Map<string, HTMLElement>();

  constructor(actions: { toggleCaptions: () => void; toggleOwnCaptions: () => void }) {
    this.buttons[0].addEventListener("click", actions.toggleCaptions);
    this.buttons[1].addEventListener("click", actions.toggleOwnCaptions);
  }

  show(room: Room | undefined, { captions: words }: Words): void {
    const [toggle, own] = this.buttons;
    const {
      enabled = false,
      status,
      device = "off",
      problem,
      cause,
      entries = [],
      pending = [],
    } = room?.captions ?? {};
    const fromClients = status !== undefined && !status.transcribing;
    toggle.textContent = words.title;
    toggle.setAttribute("aria-pressed", String(enabled));
    own.hidden = !fromClients || room?.self.role === "listener" || !canCaptionOnDevice();
    own.textContent = words.own;
    own.setAttribute("aria-pressed", String(device === "on" || device === "installing"));
    this.lines.hidden = this.pending.hidden = !enabled;
    const awaited = new Map(pending.map(({ participant, user }) => [participant, user.name]));
    this.pending.replaceChildren(...[...awaited.values()].flatMap((name) => [make("bdi", {}, name), " … "]));
    this.lines.setAttribute("aria-label", words.title);
    this.#showEntries(entries.slice(-SHOWN_LINES), words);
    const notice =
      !own.hidden && device === "unavailable"
        ? words.unavailable
        : problem
          ? words[cause === "not_allowed" ? "notAllowed" : (cause ?? problem)]
          : enabled && fromClients
            ? words.fromClients
            : "";
    if (this.notice.textContent !== notice) this.notice.textContent = notice;
  }

  #showEntries(entries: readonly CaptionEntry[], words: Words["captions"]): void {
    const before = this.#shown;
    this.#shown = new Map(entries.map(({ id }) => [id, before.get(id) ?? make("p", {})]));
    for (const [id, line] of before) if (!this.#shown.has(id)) line.remove();
    for (const [i, entry] of entries.entries()) {
      const line = this.#shown.get(entry.id)!;
      const name = entry.user?.name ?? "";
      const text = "text" in entry ? entry.text : entry.user ? words.missing : words.disconnected;
      line.setAttribute("part", "text" in entry ? "caption" : "caption caption-gap");
      // Screen readers get each utterance once.
      line.setAttribute("aria-hidden", String("text" in entry && !entry.final));
      if (line.textContent !== `${name} ${text}`)
        line.replaceChildren(make("bdi", { part: "caption-speaker" }, name), ` ${text}`);
      if (this.lines.children[i] !== line) this.lines.insertBefore(line, this.lines.children[i] ?? null);
    }
  }
}
