import type { Source } from "../core/protocol.js";
import type { Peer } from "./peer.js";

const SOURCES: readonly Source[] = ["microphone", "camera", "screen", "screen_audio"];

/** The local tracks, which outlive a connection, and which of them are sent. */
export class Outgoing {
  readonly tracks: Partial<Record<Source, MediaStreamTrack | null>> = {};
  /** Stops all audio. */
  muted = false;
  /** Withholds the microphone only. */
  heldBack = false;

  async sendTo(peer: Peer | undefined, sources = SOURCES): Promise<void> {
    if (peer) await Promise.all(sources.map((source) => peer.send(source, this.#sent(source))));
  }

  #sent(source: Source): MediaStreamTrack | null {
    const isAudio = source === "microphone" || source === "screen_audio";
    if (this.heldBack && source === "microphone") return null;
    return this.muted && isAudio ? null : (this.tracks[source] ?? null);
  }
}
