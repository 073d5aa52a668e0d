import type { Source } from "../../core/protocol.js";
import type { FrameKeys, Occupant } from "./messages.js";

/** Milliseconds for which frames of a slot's previous occupant may still be on their way. */
const TRAILING = 1_000;

/** Who is in one slot of one connection, according to signaling. */
export class SlotState {
  #occupant: Occupant | undefined;
  #previous: { occupant: Occupant; until: number } | undefined;

  get occupant(): Occupant | undefined {
    return this.#occupant;
  }

  /** The occupant who has just lost the slot. */
  get previous(): Occupant | undefined {
    return this.#previous && performance.now() < this.#previous.until ? this.#previous.occupant : undefined;
  }

  set(occupant: Occupant | undefined): void {
    const before = this.#occupant;
    if (before && (before.sender !== occupant?.sender || before.source !== occupant.source))
      this.#previous = { occupant: before, until: performance.now() + TRAILING };
    this.#occupant = occupant;
  }
}

/** Where a frame arrived. */
export interface Origin {
  readonly connection: number;
  readonly slot: SlotState;
  /** The CSRC list of its RTP packet, if the browser reports it. */
  readonly csrcs?: readonly number[] | undefined;
}

/**
 * Decides whether a frame of this sender and source would be presented as theirs. Video and screen audio are presented
 * as the slot's occupant. A voice is presented as the owner of the packet's CSRC, which is in sync with the audio, so
 * first words do not wait for signaling. `sender` is undefined in a call, where it can only be the other side.
 */
export function admit(
  { slot, csrcs = [] }: Origin,
  sender: string | undefined,
  source: Source,
  owners: FrameKeys["csrcs"],
): "accept" | "wait" | "drop" {
  const named = csrcs.map((csrc) => owners?.[csrc]).filter((owner) => owner !== undefined);
  if (named.some((owner) => owner !== sender)) return "drop";
  const isSender = (occupant: Occupant) => sender === undefined || occupant.sender === sender;
  const holds = (occupant: Occupant | undefined) => occupant?.source === source && isSender(occupant);
  const { occupant } = slot;
  if (holds(occupant)) return "accept";
  if (source === "microphone" && (!occupant || (named.length > 0 && !isSender(occupant)))) return "accept";
  // Waiting for a trailing frame would hold up the frames of the new occupant.
  return holds(slot.previous) ? "drop" : "wait";
}
