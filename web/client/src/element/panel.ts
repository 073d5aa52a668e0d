import type { AudioDevice } from "../media/microphone.js";
import type { Participant, Whisper } from "../core/protocol.js";
import type { Room } from "../room.js";
import { CaptionView } from "./caption-view.js";
import { make } from "./make.js";
import { style } from "./style.js";
import type { Words } from "./words.js";

/** Participants beyond this limit are only counted, unless they are speaking. */
const MAX_SHOWN = 100;
/** The private messages that stay in view. */
const MAX_WHISPERS = 200;
const MUTED =
  "M8.8 8.8v2.700a3.200 3.200 0 0 0 5 2.600M15.200 10.600V6.200A3.200 3.200 0 0 0 9 5M5.500 11.200a6.500 6.500 0 0 0 10.600 5M18.500 11.200c0 .9-.2 1.800-.5 2.600M12 17.800V21M4 4l16 16";

/** The element's view model. */
export interface View {
  readonly words: Words;
  readonly phase: "out" | "joining" | "in";
  /** Whether to show the name field. */
  readonly needsName: boolean;
  readonly people: readonly Participant[];
  /** The local participant's id. */
  readonly self: string;
  readonly isSpeaking: (id: string) => boolean;
  readonly muted: boolean;
  /** Whether the local participant may speak. */
  readonly canSpeak: boolean;
  /** Whether the autoplay policy blocks audio. */
  readonly playbackBlocked: boolean;
  readonly recorded: boolean;
  /** The server transcribes the room, for live captions or a recording. */
  readonly transcribing: boolean;
  /** The joined room, for its captions and encryption. */
  readonly room: Room | undefined;
  /** The number of outside listeners, while the room is being broadcast. */
  readonly listeners: number | undefined;
  /** Outside listeners see who is speaking. */
  readonly namedSpeakers: boolean;
  readonly microphones: readonly AudioDevice[];
  /** The selected device id. */
  readonly microphone: string;
  /** The error message, or empty. */
  readonly message: string;
}

export interface Actions {
  join: (name: string) => void;
  leave: () => void;
  mute: () => void;
  listen: () => void;
  allowUnencrypted: () => void;
  toggleCaptions: () => void;
  toggleOwnCaptions: () => void;
  choose: (microphone: string) => void;
}

/** The element's shadow DOM. Pages style it through its `part`s. */
export class Panel {
  readonly #root: ShadowRoot;
  readonly #recorded = make("p", { part: "recording", id: "recording" });
  readonly #encrypted = make("p", { part: "encryption" });
  readonly #broadcast = make("p", { part: "broadcast", id: "broadcast" });
  readonly #transcribing = make("p", { part: "transcribing", id: "transcribing" });
  readonly #captions: CaptionView;
  readonly #people = make("ul", { part: "people", role: "list" });
  readonly #shown = new Map<string, HTMLLIElement>();
  readonly #joinForm = make("form", { part: "entrance" });
  readonly #name = make("input", { part: "name", required: "", maxlength: "64", autocomplete: "nickname" });
  readonly #join = make("button", { part: "button join", "aria-describedby": "recording broadcast transcribing" });
  readonly #controls = make("div", { part: "controls" });
  readonly #listen = make("button", { part: "button listen", type: "button" });
  readonly #allowUnencrypted = make("button", { part: "button allow-unencrypted", type: "button" });
  readonly #mute = make("button", { part: "button mute", type: "button" });
  readonly #microphone = make("select", { part: "microphone" });
  readonly #leave = make("button", { part: "button leave", type: "button" });
  /** ARIA live regions. */
  readonly #message = make("p", { part: "message", role: "status" });
  readonly #whispers = make("div", { part: "whispers", role: "log", tabindex: "0", hidden: "" });
  readonly #announcement = make("div", { class: "unseen", role: "status" });

  constructor(root: ShadowRoot, actions: Actions) {
    this.#root = root;
    // The embedding page's CSP may block a <style> element.
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(style);
    root.adoptedStyleSheets = [sheet];
    this.#captions = new CaptionView(actions);
    this.#joinForm.append(this.#name, this.#join);
    this.#controls.append(this.#listen, this.#mute, this.#microphone, ...this.#captions.buttons, this.#leave);
    this.#controls.prepend(this.#allowUnencrypted);
    root.append(
      this.#recorded,
      this.#broadcast,
      this.#transcribing,
      this.#encrypted,
      this.#people,
      this.#captions.lines,
      this.#captions.pending,
      this.#joinForm,
      this.#controls,
    );
    root.append(this.#captions.notice, this.#message, this.#whispers, this.#announcement);
    this.#joinForm.addEventListener("submit", (event) => {
      event.preventDefault();
      actions.join(this.#name.value.trim());
    });
    this.#listen.addEventListener("click", actions.listen);
    this.#allowUnencrypted.addEventListener("click", actions.allowUnencrypted);
    this.#mute.addEventListener("click", actions.mute);
    this.#leave.addEventListener("click", actions.leave);
    this.#microphone.addEventListener("change", () => actions.choose(this.#microphone.value));
  }

