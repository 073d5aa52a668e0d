import type { AudioReceiver } from "./transport/connection.js";
import { LevelFollower, SpeakingDetector, toLoudness } from "./levels.js";
import { PacketLevels } from "./packet-levels.js";

export interface SpeakersHandlers {
  /** A slot's contributing source changed. */
  occupant: (mid: string, csrc: number) => void;
  /** Whether the slot carries a voice. Screen audio does not count as speaking. */
  isVoice: (mid: string) => boolean;
  /** Whether the slot carries the room's mix, whose packets name all current speakers. */
  isMix: (mid: string) => boolean;
  /** The CSRC of the slot's occupant according to signaling; undefined for an empty slot. */
  assigned: (mid: string) => number | undefined;
  speaking: (csrc: number, speaking: boolean) => void;
  /** A reading of a voice's own level in dBov, also while it is silent. Voices in the mix have none. */
  level?: (csrc: number, decibels: number, now: number) => void;
}

/** Milliseconds without a packet after which a voice is silent. Speech has a packet every 20 ms. */
const STALE = 250;
/** Milliseconds for which a reading is cached, since polling receivers is costly. A 60 Hz frame is 16.7 ms. */
const CACHE_DURATION = 30;
/** Milliseconds between readings of a slot that has neither an occupant nor packets. */
const VACANT_INTERVAL = 1_000;
/** A source that is silent for this long is evicted. */
const EVICT_AFTER = 30_000;
/** Milliseconds within which two timestamps of a receiver are those of one packet. */
const SAME_PACKET = 5;
/** In dBov. */
const SPEECH_LEVEL = -40;

interface Voice {
  readonly follower: LevelFollower;
  readonly detector: SpeakingDetector;
  decibels: number;
  /** On the receiver's clock. Used only to detect new packets. */
  timestamp: number;
  /** When `timestamp` last advanced, on the local clock. */
  lastActiveAt: number;
  /** Whether the last packet was the mix's. */
  mixed: boolean;
}

/**
 * Tracks active speakers and levels from RTP, in sync with playout. Each packet identifies its speaker by CSRC and
 * carries the sender's audio level (RFC 6464).
 */
export class Speakers {
  readonly #handlers: SpeakersHandlers;
  readonly #now: () => number;
  readonly #levels = new PacketLevels();
  readonly #voices = new Map<number, Voice>();
  readonly #occupants = new Map<string, number>();
  /** The timestamp of the last packet read in each slot. */
  readonly #latest = new Map<string, number>();
  #receivers: ReadonlyMap<string, AudioReceiver> = new Map();
  #readAt = -Infinity;
  /** When each vacant slot was last read. */
  readonly #vacant = new Map<string, number>();

  constructor(handlers: SpeakersHandlers, now: () => number = () => performance.now()) {
    this.#handlers = handlers;
    this.#now = now;
  }

