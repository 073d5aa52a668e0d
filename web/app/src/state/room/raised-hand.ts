import type { Participant } from "@hubbub/client";
import type { VoiceRoom } from "../app/voice-client";

/** Uninterrupted speech after which the hand is lowered. Longer than a "yes" or a cough. */
const autoLowerAfterMs = 3000;
/** Silence after which the speech time resets. */
const resetAfterSilenceMs = 5000;

/** Why a hand was lowered other than by its owner. */
export type LowerReason = "spoken" | "by host";

/**
 * The user's raised hand. It lowers automatically when a host promotes the listener or after the user has spoken, as in
 * Google Meet ("Raise your hand in Google Meet", support.google.com).
 */
export class RaisedHand {
  readonly #room: VoiceRoom;
  readonly #lowered: (why: LowerReason) => void;
  readonly #others = new Set<string>();
  readonly #stops: (() => void)[];
  /** The state last requested locally. */
  #wanted: boolean;
  /** Milliseconds spoken so far. */
  #spoken = 0;
  /** Start of the current speech, and end of the previous one. */
  #since: number | undefined;
  #until = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(room: VoiceRoom, lowered: (why: LowerReason) => void) {
    this.#room = room;
    this.#lowered = lowered;
    this.#wanted = room.self.hand;
    for (const { id } of room.participants.values())
      if (id !== room.self.id && room.isSpeaking(id)) this.#others.add(id);
    this.#stops = [
      room.on("speaking", (id, speaking) => {
        if (id !== room.self.id) this.#others[speaking ? "add" : "delete"](id);
        this.#trackSpeech();
      }),
      room.on("participantLeft", ({ id }) => void this.#others.delete(id)),
      room.on("participantUpdated", (person, before) => {
        if (person.id === room.self.id) this.#changed(person, before);
      }),
    ];
  }

  toggle(): Promise<void> {
    this.#wanted = !this.#room.self.hand;
    return this.#room.setHand(this.#wanted);
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const stop of this.#stops.splice(0)) stop();
  }

  #changed(person: Participant, before: Participant): void {
    if (person.hand && before.role === "listener" && person.role !== "listener") return this.#lower();
    if (person.hand !== before.hand) {
      this.#resetSpeech();
      if (!person.hand && this.#wanted) this.#lowered("by host");
      this.#wanted = person.hand;
    }
    this.#trackSpeech();
  }

  /** Measures how long the user speaks while a hand is up and nobody else speaks. */
  #trackSpeech(): void {
    const { self } = this.#room;
    const speaks =
      self.hand && !self.muted && self.role !== "listener" && this.#others.size === 0 && this.#room.isSpeaking(self.id);
    if (speaks === (this.#since !== undefined)) return;
    const now = Date.now();
    clearTimeout(this.#timer);
    if (!speaks) {
      this.#spoken += now - this.#since!;
      this.#since = undefined;
      this.#until = now;
      return;
    }
    if (now - this.#until > resetAfterSilenceMs) this.#spoken = 0;
    this.#since = now;
    this.#timer = setTimeout(
      () => {
        this.#lower();
        this.#lowered("spoken");
      },
      Math.max(0, autoLowerAfterMs - this.#spoken),
    );
  }

  #resetSpeech(): void {
    clearTimeout(this.#timer);
    this.#spoken = 0;
    this.#since = undefined;
  }

  /** Failures are ignored: the user can still lower the hand. */
  #lower(): void {
    this.#resetSpeech();
    void this.toggle().catch(() => {});
  }
}
