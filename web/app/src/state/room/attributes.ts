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

export type AgentState = (typeof agentStates)[number];
const agentStates = ["listening", "thinking", "speaking"] as const;

/** What a voice agent says that it is doing. One that nobody can hear is not speaking. */
export function agentStateOf(person: Participant): AgentState | undefined {
  const claimed = agentStates.find((state) => state === person.attributes["agentState"]);
  const isAudible = !person.muted && person.role !== "listener";
  return claimed === "speaking" && !isAudible ? undefined : claimed;
}

/** Whether the participant's microphone is in music mode. */
export function playsMusic(person: Participant): boolean {
  return person.attributes["music"] === "yes";
}

/** Whether the participant's connection carries no video. */
export function hasOnlyVoice(person: Participant): boolean {
  return person.attributes["voiceOnly"] === "yes";
}

/** Whether one side of a call captions their own speech. `asked`: they have not decided yet. */
export type SelfCaptioning = (typeof selfCaptioning)[number];
const selfCaptioning = ["on", "installing", "asked", "unsupported", "off"] as const;

/** A client that does not publish it counts as `off`. */
export function selfCaptioningOf(person: Participant): SelfCaptioning {
  return selfCaptioning.find((state) => state === person.attributes["captions"]) ?? "off";
}

/** Whether one side of a call has captions on. */
export function readsCaptions(person: Participant): boolean {
  return person.attributes["readsCaptions"] === "yes";
}

/** The captions of the user's side of a call, while either side has them on. */
export interface CallCaptioning {
  readonly own: SelfCaptioning;
  readonly reads: boolean;
}

const qualityDebounceMs = 5000;

/**
 * Publishes the user's connection quality, deafened state, music mode, caption state and lack of video. Quality is
 * debounced by five seconds to limit broadcasts in large rooms.
 */
export class AttributePublisher {
  readonly #send: (attributes: Record<string, string>) => void;
  #lastSent = "";
  #quality: QualityScore | undefined;
  #deafened = false;
  #music = false;
  #voiceOnly = false;
  #captions: Record<string, string> = {};
  #input: Record<string, string> = {};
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

  voiceOnly(voiceOnly: boolean): void {
    if (voiceOnly === this.#voiceOnly) return;
    this.#voiceOnly = voiceOnly;
    this.#publish();
  }

  /** For the user's remote control, which learns it from the server. Without a `mode`, they have none. */
  input(mode: string | undefined, talkKeyMuted: boolean): void {
    const input = mode === undefined ? {} : { inputMode: mode, ...(talkKeyMuted && { talkKeyMuted: "yes" }) };
    if (JSON.stringify(input) === JSON.stringify(this.#input)) return;
    this.#input = input;
    this.#publish();
  }

  /** The server transcribes the user in `spokenLanguage`, unless it is empty. */
  captions(spokenLanguage: string, call: CallCaptioning | undefined): void {
    const captions = {
      ...(spokenLanguage !== "" && { captionLanguage: spokenLanguage }),
      ...(call && { captions: call.own }),
      ...(call?.reads && { readsCaptions: "yes" }),
    };
    if (JSON.stringify(captions) === JSON.stringify(this.#captions)) return;
    this.#captions = captions;
    this.#publish();
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #publish(): void {
    const attributes = { ...this.#captions, ...this.#input };
    if (this.#quality) attributes["quality"] = this.#quality;
    if (this.#deafened) attributes["deafened"] = "yes";
    if (this.#music) attributes["music"] = "yes";
    if (this.#voiceOnly) attributes["voiceOnly"] = "yes";
    const serialized = JSON.stringify(attributes);
    if (serialized === this.#lastSent) return;
    this.#lastSent = serialized;
    this.#send(attributes);
  }
}
