import { readEvents } from "./events";
import { backoff, StatusError } from "./request";

/** One utterance, or the point at which captions were `disconnected`. */
export interface Line {
  readonly type: "pending" | "caption" | "gap" | "disconnected";
  readonly id: string;
  /** An opaque key of the speaker. */
  readonly voice?: string;
  /** Only if the host shows who is speaking. */
  readonly speaker?: { readonly name?: string; readonly phone?: boolean };
  readonly text?: string;
  readonly final?: boolean;
}

/** An event of `GET /v1/listen/{room}/captions`. */
type CaptionEvent = Line | { type: "cancelled"; id: string } | { type: "status"; transcribing: boolean };

/** The server repeats the status every 15 s. */
const silenceMs = 40_000;
/** The server resolves a pending caption within 30 s. */
const pendingMs = 35_000;
/** The first reader gets `transcribing: false` until the room has learned of them. */
const settleMs = 2_000;
const refusedMs = 10_000;
const maxLines = 200;

/** Follows a broadcast's captions, and reconnects by itself. While it is open, the room is transcribed. */
export class CaptionFeed {
  state: "off" | "connecting" | "transcribing" | "devices" | "refused" = "off";
  onchange = (): void => undefined;
  readonly #url: string;
  readonly #lines = new Map<string, Line>();
  readonly #pending = new Map<string, { line: Line; timer: ReturnType<typeof setTimeout> }>();
  #connection: AbortController | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #settling: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;
  #interruptions = 0;

  constructor(url: string) {
    this.#url = url;
  }

  /** Captions and gaps in the order of arrival. A gap is left out if its speaker has had one since the last caption. */
  get lines(): Line[] {
    const marked = new Set<string | undefined>();
    return [...this.#lines.values()].filter(({ type, voice }) => {
      if (type === "caption") marked.clear();
      return type === "caption" || (!marked.has(voice) && marked.add(voice));
    });
  }

  get pending(): Line[] {
    return [...this.#pending.values()].map(({ line }) => line);
  }

  open(): void {
    if (this.state !== "off") return;
    this.state = "connecting";
    this.#failures = 0;
    this.#connect();
    this.onchange();
  }

  close(): void {
    if (this.state === "off") return;
    this.#disconnect();
    this.state = "off";
    this.onchange();
  }

  #connect(): void {
    const { signal } = (this.#connection = new AbortController());
    const expectData = () => this.#schedule(() => this.#retry(undefined), silenceMs);
    expectData();
    void readEvents<CaptionEvent>(this.#url, signal, (events) => {
      expectData();
      for (const event of events) this.#receive(event);
      this.onchange();
    })
      .catch((error: unknown) => error)
      .then((error) => signal.aborted || this.#retry(error));
  }

  /** Marks what was on its way, and what will be said until the next connection, as missing. */
  #disconnect(): void {
    clearTimeout(this.#timer);
    clearTimeout(this.#settling);
    this.#connection?.abort();
    for (const line of this.pending) this.#receive({ ...line, type: "gap" });
    if (this.state === "transcribing" || this.state === "devices")
      this.#receive({ type: "disconnected", id: `disconnected ${++this.#interruptions}` });
  }

  #retry(error: unknown): void {
    this.#disconnect();
    const refused = error instanceof StatusError && error.status < 500;
    this.state = refused ? "refused" : "connecting";
    this.#schedule(() => this.#connect(), refused ? refusedMs : backoff(this.#failures++));
    this.onchange();
  }

  #schedule(action: () => void, ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(action, ms);
  }

  #setTranscribing(transcribing: boolean): void {
    this.#failures = 0;
    clearTimeout(this.#settling);
    if (transcribing) this.state = "transcribing";
    else if (this.state === "transcribing") this.state = "devices";
    else
      this.#settling = setTimeout(() => {
        this.state = "devices";
        this.onchange();
      }, settleMs);
  }

  #receive(event: CaptionEvent): void {
    if (event.type === "status") return this.#setTranscribing(event.transcribing);
    clearTimeout(this.#pending.get(event.id)?.timer);
    this.#pending.delete(event.id);
    if (event.type === "pending") {
      const timer = setTimeout(() => {
        this.#receive({ ...event, type: "gap" });
        this.onchange();
      }, pendingMs);
      this.#pending.set(event.id, { line: event, timer });
    } else if (event.type === "caption" || event.type === "gap" || event.type === "disconnected") {
      this.#lines.set(event.id, event);
      if (this.#lines.size > maxLines) this.#lines.delete(this.#lines.keys().next().value ?? "");
    }
  }
}
