import type { Peer } from "./peer.js";
import { RedundancyPolicy } from "./redundancy.js";
import { findEntry, numberOf, selectedPair, type StatsReport } from "./stats.js";
import { Watchdog, type WatchdogHandlers } from "./watchdog.js";

/** Milliseconds between samples: normally, and while the watchdog is alert. */
const INTERVAL = 500;
const ALERT_INTERVAL = 100;

/** Samples one connection's statistics for its `Watchdog` and its `RedundancyPolicy`. */
export class Monitor {
  readonly #peer: Peer;
  readonly #watchdog: Watchdog;
  readonly #redundancy = new RedundancyPolicy();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #reportedAt: number | undefined;
  #closed = false;

  constructor(peer: Peer, handlers: WatchdogHandlers) {
    this.#peer = peer;
    this.#watchdog = new Watchdog(handlers);
    this.#schedule();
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
    const reports = this.#peer.everConnected ? await this.#read().catch(() => undefined) : undefined;
    if (this.#closed) return;
    if (reports) {
      this.#watchPath(now, reports.path, reports.microphone);
      this.#watchUplink(reports.microphone);
    }
    this.#schedule();
  }

  /** A sender's report is far smaller than the connection's, but lacks the candidate pair in Firefox. */
  async #read(): Promise<{ microphone: StatsReport; path: StatsReport }> {
    const microphone = await this.#peer.microphoneStats();
    return { microphone, path: selectedPair(microphone) ? microphone : await this.#peer.stats() };
  }

  #watchPath(now: number, path: StatsReport, microphone: StatsReport): void {
    const pair = selectedPair(path);
    const bytesReceived = numberOf(pair, "bytesReceived");
    if (bytesReceived === undefined) return;
    this.#watchdog.update(now, {
      bytesReceived,
      responsesReceived: numberOf(pair, "responsesReceived") ?? 0,
      // Older libwebrtc stops counting `requestsSent` at the first response.
      requestsSent: numberOf(pair, "consentRequestsSent") ?? numberOf(pair, "requestsSent") ?? 0,
      packetsSent: numberOf(findEntry(microphone, "outbound-rtp"), "packetsSent") ?? 0,
      roundTrip: 1000 * (numberOf(pair, "currentRoundTripTime") ?? 0),
    });
  }

  #watchUplink(report: StatsReport): void {
    const [sent, received] = [findEntry(report, "outbound-rtp"), findEntry(report, "remote-inbound-rtp")];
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
