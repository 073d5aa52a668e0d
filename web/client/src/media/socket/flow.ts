/** The messages of a media WebSocket, and their flow control: see docs/protocol/websocket-voice.md. */
import type { Bytes } from "../../encryption/crypto/bytes.js";

const HEADER = 10;
const LENGTH = 2;
/** Milliseconds of the server's messages after which an acknowledgement is due. */
const ACKNOWLEDGE_EVERY = 200;
/** Milliseconds of audio that may be unacknowledged beyond the round trip, counted in steps. */
const MAX_IN_FLIGHT = 600;
const FLIGHT_STEP = 100;
/** The steps in flight that may be too recent for an acknowledgement. */
const DRAINED_STEPS = ACKNOWLEDGE_EVERY / FLIGHT_STEP + 1;
const DRAIN_EVERY = 5_000;
/** It is assumed until one is measured. */
const LONGEST_ROUND_TRIP = 2_000;

/** Milliseconds from one time to another on a clock that wraps around. */
function between(earlier: number, later: number): number {
  return (later - earlier) | 0;
}

/** The client's side of a connection. `now` is in whole milliseconds, and never 0. */
export class Flow {
  /** Smoothed, in milliseconds. */
  roundTrip: number | undefined;
  #quickest = LONGEST_ROUND_TRIP;
  #isDraining = false;
  #drainedAt: number | undefined;
  /** When the last unacknowledged audio of each step was sent, by the step's number. */
  readonly #inFlight = new Map<number, number>();
  /** The server's time of its last message, and of the last one acknowledged. */
  #received = 0;
  #acknowledged = 0;
  #receivedAt = 0;

  /** Whether audio would only queue up, and must be dropped. */
  get congested(): boolean {
    return this.#isDraining || this.#inFlight.size * FLIGHT_STEP > this.#quickest + MAX_IN_FLIGHT;
  }

  get owesAcknowledgement(): boolean {
    return this.#acknowledged === 0 || between(this.#acknowledged, this.#received) >= ACKNOWLEDGE_EVERY;
  }

  /** Returns the message to send now, with one RTP packet or none. */
  write(now: number, packet?: Bytes): Bytes {
    const message = new Uint8Array(HEADER + (packet ? LENGTH + packet.length : 0));
    const view = new DataView(message.buffer);
    view.setUint32(0, now);
    view.setUint32(4, this.#received);
    view.setUint16(8, Math.min(now - this.#receivedAt, 0xffff));
    this.#acknowledged = this.#received;
    if (!packet) return message;
    view.setUint16(HEADER, packet.length);
    message.set(packet, HEADER + LENGTH);
    this.#inFlight.set(Math.floor(now / FLIGHT_STEP), now);
    this.#updateCongestion(now);
    return message;
  }

  /** Returns the RTP packets of a message that has arrived now, or undefined if it is malformed. */
  read(now: number, message: Bytes): Bytes[] | undefined {
    if (message.length < HEADER) return undefined;
    const view = new DataView(message.buffer, message.byteOffset, message.length);
    const packets: Bytes[] = [];
    for (let at = HEADER; at < message.length;) {
      const start = at + LENGTH;
      if (start > message.length) return undefined;
      at = start + view.getUint16(at);
      if (at > message.length) return undefined;
      packets.push(message.subarray(start, at));
    }
    this.#received = view.getUint32(0);
    this.#receivedAt = now;
    const acknowledged = view.getUint32(4);
    if (acknowledged !== 0) this.#acknowledge(acknowledged, between(acknowledged, now) - view.getUint16(8));
    this.#updateCongestion(now);
    return packets;
  }

  #acknowledge(upTo: number, roundTrip: number): void {
    const sample = Math.max(roundTrip, 1);
    this.#quickest = Math.min(this.#quickest, sample);
    this.roundTrip = (7 * (this.roundTrip ?? sample) + sample) / 8;
    for (const [step, sentAt] of this.#inFlight) if (between(sentAt, upTo) >= 0) this.#inFlight.delete(step);
  }

  /** The audio drains periodically, and the round trip is measured again: a queue that remains is of other traffic. */
  #updateCongestion(now: number): void {
    if (this.#isDraining && this.#inFlight.size <= DRAINED_STEPS) {
      this.#isDraining = false;
      this.#drainedAt = now;
      this.#quickest = LONGEST_ROUND_TRIP;
    }
    const mayDrain = this.#drainedAt === undefined || between(this.#drainedAt, now) >= DRAIN_EVERY;
    this.#isDraining ||= mayDrain && this.congested;
  }
}
