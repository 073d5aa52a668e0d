/** SDP munging for Opus parameters (RFC 7587, section 6.1), which have no browser API. */

/** Transparent bitrate for speech, in kbit/s. */
const VOICE = 32;
/** Below this bitrate use 60 ms packets, since headers would outweigh a 20 ms payload. */
const SHORT_PACKETS = 32;

/**
 * Asks for two channels in what we receive. Chromium and WebKit play one without it, Firefox always
 * plays two (github.com/w3c/webrtc-pc/issues/3010).
 */
export function requestStereo(offer: string): string {
  return change(offer, ({ section, parameters }) =>
    /^a=recvonly\r?$/m.test(section) && !/(^|;)\s*stereo=/.test(parameters)
      ? [...split(parameters), "stereo=1"].join(";")
      : parameters,
  );
}

/** Marks these m-lines as music, so that the server's answer enables stereo. */
export function announceMusic(offer: string, mids: readonly string[]): string {
  return change(offer, ({ section, parameters }) => {
    const mid = /^a=mid:(.*?)\r?$/m.exec(section)?.[1] ?? "";
    return mids.includes(mid)
      ? [...split(parameters).filter((p) => !p.startsWith("sprop-stereo=")), "sprop-stereo=1"].join(";")
      : parameters;
  });
}

/**
 * Rewrites the server's answer for a new bitrate cap, avoiding a round trip. RTCRtpSender's `maxBitrate` is not enough,
 * since Firefox honors only the answer (github.com/livekit/client-sdk-js/pull/752).
 */
export function limitTo(quality: number, answer: string): string {
  const sections = answer.split(/(?=^m=)/m).map((section) => {
    if (!section.startsWith("m=audio") || !/^a=recvonly\r?$/m.test(section)) return section;
    const rate = /[ ;]stereo=1/.test(section) ? quality : Math.min(VOICE, quality);
    const limited = section
      .replace(/maxaveragebitrate=\d+/, `maxaveragebitrate=${rate * 1000}`)
      .replace(/^a=ptime:.*\r?\n/m, "");
    return rate < SHORT_PACKETS
      ? limited.replace(/^(a=fmtp:.*maxaveragebitrate=.*\r?\n)/m, "$1a=ptime:60\r\n")
      : limited;
  });
  return sections.join("");
}

interface Opus {
  /** The whole m-line. */
  readonly section: string;
  readonly parameters: string;
}

/** Changes the parameters of Opus in each m-line that has it. */
function change(sdp: string, to: (opus: Opus) => string): string {
  return sdp
    .split(/(?=^m=)/m)
    .map((section) => {
      const type = /^a=rtpmap:(\d+) opus\/48000\/2\r?$/im.exec(section)?.[1];
      if (type === undefined) return section;
      const line = new RegExp(`^a=fmtp:${type} (.*?)(\\r?)$`, "m");
      const parameters = line.exec(section)?.[1];
      const changed = to({ section, parameters: parameters ?? "" });
      if (changed === (parameters ?? "")) return section;
      if (parameters !== undefined) return section.replace(line, `a=fmtp:${type} ${changed}$2`);
      return section.replace(/^(a=rtpmap:\d+ opus.*?)(\r?\n)/im, `$1$2a=fmtp:${type} ${changed}$2`);
    })
    .join("");
}

function split(parameters: string): string[] {
  return parameters.split(";").filter((parameter) => parameter !== "");
}
