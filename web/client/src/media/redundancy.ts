/** Decides when the microphone is sent with redundancy (RED, RFC 2198), which doubles its bitrate. */

/** The microphone's cumulative counters when a receiver report arrived. */
export interface UplinkReport {
  readonly packetsSent: number;
  readonly bytesSent: number;
  /** Before recovery. Unlike the report's fraction, it excludes the listeners' loss. */
  readonly packetsLost: number;
  /** Milliseconds. */
  readonly roundTrip: number | undefined;
}

/** About a second of speech. */
interface Period {
  readonly sent: number;
  readonly lost: number;
  readonly packetSize: number;
  readonly queued: boolean;
}

const MIN_PERIOD_PACKETS = 30;
/** On above 3% loss in the last 5 periods, off below 1.5% in the last 20. */
const ON = { loss: 0.03, periods: 5, minLost: 5 };
const OFF = { loss: 0.015, periods: 20 };
/** Congestion must show in this many consecutive periods, which tells it from jitter and bursts. */
const CONGESTION_PERIODS = 3;
/** An RTT this many milliseconds above the recent minimum indicates a full queue. */
const QUEUE_DELAY = 120;
const ROUND_TRIPS_KEPT = 120;
/** Loss that rises by this much with RED indicates a rate limit without a queue. */
const ADDED_LOSS = 0.15;
/** Periods without RED after it met congestion. They double each time. */
const BACKOFF = { first: 10, max: 160 };
/** Bytes. Music above about 160 kbit/s is too costly to send twice. */
const MAX_PACKET_SIZE = 420;

/** The state of one connection. It holds no timers, and stands still while the microphone is silent. */
export class RedundancyPolicy {
  #on = false;
  #last: UplinkReport | undefined;
  /** Since the last switch, newest last. */
  #periods: Period[] = [];
  #roundTrips: number[] = [];
  #lossWithout = 0;
  /** The loss for which RED was last turned off, until it is known whether that helped. */
  #lossWith: number | undefined;
  #wait = 0;
  #backoff = BACKOFF.first;

  /** Returns whether to send RED. */
  update(report: UplinkReport): boolean {
    const last = (this.#last ??= report);
    const sent = report.packetsSent - last.packetsSent;
    if (sent < MIN_PERIOD_PACKETS) return this.#on;
    this.#last = report;
    const { roundTrip } = report;
    if (roundTrip !== undefined) this.#roundTrips = [...this.#roundTrips, roundTrip].slice(-ROUND_TRIPS_KEPT);
    const period = {
      sent,
      lost: report.packetsLost - last.packetsLost,
      packetSize: (report.bytesSent - last.bytesSent) / sent,
      queued: roundTrip !== undefined && roundTrip > Math.min(...this.#roundTrips) + QUEUE_DELAY,
    };
    this.#periods = [...this.#periods, period].slice(-OFF.periods);
    if (this.#on ? this.#shouldStop(period) : this.#shouldStart(period)) {
      this.#on = !this.#on;
      this.#periods = [];
    }
    return this.#on;
  }

  #shouldStart({ packetSize }: Period): boolean {
    this.#wait = Math.max(0, this.#wait - 1);
    const recent = this.#periods.slice(-ON.periods);
    if (this.#lossWith !== undefined && recent.length >= CONGESTION_PERIODS) {
      // The loss stayed, so RED was not its cause.
      if (lossOf(recent) > this.#lossWith - ADDED_LOSS / 2) this.#wait = 0;
      this.#lossWith = undefined;
    }
    const lossy = recent.filter(({ lost }) => lost > 0);
    // A single lossy period is an outage, which RED cannot bridge.
    if (lossy.length < 2 || sum(recent, "lost") < ON.minLost || lossOf(recent) <= ON.loss) return false;
    if (this.#wait > 0 || packetSize > MAX_PACKET_SIZE || recent.slice(-2).some(({ queued }) => queued)) return false;
    this.#lossWithout = Math.max(...lossy.slice(-2).map((period) => lossOf([period])));
    return true;
  }

  #shouldStop({ packetSize }: Period): boolean {
    const recent = this.#periods.slice(-CONGESTION_PERIODS);
    if (recent.length < CONGESTION_PERIODS) return false;
    const queued = recent.every((period) => period.queued);
    if (queued || recent.every((period) => lossOf([period]) > this.#lossWithout + ADDED_LOSS)) {
      this.#lossWith = queued ? undefined : lossOf(recent);
      this.#wait = this.#backoff;
      this.#backoff = Math.min(2 * this.#backoff, BACKOFF.max);
      return true;
    }
    if (packetSize > 2 * MAX_PACKET_SIZE) return true;
    if (this.#periods.length < OFF.periods) return false;
    this.#backoff = BACKOFF.first;
    return lossOf(this.#periods) < OFF.loss;
  }
}

function sum(periods: readonly Period[], name: "sent" | "lost"): number {
  return periods.reduce((total, period) => total + period[name], 0);
}

function lossOf(periods: readonly Period[]): number {
  return sum(periods, "lost") / sum(periods, "sent");
}

/**
 * Rewrites an answer so that the m-line sends RED, if the server accepted it. libwebrtc sends RED only if it precedes
 * Opus, and cannot select it through `setParameters` (`WebRtcVoiceSendChannel::SetSendCodecs`).
 */
export function preferRed(answer: string, mid: string | null): string {
  return answer
    .split(/(?=^m=)/m)
    .map((section) => {
      const red = /^a=rtpmap:(\d+) red\/48000/im.exec(section)?.[1];
      if (red === undefined || /^a=mid:(\S+)/m.exec(section)?.[1] !== mid) return section;
      return section.replace(/^(m=audio \S+ \S+) ([\d ]+)/, (_, start: string, types: string) =>
        [start, red, ...types.split(" ").filter((type) => type !== red)].join(" "),
      );
    })
    .join("");
}
