/** Layer indexes, or only the best layer that the track allows. */
export type WantedLayers = readonly number[] | "best";

/** Which simulcast layers of one m-line have receivers, according to the server's `layers` notification. */
export class LayerDemand {
  /** Undefined stands for all, as on a new connection. */
  wanted: WantedLayers | undefined;
  /** What the only viewer can receive in bits per second, while that allows at most the smallest layer. */
  bitrate: number | undefined;
  /** The most layers that any track of this m-line had. */
  #mostUsable = 0;

  /**
   * Returns the layers to encode for a track that is large enough for the first `usable`. None means standby.
   *
   * The server keeps listing a layer that it has never seen, so such a layer has no receivers. A layer that was lost
   * because the track shrank may have some, and the largest remaining one serves them.
   */
  select(usable: number): ReadonlySet<number> {
    this.#mostUsable = Math.max(this.#mostUsable, usable);
    if (this.wanted === "best") return new Set([usable - 1]);
    const wanted = this.wanted ?? Array.from({ length: usable }, (_, i) => i);
    return new Set(wanted.filter((i) => i >= 0 && i < this.#mostUsable).map((i) => Math.min(i, usable - 1)));
  }
}
