import { HubbubError } from "@hubbub/client";
import type { CallMedia, User } from "@hubbub/client";
import type { Seat } from "@hubbub/client/internal/voice";
import type { VoiceRoom } from "../app/voice-client";

/** How a call ended. */
export type OutcomeKind =
  | "declined"
  | "busy"
  | "inCall" // the user is, in another tab or on another device
  | "dnd"
  | "offline"
  | "unanswered" // outgoing
  | "missed"
  | "elsewhere" // incoming
  | "ended"
  | "interrupted" // nobody hung up
  | "left" // the user entered voice in another tab or on another device
  | "groupEnded"
  | "groupLeft"
  | "groupRemoved"
  | "groupLost"
  | "groupFailed"
  | "forbidden"
  | "failed";

export interface Outcome {
  kind: OutcomeKind;
  person: User;
  media: CallMedia;
  /** Call duration in milliseconds. */
  duration?: number;
  /** The room that the user left for the call. */
  back: string;
  /** With `left`: the room or call that the user has entered. */
  to?: string;
}

/** How long an outcome is shown, in milliseconds; longer when there is a room to go back to. */
const outcomeDurationMs = 9_000;
const outcomeWithReturnDurationMs = 60_000;

/** Shows how the last call has ended, and offers the room that the user had left for it. */
export class CallOutcomes {
  shown = $state.raw<Outcome | null>(null);

  #dismissTimer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the pointer or the keyboard is on the outcome. */
  #reading = false;
  /** An outcome with a room to go back to, hidden while another call is under way. */
  #shelved: Outcome | null = null;

  /** The room that was left for an earlier call. It is offered until the user dismisses it or joins a room. */
  get returnRoom(): string {
    return (this.shown ?? this.#shelved)?.back ?? "";
  }

  show(kind: OutcomeKind, person: User, media: CallMedia, lasted?: number, back = this.returnRoom): void {
    this.shown = { kind, person, media, back, ...(lasted !== undefined && { duration: lasted }) };
    this.#shelved = null;
    this.#scheduleDismiss();
  }

  dismiss(): void {
    clearTimeout(this.#dismissTimer);
    this.shown = this.#shelved = null;
    this.#reading = false;
  }

  /** Keeps the outcome while the pointer or the keyboard is on it (WCAG 2.2.1). */
  read(reading: boolean): void {
    this.#reading = reading;
    this.#scheduleDismiss();
  }

  /** Hides the outcome for another call. */
  shelve(): void {
    const shelved = this.returnRoom ? (this.shown ?? this.#shelved) : null;
    this.dismiss();
    this.#shelved = shelved;
  }

  /** Shows it again after that call was cancelled. */
  restore(): void {
    this.shown ??= this.#shelved;
    this.#shelved = null;
    this.#scheduleDismiss();
  }

  #scheduleDismiss(): void {
    clearTimeout(this.#dismissTimer);
    if (!this.shown || this.#reading || this.shown.kind === "left") return; // the user is elsewhere
    const duration = this.shown.back ? outcomeWithReturnDurationMs : outcomeDurationMs;
    this.#dismissTimer = setTimeout(() => this.dismiss(), duration);
  }
}

export function groupOutcomeOf({ error, room, departure }: Seat<VoiceRoom>): OutcomeKind {
  if (error && !room) return error.reason === "not_found" ? "groupEnded" : "groupFailed";
  const reason = departure?.reason;
  if (reason === "removed" || reason === "banned") return "groupRemoved";
  return reason === "left" || reason === "replaced" ? "groupLeft" : "groupLost";
}

export function reasonOf(error: unknown): OutcomeKind {
  if (error instanceof HubbubError && error.data["doNotDisturb"]) return "dnd";
  const reason = error instanceof HubbubError ? error.reason : "failed";
  return reason === "busy" || reason === "offline" || reason === "forbidden" ? reason : "failed";
}
