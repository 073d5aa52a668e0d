/** Stereo positions from -1 (left) to 1, in the order they are given out. None is in one ear only. */
const POSITIONS = [-0.45, 0.45, 0, -0.7, 0.7, -0.22, 0.22];

/** Gives each participant a stereo position that stays the same while they are in the room. */
export class Placement {
  readonly #positions = new Map<string, number>();

  /** `present` has everyone in the room, the listener included. A single other voice stays in the center. */
  of(participant: string, present: ReadonlyMap<string, unknown>): number {
    if (present.size <= 2 || !present.has(participant)) return 0;
    return this.#positions.get(participant) ?? this.#assign(participant, present);
  }

  #assign(participant: string, present: ReadonlyMap<string, unknown>): number {
    for (const id of this.#positions.keys()) if (!present.has(id)) this.#positions.delete(id);
    const taken = [...this.#positions.values()];
    const uses = (position: number) => taken.filter((other) => other === position).length;
    const position = POSITIONS.reduce((best, next) => (uses(next) < uses(best) ? next : best));
    this.#positions.set(participant, position);
    return position;
  }
}
