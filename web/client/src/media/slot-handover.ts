import type { Slot } from "../core/protocol.js";

/** Milliseconds between checks while a slot waits for a frame. */
const POLL = 40;
/** A frame up to this many milliseconds old is current. On a congested link, it can overtake its `slots`. */
const RECENT = 1_000;

export interface SlotHandoverHandlers {
  csrcOf: (participant: string) => number | undefined;
  /** Whether the participant shares a screen that the user wants. */
  wantsScreen: (participant: string) => boolean;
  /** A pending track received a current frame. */
  completed: () => void;
}

/** What is known about a slot's track. */
interface Occupancy {
  /** The latest video in the slot, also after it was freed. */
  readonly participant: string;
  readonly source: Slot["source"];
  /** Whether the slot can expect frames. */
  flowing: boolean;
  /** `idle`: the last frame of a screen that sends none. `unwatched`: likewise, but it may have changed unseen. */
  picture: "live" | "idle" | "unwatched" | "stale";
  /** The last frame before the slot began to flow. */
  before?: RTCRtpContributingSource | undefined;
  /** That frame may be from the participant's other source, which has the same CSRC. */
  ambiguous: boolean;
}

/**
 * Finds the video slots whose track shows an outdated frame: another video's, or one from before a pause. `slots`
 * arrives ahead of the video, whereas each frame names its owner by CSRC as it is delivered to the track (webrtc-pc,
 * section 5.3).
 */
export class SlotHandover {
  readonly #handlers: SlotHandoverHandlers;
  #receivers: ReadonlyMap<string, RTCRtpReceiver> = new Map();
  readonly #slots = new Map<string, Occupancy>();
  /** Tracks of replaced connections that ended on an outdated frame. */
  readonly #abandoned = new WeakSet<MediaStreamTrack>();
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(handlers: SlotHandoverHandlers) {
    this.#handlers = handlers;
  }

  /** Whether the track's last frame may be outdated. */
  isPending(track: MediaStreamTrack): boolean {
    if (this.#abandoned.has(track)) return true;
    return [...this.#slots].some(
      ([mid, slot]) => slot.picture === "stale" && this.#receivers.get(mid)?.track === track,
    );
  }

  attach(receivers: ReadonlyMap<string, RTCRtpReceiver>): void {
    for (const [mid, slot] of this.#slots) {
      const old = this.#receivers.get(mid);
      if (!old || old === receivers.get(mid)) continue;
      if (slot.picture === "stale") this.#abandoned.add(old.track);
      // A new connection's track has shown nobody.
      if (slot.flowing) this.#slots.set(mid, { ...slot, picture: "live", before: undefined, ambiguous: false });
      else this.#slots.delete(mid);
    }
    this.#receivers = receivers;
  }

  /** Returns whether a pending track turned out to be current, for which `completed` is not called. */
  setSlots(slots: readonly Slot[]): boolean {
    for (const slot of slots) {
      if (slot.participant === null) this.#free(slot.mid);
      else this.#assign(slot, slot.participant);
    }
    return this.#check();
  }

  /** The watch list changed. */
  watchedChanged(): void {
    for (const slot of this.#slots.values())
      if (slot.picture === "idle" && !this.#handlers.wantsScreen(slot.participant)) slot.picture = "unwatched";
  }

  /** A source was turned off or on. It can do both before the server frees its slot. Returns whether it has one. */
  restarted(participant: string, source: Slot["source"]): boolean {
    let found = false;
    for (const [mid, slot] of this.#slots) {
      if (slot.participant !== participant || slot.source !== source) continue;
      slot.picture = "stale";
      slot.before = this.#lastFrame(mid);
      found = true;
    }
    if (found) this.#check();
    return found;
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #free(mid: string): void {
    const slot = this.#slots.get(mid);
    if (!slot?.flowing) return;
    slot.flowing = false;
    // The server also frees the slot of a screen that sends no frames.
    const idle = slot.picture === "live" && slot.source === "screen" && this.#handlers.wantsScreen(slot.participant);
    slot.picture = idle ? "idle" : "stale";
  }

  #assign({ mid, source, paused }: Slot, participant: string): void {
    const old = this.#slots.get(mid);
    const flowing = !paused;
    const same = old?.participant === participant && old.source === source;
    if (same && old.flowing && flowing) return;
    const current = flowing && (!old || (same && old.picture === "idle"));
    this.#slots.set(mid, {
      participant,
      source,
      flowing,
      picture: current ? "live" : "stale",
      before: this.#lastFrame(mid),
      ambiguous: same ? old.ambiguous : old?.participant === participant,
    });
  }

  /** Returns whether a slot received a current frame, and polls while others wait for one. */
  #check(): boolean {
    clearTimeout(this.#timer);
    const waiting = [...this.#slots].filter(([, slot]) => slot.flowing && slot.picture === "stale");
    const arrived = waiting.filter(([mid, slot]) => this.#isCurrent(mid, slot));
    for (const [, slot] of arrived) {
      slot.picture = "live";
      slot.ambiguous = false;
    }
    if (arrived.length < waiting.length) {
      this.#timer = setTimeout(() => {
        if (this.#check()) this.#handlers.completed();
      }, POLL);
    }
    return arrived.length > 0;
  }

  #isCurrent(mid: string, { participant, before, ambiguous }: Occupancy): boolean {
    const frame = this.#lastFrame(mid);
    if (!frame) return false;
    // Frames without a CSRC cannot be told apart, and must not stay hidden.
    const named = (this.#receivers.get(mid)?.getContributingSources().length ?? 0) > 0;
    if (named && frame.source !== this.#handlers.csrcOf(participant)) return false;
    if (frame.source !== before?.source || frame.rtpTimestamp !== before.rtpTimestamp) return true;
    return !ambiguous && Math.abs(performance.timeOrigin + performance.now() - frame.timestamp) < RECENT;
  }

  /** Browsers report the frames of the last ten seconds. */
  #lastFrame(mid: string): RTCRtpContributingSource | undefined {
    const receiver = this.#receivers.get(mid);
    if (!receiver) return undefined;
    const named = receiver.getContributingSources();
    const frames = named.length > 0 ? named : receiver.getSynchronizationSources();
    return [...frames].sort((a, b) => b.timestamp - a.timestamp)[0];
  }
}
