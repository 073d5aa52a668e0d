import type { CaptionPending, Participant } from "../core/protocol.js";
import type { CaptionLog } from "./caption-log.js";

/**
 * In milliseconds: how long text may take after speech `begins` and after it `ends`, and the least `speech` that
 * counts, including the half second for which the speaking indicator stays on. A speaker who has sent captions gets more
 * time, since a bot may send only whole sentences, and their recognizer is trusted to ignore a cough. One who
 * sends partial captions has no reason to be late.
 */
const LIMITS = {
  captioned: { begins: 12_000, ends: 4_000, speech: 1_500 },
  wordByWord: { begins: 5_000, ends: 3_000, speech: 1_500 },
  uncaptioned: { begins: 4_000, ends: 2_000, speech: 700 },
};

/** Speech since the speaker's last caption. */
interface Turn {
  readonly pending: CaptionPending;
  readonly begunAt: number;
  readonly limits: (typeof LIMITS)["captioned"];
  /** Milliseconds of speech before `since`. */
  spoken: number;
  /** When the current sound began. Undefined in a pause. */
  since: number | undefined;
  timer?: ReturnType<typeof setTimeout>;
}

/**
 * @internal Finds speech that gets no caption where captions come from speakers' devices. It runs at the reader, and
 * so covers every cause: an older client, no consent, a failed recognizer, or a lost message.
 */
export class SpeechWatch {
  readonly #log: Pick<CaptionLog, "expect" | "cancel" | "miss">;
  readonly #turns = new Map<string, Turn>();
  readonly #captioned = new Map<string, "captioned" | "wordByWord">();
  #speakers = new Map<string, Participant>();
  #count = 0;

  constructor(log: Pick<CaptionLog, "expect" | "cancel" | "miss">) {
    this.#log = log;
  }

  /** Takes the others who are audible now. */
  update(speakers: readonly Participant[]): void {
    const before = this.#speakers;
    this.#speakers = new Map(speakers.map((speaker) => [speaker.id, speaker]));
    for (const speaker of speakers) if (!before.has(speaker.id)) this.#log.expect(this.#resume(speaker).pending);
    for (const [id, turn] of this.#turns) if (!this.#speakers.has(id)) this.#pause(turn);
  }

  /** A caption of this participant has arrived. If they go on speaking, its text shows that more is coming. */
  captioned(id: string, final: boolean): void {
    if (!final || !this.#captioned.has(id)) this.#captioned.set(id, final ? "captioned" : "wordByWord");
    const [turn, speaker] = [this.#turns.get(id), this.#speakers.get(id)];
    if (turn) this.#end(turn, false);
    if (speaker) this.#resume(speaker);
  }

  /** Stops watching, and reports the speech that still has no text. */
  stop(): void {
    this.#speakers.clear();
    for (const turn of this.#turns.values()) this.#judge(turn);
    this.#captioned.clear();
  }

  #resume({ id, user, name }: Participant): Turn {
    const now = performance.now();
    const turn = this.#turns.get(id) ?? {
      pending: { id: `heard ${++this.#count}`, participant: id, user: { id: user, name }, time: Date.now() },
      begunAt: now,
      limits: LIMITS[this.#captioned.get(id) ?? "uncaptioned"],
      spoken: 0,
      since: now,
    };
    turn.since = now;
    this.#turns.set(id, turn);
    this.#judgeWithin(turn, Infinity);
    return turn;
  }

  #pause(turn: Turn): void {
    if (turn.since === undefined) return;
    turn.spoken += performance.now() - turn.since;
    turn.since = undefined;
    this.#judgeWithin(turn, turn.limits.ends);
  }

  #judgeWithin(turn: Turn, delay: number): void {
    clearTimeout(turn.timer);
    const left = turn.begunAt + turn.limits.begins - performance.now();
    turn.timer = setTimeout(() => this.#judge(turn), Math.min(delay, left));
  }

  #judge(turn: Turn): void {
    const current = turn.since === undefined ? 0 : performance.now() - turn.since;
    const isMissing = turn.spoken + current >= turn.limits.speech;
    this.#end(turn, isMissing);
    // A sound that began just before the deadline may yet become speech.
    const speaker = this.#speakers.get(turn.pending.participant);
    if (speaker && !isMissing) this.#log.expect(this.#resume(speaker).pending);
  }

  #end({ pending, timer }: Turn, isMissing: boolean): void {
    clearTimeout(timer);
    this.#turns.delete(pending.participant);
    if (isMissing) this.#log.miss(pending, "not_captioned");
    else this.#log.cancel(pending.id);
  }
}
