import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { MODELS } from "./voice.ts";

export interface SlowWhisper {
  /** The base URL to use in place of `MODELS`. */
  url: string;
  close(): void;
}

/** Starts a proxy of the model server that delays each transcription by `delay` milliseconds. */
export async function startSlowWhisper(delay: number): Promise<SlowWhisper> {
  const proxy = createServer((incoming, outgoing) => {
    const { method, headers, url = "" } = incoming;
    const upstream = request(new URL(url, MODELS), { method, headers }, (response) => {
      outgoing.writeHead(response.statusCode!, response.headers);
      setTimeout(() => response.pipe(outgoing), url.endsWith("/transcriptions") ? delay : 0);
    });
    upstream.on("error", () => outgoing.destroy());
    incoming.pipe(upstream);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const url = new URL(MODELS);
  url.port = String((proxy.address() as AddressInfo).port);
  return { url: url.href, close: () => proxy.close().closeAllConnections() };
}
