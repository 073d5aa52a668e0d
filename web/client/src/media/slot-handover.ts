import type { Slot } from "../core/protocol.js";

/** Milliseconds between checks while a slot changes hands. */
const POLL = 40;

/**
 * Finds the video slots whose track still shows the previous participant. `slots` arrives ahead of the video, whereas
 * each frame names its owner by CSRC as it is delivered to the track (webrtc-pc, section 5.3).
 */
export class SlotHandover {
  readonly #csrcOf: (participant: string) => number | undefined;
  readonly #completed: () => void;
  #receivers: ReadonlyMap<string, RTCRtpReceiver> = new Map();
  /** The latest participant of each slot, also after it was freed. */
  readonly #occupants = new Map<string, string>();
  readonly #pending = new Set<string>();
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(csrcOf: (participant: string) => number | undefined, completed: () => void) {
    this.#csrcOf = csrcOf;
    this.#completed = completed;
  }

  /** Whether the track's last frame may be the previous participant's. */
  isPending(track: MediaStreamTrack): boolean {
    return [...this.#pending].some((mid) => this.#receivers.get(mid)?.track === track);
  }

  attach(receivers: ReadonlyMap<string, RTCRtpReceiver>): void {
    for (const mid of this.#occupants.keys()) {
      if (receivers.get(mid) === this.#receivers.get(mid) || !this.#receivers.has(mid)) continue;
      // A new connection's track has shown nobody.
      this.#occupants.delete(mid);
      this.#pending.delete(mid);
    }
    this.#receivers = receivers;
  }

  setSlots(slots: readonly Slot[]): void {
    for (const { mid, participant } of slots) {
      if (participant === null) continue;
      if ((this.#occupants.get(mid) ?? participant) !== participant) this.#pending.add(mid);
      this.#occupants.set(mid, participant);
    }
    this.#poll(slots.flatMap(({ mid, participant, paused }) => (participant === null || paused ? [] : [mid])));
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  /** `flowing` has the slots that can expect frames. */
  #poll(flowing: readonly string[]): void {
    clearTimeout(this.#timer);
    const waiting = flowing.filter((mid) => this.#pending.has(mid));
    if (waiting.length === 0) return;
    this.#timer = setTimeout(() => {
      const arrived = waiting.filter((mid) => this.#showsOccupant(mid));
      for (const mid of arrived) this.#pending.delete(mid);
      this.#poll(waiting);
      if (arrived.length > 0) this.#completed();
    }, POLL);
  }

  #showsOccupant(mid: string): boolean {
    const receiver = this.#receivers.get(mid);
    if (!receiver) return false;
    const [newest] = receiver.getContributingSources().sort((a, b) => b.timestamp - a.timestamp);
    // Frames without a CSRC cannot be told apart, and must not stay hidden.
    if (!newest) return receiver.getSynchronizationSources().length > 0;
    return newest.source === this.#csrcOf(this.#occupants.get(mid) ?? "");
  }
}
