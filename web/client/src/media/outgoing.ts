import type { Source } from "../core/protocol.js";
import { Gate } from "../encryption/gate.js";
import type { Connection } from "./transport/connection.js";

const SOURCES: readonly Source[] = ["microphone", "camera", "screen", "screen_audio"];

/** The local tracks, which outlive a connection, and which of them each connection sends. */
export class Outgoing {
  readonly tracks: Partial<Record<Source, MediaStreamTrack | null>> = {};
  /** Stops the microphone, and the screen's audio unless that is separate. */
  muted = false;
  separateScreenAudio = false;
  /** Withholds the microphone only. */
  heldBack = false;
  gate = Gate.UNENCRYPTED;
  /** Several during a handover, in which the old connection keeps sending. */
  #peers: Connection[] = [];

  /** Includes a connection until it is closed. */
  add(peer: Connection): void {
    this.#peers = [...this.#peers.filter((other) => other !== peer && other.state !== "closed"), peer];
  }

  /** Excludes a connection, and resolves once it has stopped sending the microphone. */
  remove(peer: Connection): Promise<void> {
    this.#peers = this.#peers.filter((other) => other !== peer);
    return peer.send("microphone", null);
  }

  /** Applies the fields to all connections. */
  async send(sources = SOURCES): Promise<void> {
    const open = this.#peers.filter(({ state }) => state !== "closed");
    await Promise.all(open.map((peer) => this.#sendTo(peer, sources)));
  }

  async #sendTo(peer: Connection, sources: readonly Source[]): Promise<void> {
    const passes = this.gate.passes(peer.cipher);
    // Without transforms, it would play whatever the server sends.
    if (!peer.cipher) peer.setReceiving(passes);
    await Promise.all(sources.map((source) => peer.send(source, passes ? this.#sent(source) : null)));
  }

  #sent(source: Source): MediaStreamTrack | null {
    if (source === "microphone" && (this.muted || this.heldBack)) return null;
    if (source === "screen_audio" && this.muted && !this.separateScreenAudio) return null;
    return this.tracks[source] ?? null;
  }
}
