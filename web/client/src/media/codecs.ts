/** Codec preferences. The server's answer preserves their order. */

/**
 * Offers Opus only, plus RED (RFC 2198) for use under packet loss if `redundancy` is set. The Opus parameters come from
 * the server's answer.
 */
export function preferOpus(transceiver: RTCRtpTransceiver, redundancy = false): void {
  const mimeTypes = redundancy ? ["audio/opus", "audio/red"] : ["audio/opus"];
  const codecs = capabilities("RTCRtpReceiver", "audio");
  prefer(
    transceiver,
    mimeTypes.flatMap((name) => codecs.filter(({ mimeType }) => mimeType.toLowerCase() === name)),
  );
}

/**
 * Prefers VP8, which every browser decodes and whose temporal layers the SFU can drop. Other codecs follow in the
 * browser's order. Codecs that the server does not forward are omitted, because all profiles on a dozen m-lines would
 * exceed the signaling frame limit (65,536 bytes). An `encrypted` connection has only VP8: the packetizers of H.264 and
 * AV1 parse the payload.
 */
export function preferVideo(transceiver: RTCRtpTransceiver, encrypted: boolean): void {
  const side = transceiver.direction === "sendonly" ? "RTCRtpSender" : "RTCRtpReceiver";
  const isOffered = (codec: RTCRtpCodec) => (encrypted ? ["vp8", "rtx"].includes(nameOf(codec)) : isSupported(codec));
  const supported = capabilities(side, "video").filter(isOffered);
  const first = supported.filter((codec) => nameOf(codec) === "vp8");
  if (
    !prefer(transceiver, [...first, ...supported.filter((codec) => !first.includes(codec))]) &&
    side === "RTCRtpSender"
  ) {
    // Before 2024, browsers validated preferences against receiver capabilities regardless of direction.
    const received = capabilities("RTCRtpReceiver", "video").filter(isOffered);
    prefer(
      transceiver,
      received.sort((a, b) => Number(nameOf(b) === "vp8") - Number(nameOf(a) === "vp8")),
    );
  }
}

function isSupported(codec: RTCRtpCodec): boolean {
  const format = codec.sdpFmtpLine ?? "";
  switch (nameOf(codec)) {
    case "vp8":
    case "rtx":
      return true;
    case "vp9":
      return !/profile-id=[1-9]/.test(format);
    case "h264":
      return format.includes("packetization-mode=1");
    case "av1":
      return !/(^|;)\s*profile=[1-9]/.test(format);
    default:
      return false;
  }
}

function nameOf(codec: RTCRtpCodec): string {
  return codec.mimeType.toLowerCase().replace("video/", "");
}

function capabilities(side: "RTCRtpSender" | "RTCRtpReceiver", kind: string): RTCRtpCodec[] {
  const end = side === "RTCRtpSender" ? RTCRtpSender : RTCRtpReceiver;
  return end.getCapabilities?.(kind)?.codecs ?? [];
}

/** Best effort: if this fails, the browser offers all its codecs and the server picks. */
function prefer(transceiver: RTCRtpTransceiver, codecs: RTCRtpCodec[]): boolean {
  if (codecs.length === 0) return false;
  try {
    transceiver.setCodecPreferences?.(codecs);
    return true;
  } catch {
    return false;
  }
}
