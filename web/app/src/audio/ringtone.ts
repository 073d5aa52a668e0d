import { note } from "./chimes";
import { output, ringer, type Outlet } from "./output";

const intervalSeconds = { incoming: 3, outgoing: 4 };
const rings = {
  incoming: { frequencies: [587.33, 880, 587.33, 880], loudness: 0.07, attack: 0.06, length: 0.7 },
  outgoing: { frequencies: [440], loudness: 0.03, attack: 0.06, length: 1 },
};

/** A synthesized ringtone: two rising notes for incoming calls, one low note as the ringback tone. */
export class Ringtone {
  /** The notes of the latest ring. */
  #notes: OscillatorNode[] = [];
  #timer: ReturnType<typeof setInterval> | undefined;

  start(kind: "incoming" | "outgoing"): void {
    this.stop();
    this.#timer = setInterval(() => this.#ring(kind), intervalSeconds[kind] * 1000);
    this.#ring(kind);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const playing of this.#notes.splice(0)) playing.stop();
  }

  #ring(kind: "incoming" | "outgoing"): void {
    const timer = this.#timer;
    this.#notes = [];
    const schedule = (outlet: Outlet) => {
      if (timer !== this.#timer) return undefined;
      const { frequencies, ...envelope } = rings[kind];
      this.#notes.push(...frequencies.map((frequency, i) => note(outlet, frequency, 0.03 + i * 0.32, envelope)));
      return this.#notes.at(-1);
    };
    void output.alert("ring", schedule);
    if (kind === "incoming") void ringer.alert("ring", schedule);
  }
}