  /** Switches to another connection's receivers. */
  attach(receivers: ReadonlyMap<string, AudioReceiver>): void {
    this.#receivers = receivers;
    this.#occupants.clear();
    this.#latest.clear();
    this.#vacant.clear();
    // Timestamps are not comparable across connections.
    for (const voice of this.#voices.values()) voice.timestamp = -Infinity;
  }

  /** 0..1, smoothed. */
  level(csrc: number): number {
    this.#read();
    const voice = this.#voices.get(csrc);
    if (!voice) return 0;
    const now = this.#now();
    return voice.follower.follow(toLoudness(now - voice.lastActiveAt > STALE ? -127 : voice.decibels), now);
  }

  isSpeaking(csrc: number): boolean {
    return this.#voices.get(csrc)?.detector.speaking ?? false;
  }

  /** Reads the receivers, reports changes, and returns whether anyone speaks. */
  poll(): boolean {
    this.#read();
    for (const { detector } of this.#voices.values()) if (detector.speaking) return true;
    return false;
  }

  #read(): void {
    const now = this.#now();
    if (now - this.#readAt < CACHE_DURATION) return;
    this.#readAt = now;
    for (const [mid, receiver] of this.#receivers) {
      if (this.#handlers.isMix(mid)) this.#readMix(mid, receiver, now);
      else if (this.#handlers.isVoice(mid)) this.#readUnlessVacant(mid, receiver, now);
    }
    for (const [csrc, voice] of this.#voices) {
      const before = voice.detector.speaking;
      const decibels = now - voice.lastActiveAt > STALE ? -127 : voice.decibels;
      const speaking = voice.detector.observe(decibels, now);
      if (!voice.mixed) this.#handlers.level?.(csrc, decibels, now);
      if (speaking !== before) this.#handlers.speaking(csrc, speaking);
      if (now - voice.lastActiveAt > EVICT_AFTER) this.#voices.delete(csrc);
    }
  }

  /** All speakers of a packet share its level, which is the loudest one's. */
  #readMix(mid: string, receiver: AudioReceiver, now: number): void {
    const read = this.#latest.get(mid) ?? -Infinity;
    let latest = read;
    for (const { source, timestamp, audioLevel } of receiver.getContributingSources()) {
      if (timestamp <= read) continue;
      latest = Math.max(latest, timestamp);
      const decibels = this.#decibels(receiver, audioLevel, now);
      // The packet that named a speaker may no longer be the newest, so its level is at least that of speech.
      this.#recordPacket(source, timestamp, Math.max(decibels, SPEECH_LEVEL), now, true);
    }
    this.#latest.set(mid, latest);
    this.#occupants.delete(mid);
  }

  /** A vacant slot is still read at times, since its packets may arrive while signaling is down. */
  #readUnlessVacant(mid: string, receiver: AudioReceiver, now: number): void {
    const unassigned = this.#handlers.assigned(mid) === undefined;
    if (unassigned && now - (this.#vacant.get(mid) ?? -Infinity) < VACANT_INTERVAL) return;
    const before = this.#latest.get(mid);
    this.#readSlot(mid, receiver, now);
    if (unassigned && this.#latest.get(mid) === before) this.#vacant.set(mid, now);
    else this.#vacant.delete(mid);
  }

  #readSlot(mid: string, receiver: AudioReceiver, now: number): void {
    // Entries persist for 10 s (webrtc-pc, section 5.3), so use only the newest.
    let newest: RTCRtpContributingSource | undefined;
    for (const entry of receiver.getContributingSources()) {
      if (!newest || entry.timestamp > newest.timestamp) newest = entry;
    }
    if (!newest || newest.timestamp <= (this.#latest.get(mid) ?? -Infinity))
      return this.#readWithoutCsrc(mid, receiver, now);
    const csrc = newest.source;
    this.#latest.set(mid, newest.timestamp);
    if (!this.#recordPacket(csrc, newest.timestamp, this.#decibels(receiver, newest.audioLevel, now), now)) return;
    if (this.#occupants.get(mid) !== csrc) {
      this.#occupants.set(mid, csrc);
      this.#handlers.occupant(mid, csrc);
    }
  }

  /**
   * libwebrtc of about Chrome 114 drops the CSRC list when it splits a RED packet
   * (`red_payload_splitter.cc`), but keeps the level. Such audio counts for the slot's occupant.
   */
  #readWithoutCsrc(mid: string, receiver: AudioReceiver, now: number): void {
    const [packet] = receiver.getSynchronizationSources();
    if (!packet || packet.timestamp <= (this.#latest.get(mid) ?? -Infinity) + SAME_PACKET) return;
    this.#latest.set(mid, packet.timestamp);
    const csrc = this.#handlers.assigned(mid);
    if (csrc === undefined) return;
    this.#recordPacket(csrc, packet.timestamp, this.#decibels(receiver, packet.audioLevel, now), now);
  }

  /** A contributing source without a level has that of the receiver's last packet. */
  #decibels(receiver: AudioReceiver, audioLevel: number | undefined, now: number): number {
    return this.#levels.decibels(receiver, audioLevel ?? receiver.getSynchronizationSources()[0]?.audioLevel, now);
  }

  /** Returns false if a newer packet of that voice was read already. */
  #recordPacket(csrc: number, timestamp: number, decibels: number, now: number, mixed = false): boolean {
    let voice = this.#voices.get(csrc);
    if (!voice) {
      voice = {
        follower: new LevelFollower(),
        detector: new SpeakingDetector(),
        decibels: -127,
        timestamp: -Infinity,
        lastActiveAt: -Infinity,
        mixed,
      };
      this.#voices.set(csrc, voice);
    }
    if (timestamp <= voice.timestamp) return false;
    voice.timestamp = timestamp;
    voice.lastActiveAt = now;
    voice.mixed = mixed;
    voice.decibels = decibels;
    return true;
  }
}
