import type { Player } from "./player";
import type { ShowStatus } from "./status-feed";
import type { Reception } from "./transport";
import type { Words } from "./words";

/** Returns an element of page.html. */
export function element<T extends HTMLElement>(selector: string, type: new () => T): T {
  const found = document.querySelector(selector);
  if (!(found instanceof type)) throw new Error(`the page has no ${selector}`);
  return found;
}

export function label(control: HTMLElement, text: string): void {
  control.title = text;
  control.setAttribute("aria-label", text);
}

/** Screen readers announce a live region again whenever its text is set. */
export function setText(target: HTMLElement, text: string): void {
  if (target.textContent !== text) target.textContent = text;
}

/** Decides whether to show the video, and what to say about it. `codec` is that of the room's video, if it has one. */
export function videoState(
  words: Words,
  codec: string | undefined,
  { codecs, decoding, delayMs }: Reception,
): { shown: boolean; note?: string } {
  if (!codecs) return { shown: false, note: delayMs > 0 ? words.audioOnly : undefined };
  if (!codec) return { shown: false };
  if (!codecs.includes(codec)) return { shown: false, note: words.noCodec(codec) };
  return { shown: true, note: decoding?.toUpperCase() === codec ? undefined : words.videoLate };
}

/** Renders the page. */
export class View {
  readonly #words: Words;
  readonly #main = element("main", HTMLElement);
  readonly #title = element("h1", HTMLElement);
  readonly #status = element("#status", HTMLElement);
  readonly #play = element("#play", HTMLElement);
  readonly #video = element("video", HTMLVideoElement);
  readonly #fullscreen = element("#fullscreen", HTMLElement);
  readonly #speakers = element("#speakers", HTMLElement);
  #names = "";

  constructor(words: Words) {
    this.#words = words;
    document.documentElement.lang = words.lang;
    label(this.#fullscreen, words.fullscreen);
    this.#video.setAttribute("aria-label", words.video);
    this.#speakers.setAttribute("aria-label", words.speakers);
  }

  render({ phase, wanted, reception }: Player, status: ShowStatus | undefined): void {
    const words = this.#words;
    const playing = phase === "playing" ? reception : undefined;
    const { shown = false, note } = playing ? videoState(words, status?.video, playing) : {};
    this.#main.dataset.phase = phase;
    this.#main.classList.toggle("video", shown);
    if (status) setText(this.#title, (document.title = this.#title.title = status.title));
    setText(this.#status, note ? `${words.phase[phase]} · ${note}` : words.phase[phase]);
    const stoppable = wanted && phase !== "revoked";
    label(this.#play, stoppable ? words.pause : words.play);
    this.#play.classList.toggle("active", stoppable);
    this.#play.setAttribute("aria-disabled", String(phase === "revoked"));
    this.#showVideo(shown);
    this.#speakers.hidden = !status?.showSpeakers;
    const names = (playing && status?.speakers?.map(({ name }) => name ?? words.phone)) ?? [];
    if (names.join("\n") !== this.#names) setTimeout(() => this.#showSpeakers(names), playing?.delayMs);
    this.#names = names.join("\n");
  }

  /** Switches full screen. An iPhone has it only for video elements. */
  toggleFullscreen(): void {
    if (document.fullscreenElement) void document.exitFullscreen();
    else if (this.#video.hidden) return;
    else if (document.fullscreenEnabled) void this.#main.requestFullscreen();
    else (this.#video as { webkitEnterFullscreen?: () => void }).webkitEnterFullscreen?.();
  }

  #showVideo(shown: boolean): void {
    this.#video.hidden = !shown;
    // Browsers pause a muted video that is out of view.
    if (shown && this.#video.paused) this.#video.play().catch(() => undefined);
    const possible = document.fullscreenEnabled || "webkitEnterFullscreen" in this.#video;
    this.#fullscreen.hidden = !(shown && possible) && !document.fullscreenElement;
  }

  #showSpeakers(names: string[]): void {
    const current = this.#main.dataset.phase === "playing" ? names : [];
    this.#speakers.replaceChildren(
      ...current.map((name) => Object.assign(document.createElement("li"), { dir: "auto", textContent: name })),
    );
  }
}
