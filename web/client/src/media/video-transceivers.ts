import type { ConnectionCipher } from "../encryption/frames/frame-worker.js";
import { preferOpus, preferVideo } from "./codecs.js";
import { addCamera, addScreen, tuneCamera, tuneScreen } from "./encodings.js";
import { LayerDemand, type WantedLayers } from "./layer-demand.js";
import type { VideoSource } from "./remote-video.js";
import { TrackSender } from "./track-sender.js";

/**
 * A connection's video m-lines: camera, screen and screen audio to send, then the receive slots. All are added
 * together, so toggling the camera later needs no renegotiation.
 */
export class VideoTransceivers {
  readonly sending: readonly TrackSender[];
  readonly #connection: RTCPeerConnection;
  readonly #cipher: ConnectionCipher | undefined;
  readonly #slots: RTCRtpTransceiver[] = [];
  readonly #demand: Record<VideoSource, LayerDemand> = { camera: new LayerDemand(), screen: new LayerDemand() };

  constructor(connection: RTCPeerConnection, cipher: ConnectionCipher | undefined) {
    this.#connection = connection;
    this.#cipher = cipher;
    const camera = addCamera(connection);
    const screen = addScreen(connection);
    const audio = connection.addTransceiver("audio", { direction: "sendonly" });
    preferVideo(camera, cipher !== undefined);
    preferVideo(screen, cipher !== undefined);
    preferOpus(audio);
    this.sending = [
      new TrackSender("camera", camera, (sender, track) => tuneCamera(sender, track, this.#demand.camera)),
      new TrackSender("screen", screen, (sender, track) => tuneScreen(sender, track, this.#demand.screen)),
      new TrackSender("screen_audio", audio),
    ];
    for (const { source, transceiver } of this.sending) cipher?.encrypt(transceiver.sender, source);
  }

  get slots(): number {
    return this.#slots.length;
  }

  /** Encodes only these layers of the source, for this track and later ones. None means standby. */
  setLayers(source: VideoSource, wanted: WantedLayers, bitrate?: number): void {
    const sender = this.sending.find((sending) => sending.source === source);
    const demand = this.#demand[source];
    if (!sender || (demand.wanted?.toString() === wanted.toString() && demand.bitrate === bitrate)) return;
    demand.wanted = wanted;
    demand.bitrate = bitrate;
    sender.retune();
  }

  /** Adapts the layers of tracks whose size has changed, such as a shared window, or that were stopped. */
  followSizes(): void {
    for (const sender of this.sending) sender.followTrack();
  }

  /** Restores the layers after a negotiation, in which libwebrtc sets `active` from the SDP's `a=simulcast`. */
  retune(): void {
    for (const sender of this.sending) sender.retune();
  }

  /** Adds slots up to the given count. */
  grow(slots: number): void {
    while (this.#slots.length < slots) {
      const slot = this.#connection.addTransceiver("video", { direction: "recvonly" });
      preferVideo(slot, this.#cipher !== undefined);
      this.#cipher?.decrypt(slot.receiver, "video");
      this.#slots.push(slot);
    }
  }

  /** The slots that the server accepted, by mid. */
  get receivers(): ReadonlyMap<string, RTCRtpReceiver> {
    return acceptedReceivers(this.#slots);
  }
}

/** Returns the receivers of the m-lines that the server accepted, by mid. */
export function acceptedReceivers(slots: readonly RTCRtpTransceiver[]): ReadonlyMap<string, RTCRtpReceiver> {
  const accepted = slots.filter((slot) => slot.mid !== null && slot.currentDirection === "recvonly");
  return new Map(accepted.map((slot) => [slot.mid as string, slot.receiver]));
}
