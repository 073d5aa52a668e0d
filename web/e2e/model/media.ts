import { randomBytes } from "node:crypto";
import { FakePeerConnection, FakeTrack, type FakeTransceiver } from "../../client/test/fakes/browser.ts";
import { FakeMediaSocket } from "../../client/test/fakes/websocket-voice.ts";
import type { Source } from "./page.ts";

/** A track of a capture device. It and its clones register in `all`. */
export class DeviceTrack extends FakeTrack {
  constructor(
    readonly source: Source,
    private readonly all: DeviceTrack[],
  ) {
    super(source, source === "microphone" ? "audio" : "video");
    if (source !== "microphone") this.settings = { width: 1280, height: 720, displaySurface: "monitor" };
    all.push(this);
  }

  override clone(): DeviceTrack {
    return new DeviceTrack(this.source, this.all);
  }

  async applyConstraints(): Promise<void> {}
}

/** What the server has attached a connection to. */
export type Attachment = { readonly room: string; readonly participant: string } | { readonly whisper: string };

/** A media connection over either transport. */
export interface ModelMedia {
  readonly attachment: Attachment | undefined;
  readonly isOpen: boolean;
  sends(source: Source): boolean;
}

/** A media WebSocket, which the real server has issued a ticket for. It sends what the page's worklet captures. */
export class ModelMediaSocket extends FakeMediaSocket implements ModelMedia {
  constructor(
    later: (work: () => void) => void,
    private readonly speak: () => void,
    private readonly tickets: ReadonlyMap<string, Attachment>,
  ) {
    super(later);
  }

  get attachment(): Attachment | undefined {
    return this.tickets.get(this.ticket ?? "");
  }

  get isOpen(): boolean {
    return this.readyState === 1;
  }

  sends(source: Source): boolean {
    const before = this.packets[1];
    this.tick();
    this.speak();
    return source === "microphone" && this.packets[1] !== before;
  }
}

/**
 * A connection whose offers the real server accepts. It sends no packets, and connects once it has an answer, unless a
 * firewall is in the way.
 */
export class ModelConnection extends FakePeerConnection implements ModelMedia {
  /** Identifies it in an offer. */
  readonly id = randomBytes(6).toString("hex");
  attachment: Attachment | undefined;

  constructor(
    private readonly later: (work: () => void) => void,
    private readonly isBlocked: () => boolean,
  ) {
    super();
    FakePeerConnection.made = [];
  }

  get isOpen(): boolean {
    return this.connectionState !== "closed";
  }

  sends(source: Source): boolean {
    return this.transceivers.some(
      ({ sender: { track } }) =>
        track instanceof DeviceTrack && track.source === source && track.enabled && track.readyState === "live",
    );
  }

  override createOffer({ iceRestart = false } = {}): Promise<{ type: string; sdp: string }> {
    if (iceRestart) this.restarts++;
    const lines = [
      ...["v=0", `o=- 1 ${this.answers + 1} IN IP4 127.0.0.1`, "s=-", "t=0 0"],
      `a=group:BUNDLE ${this.transceivers.map((_, mid) => mid).join(" ")}`,
      ...this.transceivers.flatMap((transceiver, mid) => this.#section(transceiver, mid)),
    ];
    return Promise.resolve({ type: "offer", sdp: lines.join("\r\n") + "\r\n" });
  }

  override async setRemoteDescription(): Promise<void> {
    if (!this.isOpen) throw Object.assign(new Error("the connection is closed"), { name: "InvalidStateError" });
    await super.setRemoteDescription();
    this.followFirewall();
  }

  followFirewall(): void {
    this.later(() => {
      const wanted = this.isBlocked() ? "disconnected" : "connected";
      const isWaiting = this.connectionState === "new" && (this.isBlocked() || this.answers === 0);
      if (this.isOpen && !isWaiting && this.connectionState !== wanted) this.become(wanted);
    });
  }

  #section({ kind, direction, sender }: FakeTransceiver, mid: number): string[] {
    Object.assign(sender, { getStats: () => this.getStats() });
    const [type, codec] = kind === "audio" ? [111, "opus/48000/2"] : [96, "VP8/90000"];
    const fingerprint = this.id.repeat(6).slice(0, 64).toUpperCase().match(/../g)!.join(":");
    return [
      `m=${kind} 9 UDP/TLS/RTP/SAVPF ${type}`,
      "c=IN IP4 0.0.0.0",
      `a=ice-ufrag:${this.id}${this.restarts}`,
      `a=ice-pwd:${this.id}${this.id}${this.restarts}`,
      `a=fingerprint:sha-256 ${fingerprint}`,
      ...["a=setup:actpass", `a=mid:${mid}`, `a=${direction}`, "a=rtcp-mux", `a=rtpmap:${type} ${codec}`],
      "a=extmap:1 urn:ietf:params:rtp-hdrext:sdes:mid",
      ...(direction === "sendonly" ? [`a=ssrc:${1000 + mid} cname:${this.id}`] : []),
    ];
  }
}
