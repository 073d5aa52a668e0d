import { readFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join, normalize } from "node:path";

/** A third-party website on its own origin. */
export class Site {
  /** By path. */
  readonly pages = new Map<string, string>();
  readonly #server: Server;

  private constructor(folder?: string) {
    this.#server = createServer((request, response) => {
      const path = request.url!.split("?")[0]!;
      const page = this.pages.get(path);
      if (page !== undefined) return void response.setHeader("Content-Type", "text/html; charset=utf-8").end(page);
      if (path === "/favicon.ico") return void response.writeHead(204).end();
      const file =
        folder && path.endsWith(".js")
          ? readFile(join(folder, normalize(path)))
          : Promise.reject(new Error("no such file"));
      file.then(
        (content) => response.setHeader("Content-Type", "text/javascript").end(content),
        () => response.writeHead(404).end(),
      );
    });
  }

  /** `folder` contains the modules that the site's pages load. */
  static async start(folder?: string): Promise<Site> {
    const site = new Site(folder);
    await new Promise<void>((resolve) => site.#server.listen(0, "127.0.0.1", resolve));
    return site;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
