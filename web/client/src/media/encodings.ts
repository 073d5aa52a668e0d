/** Camera and screen encodings: simulcast layers, bitrates and degradation preferences. */

/** Of webrtc-svc; not in TypeScript's DOM library. */
export type Encoding = RTCRtpEncodingParameters & { scalabilityMode?: string };

/**
 * The camera's simulcast layers, smallest first; each has twice the width and height of the one
 * before. Bits per second.
 */
const LAYERS = [
  { rid: "l", maxBitrate: 150_000 },
  { rid: "m", maxBitrate: 500_000 },
  { rid: "h", maxBitrate: 1_700_000 },
] as const;

/** Minimum length of the longer side, in pixels, for two and three layers. */
const TWO_LAYERS = 480;
const THREE_LAYERS = 960;

const SCREEN_BITRATE = 2_500_000;
/** For 1080p at 60 fps. */
const MOTION_BITRATE = 6_000_000;

/** Scalability modes in order of preference. The SFU drops temporal layers under congestion. */
const SCALABILITY = ["L1T3", "L1T2", undefined];

/** Adds the camera transceiver with all layers. `tuneCamera` adapts them to the track. */
export function addCamera(connection: RTCPeerConnection): RTCRtpTransceiver {
  const scales = layout(Infinity, LAYERS.length);
  return addSending(
    connection,
    LAYERS.map(({ rid }, i) => ({ rid, ...scales[i] })),
  );
}

/** Adds the screen transceiver, without simulcast since downscaled text is unreadable. */
export function addScreen(connection: RTCPeerConnection): RTCRtpTransceiver {
  return addSending(connection, [{ maxBitrate: SCREEN_BITRATE }]);
}

/** Adapts the layers to the camera's resolution, favoring frame rate. */
export async function tuneCamera(sender: RTCRtpSender, track: MediaStreamTrack): Promise<void> {
  const { width, height } = track.getSettings();
  const longer = width && height ? Math.max(width, height) : Infinity;
  await tune(sender, "maintain-framerate", (encodings) => {
    const layers = layout(longer, encodings.length);
    encodings.forEach((encoding, i) => Object.assign(encoding, layers[i]));
  });
}

/** Favors resolution to keep text sharp, or frame rate if the track's content hint is `motion`. */
export async function tuneScreen(sender: RTCRtpSender, track?: MediaStreamTrack): Promise<void> {
  const motion = track?.contentHint === "motion";
  await tune(sender, motion ? "maintain-framerate" : "maintain-resolution", (encodings) => {
    for (const encoding of encodings) encoding.maxBitrate = motion ? MOTION_BITRATE : SCREEN_BITRATE;
  });
}

/**
 * Returns `count` layers for a video with the given longer side. Unused layers are disabled from the top, so the first
 * is always the smallest.
 */
export function layout(
  longer: number,
  count: number,
): Pick<Encoding, "active" | "scaleResolutionDownBy" | "maxBitrate">[] {
  const worth = longer >= THREE_LAYERS ? 3 : longer >= TWO_LAYERS ? 2 : 1;
  const used = Math.min(worth, count);
  return Array.from({ length: count }, (_, i) => {
    const active = i < used;
    // Without simulcast, use the bitrate that suits the resolution.
    const { maxBitrate } = LAYERS[count === 1 ? worth - 1 : Math.min(i, LAYERS.length - 1)]!;
    return { active, scaleResolutionDownBy: active ? 2 ** (used - 1 - i) : 1, maxBitrate };
  });
}

function addSending(connection: RTCPeerConnection, encodings: Encoding[]): RTCRtpTransceiver {
  for (const scalabilityMode of SCALABILITY) {
    const sendEncodings = encodings.map((encoding) => (scalabilityMode ? { ...encoding, scalabilityMode } : encoding));
    try {
      return connection.addTransceiver("video", { direction: "sendonly", sendEncodings });
    } catch {
      // Try the next mode.
    }
  }
  return connection.addTransceiver("video", { direction: "sendonly" });
}

async function tune(
  sender: RTCRtpSender,
  preference: RTCDegradationPreference,
  change: (encodings: Encoding[]) => void,
): Promise<void> {
  for (const layered of [true, false]) {
    const parameters = sender.getParameters();
    const encodings = parameters.encodings as Encoding[] | undefined;
    if (!encodings?.length) return; // Firefox, before there is an answer
    change(encodings);
    // The negotiated codec may not support the scalability mode.
    if (!layered) encodings.forEach((encoding) => delete encoding.scalabilityMode);
    parameters.degradationPreference = preference;
    try {
      return await sender.setParameters(parameters);
    } catch {
      // Fall back to the browser's defaults.
    }
  }
}
