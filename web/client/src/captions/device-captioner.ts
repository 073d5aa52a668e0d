import { CaptionQueue, MISSING, type SendCaption } from "./caption-queue.js";
import type { Recognition, RecognitionClass } from "./recognition.js";

/** The server's limit on a caption, in code points. */
const MAX_TEXT = 500;
/** Milliseconds between partial captions, which keeps them within the server's rate limit. */
const PARTIAL_INTERVAL = 350;
/** Milliseconds before recognition restarts after the browser has ended it. */
const RESTART_DELAY = 250;
/** After so many errors without a result, recognition is given up. */
const MAX_ERRORS = 3;

/** @internal */
export interface CaptionerHandlers {
  send: SendCaption;
  /** The browser cannot recognize speech. The captioner only sends what it has heard. */
  failed: () => void;
}

/** @internal Resolves with whether the language is on the device, after downloading it if necessary. */
export async function install(recognition: RecognitionClass, language: string): Promise<boolean> {
  const options = { langs: [language], processLocally: true as const };
  const state = await recognition.available(options);
  return state === "available" || (state !== "unavailable" && recognition.install(options));
}

/** @internal Turns a microphone into captions with on-device speech recognition. */
export class DeviceCaptioner {
  readonly #class: RecognitionClass;
  readonly #language: string;
  readonly #handlers: CaptionerHandlers;
  readonly #queue: CaptionQueue;
  #source: MediaStreamTrack | null = null;
  #running: { recognition: Recognition; track: MediaStreamTrack } | undefined;
  #restart: ReturnType<typeof setTimeout> | undefined;
  #errors = 0;
  #closed = false;

  constructor(recognition: RecognitionClass, language: string, handlers: CaptionerHandlers) {
    this.#class = recognition;
    this.#language = language;
    this.#handlers = handlers;
    this.#queue = new CaptionQueue(handlers.send);
  }

  /** Listens to this track, or to none. What was heard until then is still sent. */
  listenTo(source: MediaStreamTrack | null): void {
    if (source === this.#source || this.#closed) return;
    this.#source = source;
    this.#stop();
    if (source) this.#start(source);
  }

  /** Sends nothing more. */
  close(): void {
    this.#closed = true;
    this.#queue.close();
    this.#stop();
  }

  #stop(): void {
    clearTimeout(this.#restart);
    const running = this.#running;
    this.#running = undefined;
    // Ending our copy of the track cuts the audio at once, however late the recognizer stops.
    running?.track.stop();
    running?.recognition.stop();
  }

  #start(source: MediaStreamTrack): void {
    const recognition = Object.assign(new this.#class(), {
      lang: this.#language,
      continuous: true,
      interimResults: true,
      processLocally: true,
    });
    const running = (this.#running = { recognition, track: source.clone() });
    // IDs must differ from those before a reload.
    const run = Math.random().toString(36).slice(2, 10);
    let unfinished: { text: string; index: number } | undefined;
    let partialAt = -Infinity;
    /** The full pieces of the current utterance that were sent, by ID. */
    const sent = new Map<string, string>();
    const send = (text: string, index: number, partial: boolean) => {
      const pieces = this.#closed ? [] : piecesOf(text);
      for (const [i, piece] of pieces.entries()) {
        const id = i === 0 ? `${run}-${index}` : `${run}-${index}-${i}`;
        const isLast = i === pieces.length - 1;
        if (isLast || sent.get(id) !== piece) this.#queue.push(piece, id, partial && isLast);
        if (isLast) sent.delete(id);
        else sent.set(id, piece);
      }
      if (!partial) sent.clear();
    };
    recognition.onresult = ({ resultIndex, results }) => {
      this.#errors = 0;
      unfinished = undefined;
      for (const [index, result] of Array.from(results).entries()) {
        const text = result[0]?.transcript ?? "";
        if (!result.isFinal) (unfinished ??= { text: "", index }).text += text;
        else if (index >= resultIndex) send(text, index, false);
      }
      if (!unfinished || performance.now() - partialAt < PARTIAL_INTERVAL) return;
      partialAt = performance.now();
      send(unfinished.text, unfinished.index, true);
    };
    recognition.onerror = ({ error }) => {
      if (running === this.#running && error !== "no-speech") this.#errors++;
    };
    const ended = () => {
      // Unless we stopped it, the recognizer has broken off within the utterance.
      const rest = running === this.#running ? ` ${MISSING}` : "";
      if (unfinished) send(unfinished.text.trimEnd() + rest, unfinished.index, false);
      if (running !== this.#running) return;
      this.#stop();
      if (this.#errors < MAX_ERRORS) this.#restart = setTimeout(() => this.#start(source), RESTART_DELAY);
      else {
        this.#closed = true;
        this.#handlers.failed();
      }
    };
    recognition.onend = ended;
    try {
      recognition.start(running.track);
    } catch {
      this.#errors++;
      ended();
    }
  }
}

/** Cuts an utterance into captions, between words where it has spaces. More text leaves the earlier pieces as they are. */
function piecesOf(text: string): string[] {
  const rest = [...text.trim()];
  const pieces: string[] = [];
  while (rest.length > 0) {
    const space = rest.length > MAX_TEXT ? rest.lastIndexOf(" ", MAX_TEXT) : -1;
    pieces.push(rest.splice(0, space > MAX_TEXT / 2 ? space : MAX_TEXT).join(""));
  }
  return pieces.map((piece) => piece.trim()).filter((piece) => piece !== "");
}
