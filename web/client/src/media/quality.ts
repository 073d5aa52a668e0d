import type { ConnectionQuality, QualityScore, VideoQuality } from "./room-options.js";
import type { Counters } from "./transport/counters.js";

export type { Counters };

export interface QualityContext {
  connected: boolean;
  /** WebSocket RTT in milliseconds, used if the media RTT is unknown. */
  signalling: number | undefined;
  /** Ids of the tracks that show a participant. Other slots have stale statistics. */
  shown: ReadonlySet<string>;
}

/** Parses a `getStats` report (webrtc-stats). `before` is the previous snapshot of the same connection. */
export function readCounters(report: Iterable<[string, unknown]>, before?: Counters): Counters {
  const videos = new Map<string, VideoQuality>();
  const counters: Counters = {
    received: 0,
    lost: 0,
    samples: 0,
    concealed: 0,
    jitter: undefined,
    lossUp: undefined,
    reportUp: undefined,
    roundTrip: undefined,
    videos,
  };
  let videoLossUp: number | undefined;
  const stats = new Map(report) as Map<string, Record<string, number | string | undefined>>;
  let pair: string | undefined;
  for (const entry of stats.values()) {
    const number = (name: string) => (typeof entry[name] === "number" ? entry[name] : 0);
    switch (entry["type"]) {
      case "inbound-rtp":
        counters.received += number("packetsReceived");
        counters.lost += number("packetsLost");
        if (entry["kind"] === "video") {
          videos.set(String(entry["trackIdentifier"]), {
            width: number("frameWidth"),
            height: number("frameHeight"),
            framesPerSecond: number("framesPerSecond"),
            freezes: number("freezeCount"),
          });
          break; // video packets arrive in bursts, so their jitter does not apply to audio
        }
        counters.samples += number("totalSamplesReceived");
        // Silent concealment during a pause is not degradation.
        counters.concealed += number("concealedSamples") - number("silentConcealedSamples");
        if (number("packetsReceived") > 0) counters.jitter = Math.max(counters.jitter ?? 0, number("jitter"));
        break;
      case "remote-inbound-rtp":
        // Prefer audio: an inactive simulcast layer retains its last report.
        if (typeof entry["fractionLost"] === "number") {
          if (entry["kind"] === "video") videoLossUp = Math.min(videoLossUp ?? 1, entry["fractionLost"]);
          else
            counters.reportUp = { fraction: entry["fractionLost"], lost: entry["packetsLost"] as number | undefined };
        }
        if (typeof entry["roundTripTime"] === "number") counters.roundTrip ??= entry["roundTripTime"];
        break;
      case "transport":
        if (typeof entry["selectedCandidatePairId"] === "string") pair = entry["selectedCandidatePairId"];
        break;
      case "candidate-pair": // Firefox has no selectedCandidatePairId
        if (pair === undefined && entry["selected"]) pair = entry["id"] as string;
        break;
    }
  }
  const roundTrip = pair === undefined ? undefined : stats.get(pair)?.["currentRoundTripTime"];
  if (typeof roundTrip === "number") counters.roundTrip = roundTrip;
  counters.lossUp = audioLossUp(before, counters.reportUp) ?? videoLossUp;
  return counters;
}

/**
 * Returns uplink audio loss. The reported fraction includes subscribers' downlink loss, to drive Opus FEC. Only the
 * packet count is limited to the uplink.
 */
function audioLossUp(before: Counters | undefined, now: Counters["reportUp"]): number | undefined {
  if (now === undefined || now.lost === undefined) return now?.fraction;
  const last = before?.reportUp;
  if (last && last.lost === now.lost && last.fraction === now.fraction) return before.lossUp;
  return now.lost > (last?.lost ?? 0) ? now.fraction : 0;
}

/** Computes the quality between two snapshots. */
export function assess(
  before: Counters | undefined,
  now: Counters,
  { connected, signalling, shown }: QualityContext,
): ConnectionQuality {
  const since = before ?? { received: 0, lost: 0, samples: 0, concealed: 0 };
  const expected = now.received - since.received + (now.lost - since.lost);
  const samples = now.samples - since.samples;
  const lossDown = expected > 0 ? clamp((now.lost - since.lost) / expected) : undefined;
  const concealment = samples > 0 ? clamp((now.concealed - since.concealed) / samples) : undefined;
  const loss =
    lossDown === undefined && now.lossUp === undefined ? undefined : Math.max(lossDown ?? 0, now.lossUp ?? 0);
  const roundTrip = now.roundTrip === undefined ? signalling : now.roundTrip * 1000;
  const jitter = now.jitter === undefined ? undefined : now.jitter * 1000;
  const video = largest(before, now, shown);
  return {
    score: score({ connected, loss, concealment, roundTrip, jitter }),
    roundTrip,
    loss,
    lossUp: now.lossUp,
    jitter,
    concealment,
    video,
  };
}

function largest(before: Counters | undefined, now: Counters, shown: ReadonlySet<string>): VideoQuality | undefined {
  let found: VideoQuality | undefined;
  for (const [id, video] of now.videos) {
    const { width, height, framesPerSecond } = video;
    if (!shown.has(id) || width * height <= (found ? found.width * found.height : 0)) continue;
    found = {
      width,
      height,
      framesPerSecond,
      freezes: Math.max(0, video.freezes - (before?.videos.get(id)?.freezes ?? 0)),
    };
  }
  return found;
}

interface Measured {
  connected: boolean;
  loss: number | undefined;
  concealment: number | undefined;
  roundTrip: number | undefined;
  jitter: number | undefined;
}

/**
 * Fair is slightly audible. Poor loses words or makes people talk over each other. Delay thresholds follow ITU-T G.114
 * (150 ms one way is good, 400 ms too much); the others reflect what Opus in-band FEC conceals.
 */
function score({ connected, loss = 0, concealment = 0, roundTrip = 0, jitter = 0 }: Measured): QualityScore {
  if (!connected) return "lost";
  if (loss > 0.1 || concealment > 0.12 || roundTrip > 600 || jitter > 100) return "poor";
  if (loss > 0.03 || concealment > 0.04 || roundTrip > 250 || jitter > 40) return "fair";
  return "good";
}

function clamp(share: number): number {
  return Math.max(0, Math.min(1, share));
}
