import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { BrowserContext } from "@playwright/test";
import { Bottleneck, type Conditions, type Tally, UNSHAPED } from "./bottleneck.ts";
import { Direction, SEGMENT } from "./direction.ts";

/**
 * An emulated link between a browser context and a server's media ports. It proxies UDP with a rate, loss and delay per
 * direction. Its resolution is that of Node's timers (1 ms), and it needs neither privileges nor netem.
 */
export class SlowLine {
  private readonly down = new Direction();
  private readonly up = new Direction();
  private readonly near: Socket[] = [];
  /** Whether to drop the pages' RTCP, so that the server gets no receiver reports. */
  hidesReports = false;
  /** Server-facing sockets, keyed by the page's address. */
  private readonly far = new Map<string, Socket>();

  private constructor() {}

  /** Creates an unshaped link to these media ports. Call it before the context opens any pages. */
  static async between(context: BrowserContext, mediaPorts: readonly number[]): Promise<SlowLine> {
    const line = new SlowLine();
    const ports = await Promise.all(mediaPorts.map(async (port) => [port, await line.listen(port)] as const));
    await context.addInitScript(passThrough, Object.fromEntries(ports));
    return line;
  }

  /** Sets the link conditions. */
  shape({ down = UNSHAPED, up = UNSHAPED }: { down?: Conditions; up?: Conditions }): void {
    this.down.bottleneck = new Bottleneck(down);
    this.up.bottleneck = new Bottleneck(up);
  }

  /**
   * Sends TCP data over the same uplink. Like real TCP, it fills the queue but holds back what would be dropped.
   * Resolves once the data is sent.
   */
  async sendByTCP(data: Buffer, deliver: (data: Buffer) => void): Promise<void> {
    for (let at = 0; at < data.length; at += SEGMENT) {
      const segment = data.subarray(at, at + SEGMENT);
      while (this.up.isFull) await sleep(5);
      this.up.send(segment.length, () => deliver(segment));
    }
  }

  /** Counters since the last `shape` call. */
  get tally(): { down: Tally; up: Tally } {
    return { down: this.down.bottleneck.tally, up: this.up.bottleneck.tally };
  }

  async stop(): Promise<void> {
    this.down.stop();
    this.up.stop();
    await Promise.all(
      [...this.near, ...this.far.values()].map(async (socket) => {
        const closed = once(socket, "close");
        socket.close();
        await closed;
      }),
    );
  }

  private async listen(mediaPort: number): Promise<number> {
    const near = createSocket("udp4");
    this.near.push(near);
    near.on("message", (datagram, from) => {
      if (this.hidesReports && isRTCP(datagram)) return;
      const far = this.towards(mediaPort, near, from);
      this.up.send(datagram.length, () => far.send(datagram, mediaPort, "127.0.0.1"));
    });
    const listening = once(near, "listening");
    near.bind(0, "127.0.0.1");
    await listening;
    return near.address().port;
  }

  private towards(mediaPort: number, near: Socket, page: RemoteInfo): Socket {
    const key = `${mediaPort} ${page.port}`;
    let far = this.far.get(key);
    if (!far) {
      far = createSocket("udp4");
      far.on("message", (datagram) =>
        this.down.send(datagram.length, () => near.send(datagram, page.port, page.address)),
      );
      this.far.set(key, far);
    }
    return far;
  }
}

/** Demultiplexes RTCP from RTP (RFC 5761, section 4) and from other protocols (RFC 7983). */
function isRTCP([first = 0, second = 0]: Buffer): boolean {
  return first >= 128 && first < 192 && second >= 192 && second < 224;
}

/** Serialized into the page: routes its connections through the link by rewriting the ports in the server's ICE candidates. */
function passThrough(ports: Record<string, number>): void {
  type Set = (this: RTCPeerConnection, description: RTCSessionDescriptionInit) => Promise<void>;
  const setRemoteDescription = RTCPeerConnection.prototype.setRemoteDescription as Set;
  RTCPeerConnection.prototype.setRemoteDescription = function (description) {
    const lines = (description.sdp ?? "").split("\r\n").flatMap((line) => {
      if (!line.startsWith("a=candidate:")) return [line];
      const fields = line.split(" "); // foundation, component, transport, priority, address, port, ...
      const port = ports[fields[5]!];
      if (fields[2]!.toLowerCase() !== "udp" || port === undefined) return []; // drop candidates that would bypass the link
      fields[4] = "127.0.0.1";
      fields[5] = String(port);
      return [fields.join(" ")];
    });
    return setRemoteDescription.call(this, { ...description, type: description.type, sdp: lines.join("\r\n") });
  };
}
