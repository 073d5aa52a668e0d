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
  readonly notice = make("p", { part: "captions-notice", role: "status" });
  #shown = new Map<string, HTMLElement>();

  constructor(actions: { toggleCaptions: () => void; toggleOwnCaptions: () => void }) {
    this.buttons[0].addEventListener("click", actions.toggleCaptions);
    this.buttons[1].addEventListener("click", actions.toggleOwnCaptions);
  }

  show(room: Room | undefined, { captions: words }: Words): void {
    const [toggle, own] = this.buttons;
    const { enabled = false, status, device = "off", problem, cause, lines = [] } = room?.captions ?? {};
    const fromClients = status !== undefined && !status.transcribing;
    toggle.textContent = words.title;
    toggle.setAttribute("aria-pressed", String(enabled));
    own.hidden = !fromClients || room?.self.role === "listener" || !canCaptionOnDevice();
    own.textContent = words.own;
    own.setAttribute("aria-pressed", String(device === "on" || device === "installing"));
    this.lines.hidden = !enabled;
    this.lines.setAttribute("aria-label", words.title);

    const before = this.#shown;
    this.#shown = new Map(
      lines
        .slice(-SHOWN_LINES)
        .map(({ id }) => [id, before.get(id) ?? this.lines.appendChild(make("p", { part: "caption" }))]),
    );
    for (const [id, line] of before) if (!this.#shown.has(id)) line.remove();
    for (const { id, user, text, final } of lines.slice(-SHOWN_LINES)) {
      const line = this.#shown.get(id)!;
      // Screen readers get each utterance once.
      line.setAttribute("aria-hidden", String(!final));
      if (line.textContent !== `${user.name} ${text}`)
        line.replaceChildren(make("bdi", { part: "caption-speaker" }, user.name), ` ${text}`);
    }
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
}
