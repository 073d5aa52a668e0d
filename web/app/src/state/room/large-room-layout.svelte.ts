import type { Participant } from "@hubbub/client";
import { hasAudience, stageSize, reuseIfEqual, handQueue, seat } from "./seating";

/** Splits a large room into a small stage and an audience. */
export class LargeRoomLayout {
  /** Whether the room is large enough to be split. */
  active = $state(false);
  stage = $state.raw<readonly Participant[]>([]);
  audience = $state.raw<readonly Participant[]>([]);
  /** Participants with a raised hand, earliest first. Also set in small rooms. */
  hands = $state.raw<readonly Participant[]>([]);

  /** Ids of recent speakers, latest first. */
  recentSpeakers = $state.raw<readonly string[]>([]);

  #people: readonly Participant[] = [];
  #seats: readonly string[] = [];

  /** Updates the layout. The local participant comes first in `people`. */
  update(people: readonly Participant[]): void {
    this.#people = people;
    this.active = hasAudience(people.length, this.active);
    if (this.active) this.#seat();
    else this.#seats = this.stage = this.audience = [];
    this.hands = reuseIfEqual(handQueue(people), this.hands);
  }

  /** Puts a participant who speaks, or was just allowed to, on the stage. */
  promote(id: string): void {
    if (this.recentSpeakers[0] !== id)
      this.recentSpeakers = [id, ...this.recentSpeakers.filter((other) => other !== id)].slice(0, stageSize);
    if (this.active && !this.#seats.includes(id)) this.#seat();
  }

  #seat(): void {
    this.#seats = seat(this.#people, this.#seats, this.recentSpeakers);
    const seated = new Map<string, Participant>();
    const ids = new Set(this.#seats);
    const audience: Participant[] = [];
    for (const person of this.#people) {
      if (ids.has(person.id)) seated.set(person.id, person);
      else audience.push(person);
    }
    this.stage = reuseIfEqual(
      this.#seats.map((id) => seated.get(id)!),
      this.stage,
    );
    this.audience = reuseIfEqual(audience, this.audience);
  }
}
