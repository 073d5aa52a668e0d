import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/** Serves a page at every path, and holds each response until the test releases it. */
export class Website {
  readonly #server: Server;
  readonly #waiting = new Map<string, () => void>();

  private constructor() {
    this.#server = createServer((request, response) => {
      this.#waiting.set(request.url!, () => {
        response.setHeader("Content-Type", "text/html; charset=utf-8");
        response.end(
          `<title>About ${request.url}</title><meta name="description" content="What there is to know about it">`,
        );
      });
    });
  }

  static async start(): Promise<Website> {
    const site = new Website();
    await new Promise<void>((resolve) => site.#server.listen(0, "127.0.0.1", resolve));
    return site;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Whether a request for this path is pending. */
  isAsked(path: string): boolean {
    return this.#waiting.has(path);
  }

  give(path: string): void {
    this.#waiting.get(path)!();
    this.#waiting.delete(path);
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
