import { createSocket, type Socket as UDPSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Bottleneck, type Conditions, type Tally } from "../src/bottleneck.ts";
import { Direction, SEGMENT } from "../src/direction.ts";

/** A round trip of 40 ms. The queue fills only if a case limits the rate. */
const CLEAN: Conditions = { rate: Infinity, loss: 0, delay: 20, queue: 300 };

/** Milliseconds until TCP repeats a lost segment: Linux's minimum retransmission timeout. */
const RETRANSMISSION = 200;

export type Protocol = "udp" | "tcp";

/** Deviations from a clean link, as seen by the device behind it. */
export interface Shape {
  down?: Partial<Conditions>;
  up?: Partial<Conditions>;
}

/**
 * The emulated access link of one device. Unlike `SlowLine`, it carries all of the device's traffic: media over UDP and
 * TCP, HTTP and the WebSocket. TCP has retransmission and head-of-line blocking, but no congestion control.
 */
export class Link {
  readonly #down = new Direction();
  readonly #up = new Direction();
  readonly #ports = new Map<string, Promise<number>>();
  readonly #closers: (() => void)[] = [];
  /** Counts the device's addresses. A flow works only under the address that it started with. */
  #address = 0;
  #udpBlocked = false;
  #closed = false;

  constructor() {
    this.shape({});
  }

  /** Sets the conditions and resets the counters. */
  shape({ down, up }: Shape): void {
    this.#down.bottleneck = new Bottleneck({ ...CLEAN, ...down });
    this.#up.bottleneck = new Bottleneck({ ...CLEAN, ...up });
  }

  /** The downlink's counters since the last `shape` call. */
  get downlink(): Tally {
    return { ...this.#down.bottleneck.tally };
  }

  /** Silently drops all packets of existing flows. New sockets work, and the browser gets no event. */
  changeAddress(): void {
    this.#address++;
  }

  blockUDP(): void {
    this.#udpBlocked = true;
  }

  /** Returns a port on `host` that leads across the link to `port` on the same host. */
  portFor(protocol: Protocol, host: string, port: number): Promise<number> {
    const key = `${protocol} ${host} ${port}`;
    const near = this.#ports.get(key) ?? (protocol === "udp" ? this.#relayUDP(host, port) : this.#relayTCP(host, port));
    this.#ports.set(key, near);
    return near;
  }

  close(): void {
    this.#closed = true;
    this.#down.stop();
    this.#up.stop();
    for (const close of this.#closers.splice(0)) close();
  }

  async #relayUDP(host: string, port: number): Promise<number> {
    const near = this.#udpSocket();
    const flows = new Map<number, (datagram: Buffer) => void>();
    const open = (device: AddressInfo) => {
      const [far, address] = [this.#udpSocket(), this.#address];
      const pass = (direction: Direction, datagram: Buffer, deliver: () => void) => {
        if (address === this.#address && !this.#udpBlocked) direction.send(datagram.length, deliver);
      };
      far.on("message", (data) => pass(this.#down, data, () => near.send(data, device.port, device.address)));
      return (data: Buffer) => pass(this.#up, data, () => far.send(data, port, host));
    };
    near.on("message", (datagram, device) => {
      const send = flows.get(device.port) ?? open(device);
      flows.set(device.port, send);
      send(datagram);
    });
    const listening = once(near, "listening");
    near.bind(0, host);
    await listening;
    return near.address().port;
  }

  #udpSocket(): UDPSocket {
    // The buffer holds a keyframe while this process waits for the CPU.
    const socket = createSocket({ type: "udp4", recvBufferSize: 4 << 20 });
    this.#closers.push(() => socket.close());
    return socket;
  }

  async #relayTCP(host: string, port: number): Promise<number> {
    const listener = createServer({ noDelay: true, allowHalfOpen: true }, (near) => {
      const far = connect({ port, host, noDelay: true, allowHalfOpen: true });
      for (const socket of [near, far]) {
        socket.on("error", () => undefined); // `#pipe` passes it on as the end of the stream
        this.#closers.push(() => socket.destroy());
      }
      // The relay has accepted at once, where TCP's handshake takes a round trip.
      void this.#roundTrip().then(() => this.#pipe(near, far, this.#up));
      void this.#pipe(far, near, this.#down);
    });
    this.#closers.push(() => listener.close());
    const listening = once(listener, "listening");
    listener.listen(0, host);
    await listening;
    return (listener.address() as AddressInfo).port;
  }

  async #roundTrip(): Promise<void> {
    for (const direction of [this.#up, this.#down])
      await new Promise<void>((arrived) => direction.send(0, arrived) || arrived());
  }

  async #pipe(from: Socket, to: Socket, direction: Direction): Promise<void> {
    const address = this.#address;
    const send = async (bytes: number, deliver: () => void) => {
      while (!this.#closed && address === this.#address && !direction.send(bytes, deliver)) await sleep(RETRANSMISSION);
    };
    try {
      for await (const data of from.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        for (let at = 0; at < data.length; at += SEGMENT) {
          const segment = data.subarray(at, at + SEGMENT);
          await send(segment.length, () => to.writable && to.write(segment));
        }
      }
    } catch {
      // A reset ends the stream too.
    }
    await send(0, () => to.end());
  }
}
