/** Opus and RTP count samples at this rate (RFC 7587, section 4.1), and so does everything in this folder. */
export const RATE = 48_000;
/** Samples in a millisecond. */
export const MS = RATE / 1_000;

/** Two channels of equal length. They are the same array for mono. */
export interface Audio {
  readonly left: Float32Array;
  readonly right: Float32Array;
}

/** A decoded packet. */
export interface Frame extends Audio {
  /** The RTP timestamp. */
  readonly timestamp: number;
  /** Timestamps are comparable while this stays the same. */
  readonly source: number;
}

export function slice({ left, right }: Audio, start: number): Audio {
  const rest = left.subarray(start);
  return { left: rest, right: right === left ? rest : right.subarray(start) };
}
