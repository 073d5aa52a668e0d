import type { Peer } from "./peer.js";
import { RedundancyPolicy } from "./redundancy.js";
import { numberOf, StatsFinder, type StatsEntry } from "./stats.js";
import { Watchdog, type WatchdogHandlers } from "./watchdog.js";

/** Milliseconds between samples: normally, and while the watchdog is alert. */
const INTERVAL = 500;
const ALERT_INTERVAL = 100;

/** The selected candidate pair, and the microphone's packets as sent and as the server received them. */
type Sample = Record<"pair" | "sent" | "received", StatsEntry | undefined>;

/** Samples one connection's statistics for its `Watchdog` and its `RedundancyPolicy`. */
export class Monitor {
  readonly #peer: Peer;
  readonly #watchdog: Watchdog;
  readonly #redundancy = new RedundancyPolicy();
  readonly #finder = new StatsFinder();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #reportedAt: number | undefined;
  #closed = false;

  constructor(peer: Peer, handlers: WatchdogHandlers) {
    this.#peer = peer;
    this.#watchdog = new Watchdog(handlers);
    this.#schedule();
  }

  /** See `Watchdog.isSilent`. */
  get isSilent(): boolean {
    return this.#watchdog.isSilent;
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#watchdog.close();
  }

  #schedule(): void {
    this.#timer = setTimeout(() => void this.#sample(), this.#watchdog.alert ? ALERT_INTERVAL : INTERVAL);
  }

  async #sample(): Promise<void> {
    const now = performance.now();
    // It rejects once the connection has closed.
    const sample = this.#peer.everConnected ? await this.#read().catch(() => undefined) : undefined;
    if (this.#closed) return;
    if (sample) {
      this.#watchPath(now, sample);
      this.#watchUplink(sample);
    }
    this.#schedule();
  }

  /** A sender's report is far smaller than the connection's, but lacks the candidate pair in Firefox. */
  async #read(): Promise<Sample> {
    const microphone = await this.#peer.microphoneStats();
    return {
      pair: this.#finder.selectedPair(microphone) ?? this.#finder.selectedPair(await this.#peer.stats()),
      sent: this.#finder.find(microphone, "outbound-rtp"),
      received: this.#finder.find(microphone, "remote-inbound-rtp"),
    };
  }

  #watchPath(now: number, { pair, sent }: Sample): void {
    const bytesReceived = numberOf(pair, "bytesReceived");
    if (bytesReceived === undefined) return;
    this.#watchdog.update(now, {
      bytesReceived,
      responsesReceived: numberOf(pair, "responsesReceived") ?? 0,
      // Older libwebrtc stops counting `requestsSent` at the first response.
      requestsSent: numberOf(pair, "consentRequestsSent") ?? numberOf(pair, "requestsSent") ?? 0,
      packetsSent: numberOf(sent, "packetsSent") ?? 0,
      roundTrip: 1000 * (numberOf(pair, "currentRoundTripTime") ?? 0),
    });
  }

  #watchUplink({ sent, received }: Sample): void {
    const reportedAt = numberOf(received, "timestamp");
    if (reportedAt === this.#reportedAt) return;
    this.#reportedAt = reportedAt;
    const roundTrip = numberOf(received, "roundTripTime");
    const redundant = this.#redundancy.update({
      packetsSent: numberOf(sent, "packetsSent") ?? 0,
      bytesSent: numberOf(sent, "bytesSent") ?? 0,
      packetsLost: numberOf(received, "packetsLost") ?? 0,
      roundTrip: roundTrip === undefined ? undefined : 1000 * roundTrip,
    });
    this.#peer.setRedundancy(redundant).catch(() => undefined); // the connection may have closed
  }
}
