import type { Participant, Slot } from "../core/protocol.js";

export type VideoSource = "camera" | "screen";

/**
 * Remote video tracks by participant and source, for assigned slots that receive media. A slot's track exists, muted,
 * before its first packet (webrtc-pc, section 4.4.1.5) and is reused for later participants.
 */
export class RemoteVideo {
  readonly #changed: () => void;
  #receivers: ReadonlyMap<string, RTCRtpReceiver> = new Map();
  #slots: readonly Slot[] = [];
  /** Sources that were turned off but hold their slot until the server times it out. Hidden to avoid a frozen frame. */
  readonly #stopped = new Set<string>();
  #shown: ReadonlyMap<string, MediaStreamTrack> = new Map();
  /** The mid in which each shown screen was last received, by participant. */
  readonly #screens = new Map<string, string>();
  readonly #isSharing: (participant: string) => boolean;
  #unwatch: (() => void) | undefined;

  /** `isSharing`: whether the roster has the participant, with `screen` set. */
  constructor(changed: () => void, isSharing: (participant: string) => boolean = () => false) {
    this.#changed = changed;
    this.#isSharing = isSharing;
  }

  of(participant: string, source: VideoSource): MediaStreamTrack | null {
    return this.#shown.get(key(participant, source)) ?? null;
  }

  /** The slot that the server has given to this video. */
  slotOf(participant: string, source: VideoSource): Slot | undefined {
    return this.#slots.find((slot) => slot.participant === participant && slot.source === source);
  }

  /** Whether there are slots, and all of them are taken. */
  get full(): boolean {
    return this.#receivers.size > 0 && this.#occupied.size >= this.#receivers.size;
  }

  /** Ids of the tracks that show a participant. */
  get trackIds(): ReadonlySet<string> {
    return new Set([...this.#shown.values()].map((track) => track.id));
  }

  /** Observes the receivers of a new or renegotiated connection. */
  attach(receivers: ReadonlyMap<string, RTCRtpReceiver>): void {
    this.#unwatch?.();
    this.#receivers = receivers;
    const tracks = [...receivers.values()].map((receiver) => receiver.track);
    const check = () => this.#update();
    for (const track of tracks) {
      track.addEventListener("mute", check);
      track.addEventListener("unmute", check);
    }
    this.#unwatch = () => {
      for (const track of tracks) {
        track.removeEventListener("mute", check);
        track.removeEventListener("unmute", check);
      }
    };
    this.#update();
  }

  setSlots(slots: readonly Slot[]): void {
    const before = this.#occupied;
    this.#slots = slots.filter((slot) => slot.kind === "video");
    const now = this.#occupied;
    // A new slot assignment means that the source restarted.
    for (const who of [...this.#stopped]) if (before.get(who) !== now.get(who)) this.#stopped.delete(who);
    this.#update();
  }

  /** Applies a roster update. */
  participantUpdated(now: Participant, before: Participant): void {
    for (const source of ["camera", "screen"] as const) {
      if (now[source]) this.#stopped.delete(key(now.id, source));
      else if (before[source] && this.#occupied.has(key(now.id, source))) this.#stopped.add(key(now.id, source));
    }
    this.#update();
  }

  /** Participants may have left. */
  rosterChanged(): void {
    if (this.#screens.size > 0) this.#update();
  }

  close(): void {
    this.#screens.clear();
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#shown = new Map();
  }

  /** The mid of each source's slot. */
  get #occupied(): ReadonlyMap<string, string> {
    return new Map(
      this.#slots.flatMap(({ mid, participant, source }) =>
        participant === null ? [] : [[key(participant, source), mid] as const],
      ),
    );
  }

  #update(): void {
    const before = this.#shown;
    const shown = new Map<string, MediaStreamTrack>();
    const current = new Set([...this.#receivers.values()].map((receiver) => receiver.track));
    for (const [who, mid] of this.#occupied) {
      const track = this.#receivers.get(mid)?.track;
      if (!track || this.#stopped.has(who)) continue;
      const old = before.get(who);
      if (!track.muted) shown.set(who, track);
      // During a handover, show the old connection's last frame until the new one receives video.
      else if (old && !current.has(old)) shown.set(who, old);
    }
    this.#keepIdleScreens(shown);
    this.#shown = shown;
    if (shown.size !== before.size || [...shown].some(([who, track]) => before.get(who) !== track)) this.#changed();
  }

  /**
   * The server frees the slot of a screen that sends no frames. Its last frame stays in `shown` while
   * it is shared, until the slot goes to another video.
   */
  #keepIdleScreens(shown: Map<string, MediaStreamTrack>): void {
    for (const { mid, participant, source } of this.#slots) {
      if (participant !== null && source === "screen" && shown.has(key(participant, source)))
        this.#screens.set(participant, mid);
    }
    for (const [participant, mid] of this.#screens) {
      const who = key(participant, "screen");
      if (shown.has(who)) continue;
      const track = this.#shown.get(who);
      const reassigned = this.#slots.some(
        (slot) => slot.mid === mid && slot.participant !== null && key(slot.participant, slot.source) !== who,
      );
      if (track && !reassigned && this.#isSharing(participant)) shown.set(who, track);
      else this.#screens.delete(participant);
    }
  }
}

function key(participant: string, source: string | null): string {
  return `${source} ${participant}`;
}
