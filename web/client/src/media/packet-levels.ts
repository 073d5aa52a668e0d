import type { AudioReceiver } from "./transport/connection.js";
import { toDecibels } from "./levels.js";
import { findEntry, numberOf } from "./stats.js";

/** Decibels between the levels that WebKit reports. */
const STEP = 20;
/** A level of this many dBov or less is silence for every purpose. */
const SILENCE = -60;
/** Decibels by which the peaks of speech, which `getStats` reports, exceed the RMS level in its packets. */
const CREST = 10;
/** Milliseconds between a receiver's `getStats` calls. */
const INTERVAL = 200;

/**
 * Converts the `audioLevel` of packets to dBov. WebKit rounds it up to 0, -20, -40… dB by an integer division
 * (`fillRTCRtpContributingSource` in LibWebRTCRtpReceiverBackend.cpp). Until a level between those steps shows that the
 * browser is exact, `getStats` estimates where in its step a level lies.
 */
export class PacketLevels {
  #exact = false;
  readonly #estimates = new WeakMap<AudioReceiver, { requestedAt: number; decibels: number }>();

  /** `now` is in milliseconds. */
  decibels(receiver: AudioReceiver, audioLevel: number | undefined, now: number): number {
    const reported = toDecibels(audioLevel ?? 0);
    if (Math.round(reported) <= SILENCE) return reported;
    this.#exact ||= Math.round(reported) % STEP !== 0;
    if (this.#exact) return reported;
    return Math.max(reported - STEP + 1, Math.min(reported, this.#estimate(receiver, now)));
  }

  /** Returns the last estimate, and requests the next one. */
  #estimate(receiver: AudioReceiver, now: number): number {
    const estimate = this.#estimates.get(receiver) ?? { requestedAt: -Infinity, decibels: -Infinity };
    this.#estimates.set(receiver, estimate);
    if (now - estimate.requestedAt >= INTERVAL) {
      estimate.requestedAt = now;
      receiver.getStats().then(
        (report) =>
          (estimate.decibels = toDecibels(numberOf(findEntry(report, "inbound-rtp"), "audioLevel") ?? 0) - CREST),
        () => undefined, // the connection has closed
      );
    }
    return estimate.decibels;
  }
}
