import type { PairKey } from "./call-agreement.js";
import { encode } from "./crypto/bytes.js";
import type { EpochSecret, FrameKeys, KeySink } from "./frames/messages.js";

/** Milliseconds for which the key of the first two participants is still decrypted, and at most sent with. */
const OVERLAP = 10_000;

/** The key of a call that is becoming a group call, and the ID of the other participant who has it. */
export interface InheritedKey extends PairKey {
  readonly peer: string;
}

/**
 * Passes a group call's keys to the frames. Two users whose call has grown go on with their own key until an epoch
 * includes both, so neither misses a frame.
 */
export class KeyHandover implements KeySink {
  readonly #frames: KeySink;
  readonly #timer: ReturnType<typeof setTimeout> | undefined;
  #inherited: InheritedKey | undefined;
  #hasSwitched = false;
  #group: FrameKeys = { epochs: [] };
  #applied: FrameKeys = { epochs: [] };

  /** `expired` is called when the inherited key has been discarded. */
  constructor(frames: KeySink, inherited: InheritedKey | undefined, expired: () => void) {
    this.#frames = frames;
    this.#inherited = inherited;
    this.#timer =
      inherited &&
      setTimeout(() => {
        this.#inherited = undefined;
        this.#apply();
        expired();
      }, OVERLAP);
    this.#apply();
  }

  /** The keys that the frames have. */
  get keys(): FrameKeys {
    return this.#applied;
  }

  /** Whether frames are still encrypted with the inherited key. */
  get isSendingInherited(): boolean {
    return this.#inherited !== undefined && !this.#hasSwitched;
  }

  setKeys(keys: FrameKeys): void {
    this.#group = keys;
    const sending = keys.epochs.find(({ number }) => number === keys.sending?.epoch);
    this.#hasSwitched ||= sending?.senders?.some((sender) => sender?.name === this.#inherited?.peer) === true;
    this.#apply();
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #apply(): void {
    const inherited = this.#inherited;
    this.#applied = !inherited
      ? this.#group
      : {
          ...this.#group,
          epochs: [epochOf(inherited), ...this.#group.epochs],
          ...(this.isSendingInherited && { sending: { epoch: 0, index: inherited.index } }),
        };
    this.#frames.setKeys(this.#applied);
  }
}

function epochOf({ secret, index, peer }: InheritedKey): EpochSecret {
  // This ID keeps the replay window that the peer's frames have had in the call.
  const sender = { id: `${encode(secret)} ${1 - index}`, name: peer };
  return { number: 0, secret, senders: index === 0 ? [null, sender] : [sender, null] };
}
