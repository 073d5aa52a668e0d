import type { Participant, QualityScore } from "@hubbub/client";

/** The participant attributes that this app reads and publishes. */
export interface PublishedAttributes {
  quality: QualityScore | "unknown";
  deafened: boolean;
}

const scores: readonly string[] = ["good", "fair", "poor", "lost"] satisfies QualityScore[];

export function attributesOf(person: Participant): PublishedAttributes {
  const { quality = "", deafened } = person.attributes;
  return { quality: scores.includes(quality) ? (quality as QualityScore) : "unknown", deafened: deafened === "yes" };
}

/** Whether the participant's microphone is in music mode. */
export function playsMusic(person: Participant): boolean {
  return person.attributes["music"] === "yes";
}

const qualityDebounceMs = 5000;

/**
 * Publishes the user's connection quality, deafened state and music mode. Quality is debounced by five seconds to limit broadcasts
 * in large rooms.
 */
export class AttributePublisher {
  readonly #send: (attributes: Record<string, string>) => void;
  #lastSent = "";
  #quality: QualityScore | undefined;
  #deafened = false;
  #music = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #waiting: QualityScore | undefined;

  constructor(send: (attributes: Record<string, string>) => void) {
    this.#send = send;
  }

  quality(score: QualityScore): void {
    if (score === this.#waiting) return;
    clearTimeout(this.#timer);
    this.#waiting = score;
    this.#timer = setTimeout(() => {
      this.#quality = score;
      this.#publish();
    }, qualityDebounceMs);
  }

  deafened(deafened: boolean): void {
    this.#deafened = deafened;
    this.#publish();
  }

  music(music: boolean): void {
    if (music === this.#music) return;
    this.#music = music;
    this.#publish();
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #publish(): void {
    const attributes: Record<string, string> = {};
    if (this.#quality) attributes["quality"] = this.#quality;
    if (this.#deafened) attributes["deafened"] = "yes";
    if (this.#music) attributes["music"] = "yes";
    const serialized = JSON.stringify(attributes);
    if (serialized === this.#lastSent) return;
    this.#lastSent = serialized;
    this.#send(attributes);
  }
}
