/**
 * A video that is received, over the last two seconds (webrtc-stats: `frameWidth`, `frameHeight`,
 * `framesPerSecond`, `freezeCount`).
 */
export interface VideoQuality {
  /** Pixels, as sent, which may be fewer than were captured. */
  readonly width: number;
  readonly height: number;
  readonly framesPerSecond: number;
  /** Number of freezes in the interval. */
  readonly freezes: number;
}

/** A snapshot of counters, summed over all slots. Quality is computed from the difference of two. */
export interface Counters {
  received: number;
  lost: number;
  samples: number;
  concealed: number;
  /** Highest jitter among active slots, in seconds. */
  jitter: number | undefined;
  /** Uplink loss from 0 to 1, from the server's last receiver report. */
  lossUp: number | undefined;
  /** That report's audio values. */
  reportUp: { fraction: number; lost: number | undefined } | undefined;
  /** Seconds. */
  roundTrip: number | undefined;
  /** Video slots by track id. Freeze counts are cumulative. */
  videos: ReadonlyMap<string, VideoQuality>;
}