  show(view: View): void {
    const { words, phase } = view;
    const inside = phase === "in";
    const focused = this.#root.activeElement;
    const recorded = view.recorded
      ? view.room?.recording?.transcript
        ? words.recordedWithTranscript
        : words.recorded
      : "";
    if (recorded !== this.#recorded.textContent) this.announce((this.#recorded.textContent = recorded));
    const transcribing = view.transcribing ? words.captions.transcribing : "";
    if (transcribing !== this.#transcribing.textContent) this.announce((this.#transcribing.textContent = transcribing));
    this.#captions.show(view.room, words);
    this.#showEncryption(view);
    const broadcast = view.namedSpeakers ? `${words.broadcast} ${words.namedSpeakers}` : words.broadcast;
    if (view.listeners !== undefined && !this.#broadcast.textContent.startsWith(broadcast)) this.announce(broadcast);
    this.#broadcast.textContent =
      view.listeners === undefined ? "" : `${broadcast} ${words.outsideListeners}${view.listeners}`;
    this.#broadcast.hidden = view.listeners === undefined;
    this.#people.hidden = !inside;
    this.#people.setAttribute("aria-label", words.people);
    this.#showPeople(view);
    this.#joinForm.hidden = inside;
    this.#name.hidden = this.#name.disabled = !view.needsName;
    this.#name.placeholder = words.name;
    this.#name.setAttribute("aria-label", words.name);
    // `aria-disabled` keeps keyboard focus on the button.
    this.#join.setAttribute("aria-disabled", String(phase === "joining"));
    this.#join.textContent = phase === "joining" ? words.joining : words.join;
    this.#controls.hidden = !inside;
    this.#listen.hidden = !view.playbackBlocked;
    this.#listen.textContent = words.listen;
    this.#mute.hidden = !view.canSpeak;
    this.#mute.textContent = view.muted ? words.unmute : words.mute;
    this.#leave.textContent = words.leave;
    this.#showMicrophones(view);
    if (this.#message.textContent !== view.message) this.#message.textContent = view.message;
    // Move focus from a hidden control to its replacement.
    if (focused?.closest("[hidden]")) (inside ? (view.canSpeak ? this.#mute : this.#leave) : this.#join).focus();
  }

  showWhisper({ from, text }: Whisper, words: Words): void {
    const log = this.#whispers;
    log.hidden = false;
    log.setAttribute("aria-label", words.whispers);
    const line = log.appendChild(make("p", { part: "whisper" }));
    line.append(make("bdi", { part: "whisper-sender" }, from.name), words.whisperMark);
    line.append(make("bdi", {}, text || words.whisperWithoutText));
    if (log.childElementCount > MAX_WHISPERS) log.firstElementChild?.remove();
    log.scrollTop = log.scrollHeight;
  }

  /** Removes what was meant for another user. */
  clearWhispers(): void {
    this.#whispers.replaceChildren();
    this.#whispers.hidden = true;
  }

  /** Announces the text to screen readers. */
  announce(text: string): void {
    this.#announcement.textContent = text;
  }

  #showEncryption({ words, room }: View): void {
    const { state, cause, fallback } = room?.encryption ?? {};
    // Only a call has a cause while it is off.
    const off = state === "off" && cause ? `${words.notEncrypted} ${words.encryptionCauses[cause]}` : "";
    if (off !== "" && off !== this.#encrypted.textContent) this.announce(off);
    this.#encrypted.textContent = state === "on" ? words.encrypted : off;
    this.#allowUnencrypted.hidden = fallback !== "ask";
    this.#allowUnencrypted.textContent = words.allowUnencrypted;
  }

  #showPeople({ words, people, self, isSpeaking }: View): void {
    const shown = people.filter(({ id }, i) => i < MAX_SHOWN || isSpeaking(id));
    const ids = new Set(shown.map(({ id }) => id));
    for (const [id, item] of this.#shown) {
      if (ids.has(id)) continue;
      item.remove();
      this.#shown.delete(id);
    }
    for (const { id, name, muted, state, agent } of shown) {
      let item = this.#shown.get(id);
      if (!item) {
        item = make("li");
        this.#shown.set(id, item);
        this.#people.append(item);
      }
      const speaking = isSpeaking(id) && !muted;
      const away = state === "reconnecting";
      const look = ["person", speaking && "speaking", muted && "muted", away && "away"].filter(Boolean).join(" ");
      const text = id === self ? words.you(name) : agent ? words.agent(name) : name;
      if (item.part.value === look && item.dataset["text"] === text) continue;
      item.part.value = look;
      item.dataset["text"] = text;
      const status = [speaking && words.speaking, muted && words.muted, away && words.away].filter(Boolean).join(", ");
      item.replaceChildren(
        make("bdi", {}, text),
        ...(muted ? [icon(MUTED)] : []),
        ...(status ? [make("span", { class: "unseen" }, `, ${status}`)] : []),
      );
    }
    const rest = people.length - shown.length;
    this.#people.querySelector(".rest")?.remove();
    if (rest > 0) this.#people.append(make("li", { class: "rest", part: "rest" }, words.more(rest)));
    // A scrollable region must be keyboard focusable.
    if (this.#people.scrollHeight > this.#people.clientHeight) this.#people.tabIndex = 0;
    else this.#people.removeAttribute("tabindex");
  }

  #showMicrophones({ words, microphones, microphone, canSpeak }: View): void {
    this.#microphone.hidden = !canSpeak || microphones.length < 2;
    this.#microphone.setAttribute("aria-label", words.microphone);
    const options = microphones.map(({ id, label }, i) => make("option", { value: id }, label || words.unnamed(i + 1)));
    const isSame =
      options.length === this.#microphone.length &&
      options.every((option, i) => option.isEqualNode(this.#microphone.item(i)));
    // Replacing the options would close an open dropdown.
    if (!isSame) this.#microphone.replaceChildren(...options);
    this.#microphone.value = microphone;
  }
}

function icon(path: string): SVGElement {
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  const line = document.createElementNS("http://www.w3.org/2000/svg", "path");
  const drawn = {
    viewBox: "0 0 24 24",
    fill: "none",
    stroke: "currentColor",
    "stroke-width": "1.8",
    "stroke-linecap": "round",
    "aria-hidden": "true",
  };
  for (const [name, value] of Object.entries(drawn)) svg.setAttribute(name, value);
  line.setAttribute("d", path);
  svg.append(line);
  return svg;
}
