import type { Slot } from "../core/protocol.js";

/** A connection's slots, and who is in them. */
export class SlotTable {
  #slots: readonly Slot[] = [];
  /** Participant by mid, from `slots` or the RTP packets, whichever is newer. */
  readonly #occupants = new Map<string, string>();

  /** As the server announced them. */
  get slots(): readonly Slot[] {
    return this.#slots;
  }

  /** The slots in use, with their current occupants. */
  get occupied(): (Slot & { participant: string })[] {
    return [...this.#occupants].map(([mid, participant]) => ({
      ...(this.#slots.find((slot) => slot.mid === mid) ?? { mid, kind: "audio", source: null }),
      participant,
    }));
  }

  /** Applies a full or partial `slots` update. */
  update(changed: readonly Slot[]): void {
    const slots = new Map(this.#slots.map((slot) => [slot.mid, slot]));
    for (const slot of changed) {
      slots.set(slot.mid, slot);
      if (slot.participant === null) this.#occupants.delete(slot.mid);
      else this.#occupants.set(slot.mid, slot.participant);
    }
    this.#slots = [...slots.values()];
  }

  /** Forgets the slots that a new connection does not have. */
  retain(slots: readonly Slot[]): void {
    const mids = new Set(slots.map(({ mid }) => mid));
    this.#slots = this.#slots.filter(({ mid }) => mids.has(mid));
    for (const mid of this.#occupants.keys()) if (!mids.has(mid)) this.#occupants.delete(mid);
  }

  /** Records an occupant from RTP, and returns whether it is new. */
  setOccupant(mid: string, participant: string): boolean {
    if (this.#occupants.get(mid) === participant) return false;
    this.#occupants.set(mid, participant);
    return true;
  }
}
