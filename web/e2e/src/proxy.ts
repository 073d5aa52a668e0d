import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server as TCPServer, type Socket } from "node:net";
import type { SlowLine } from "./slow-line.ts";

/**
 * A TCP proxy in front of the server's HTTP port, for simulating outages. Media bypasses it. Upstream traffic can share
 * an emulated link with media.
 */
export class Proxy {
  private readonly sockets = new Set<Socket>();
  private isCut = false;

  private constructor(
    private readonly listener: TCPServer,
    private readonly line: SlowLine | undefined,
  ) {}

  static async start(target: number, line?: SlowLine): Promise<Proxy> {
    const listener = createServer();
    const proxy = new Proxy(listener, line);
    listener.on("connection", (near) => proxy.pass(near, target));
    const listening = once(listener, "listening");
    listener.listen(0, "127.0.0.1");
    await listening;
    return proxy;
  }

  get url(): string {
    return `http://localhost:${(this.listener.address() as AddressInfo).port}`;
  }

  private pass(near: Socket, target: number): void {
    if (this.isCut) {
      near.destroy();
      return;
    }
    const far = connect(target, "127.0.0.1");
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      this.sockets.add(from);
      if (this.line && from === near) void this.passSlowly(this.line, near, far);
      else from.pipe(to);
      from.on("error", () => to.destroy());
      from.on("close", () => {
        this.sockets.delete(from);
        to.destroy();
      });
    }
  }

  private async passSlowly(line: SlowLine, near: Socket, far: Socket): Promise<void> {
    try {
      for await (const data of near)
        await line.sendByTCP(data as Buffer, (segment) => far.writable && far.write(segment));
    } catch {
      // The connection failed, and the `close` handler closes the other side.
    }
  }

  /** Drops all connections without a WebSocket close frame and refuses new ones. */
  cut(): void {
    this.isCut = true;
    for (const socket of this.sockets) socket.resetAndDestroy();
  }

  mend(): void {
    this.isCut = false;
  }

  async stop(): Promise<void> {
    this.cut();
    const closed = once(this.listener, "close");
    this.listener.close();
    await closed;
  }
}
