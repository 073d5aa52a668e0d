import { createDecipheriv, createECDH, createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";

const sha256 = (key: Buffer, ...data: (Buffer | string)[]) => {
  const hash = createHmac("sha256", key);
  for (const part of data) hash.update(part);
  return hash.digest();
};
/** HKDF (RFC 5869) for up to 32 bytes. */
const derive = (salt: Buffer, secret: Buffer, info: Buffer | string, length: number) =>
  sha256(sha256(salt, secret), info, "\x01").subarray(0, length);

/**
 * A local Web Push service, including the browser's side of the encryption (RFC 8291). The browsers' own services need
 * internet access.
 */
export class PushService {
  private readonly key = createECDH("prime256v1");
  private readonly secret = randomBytes(16);
  private readonly received: string[] = [];
  private readonly waiting: ((text: string) => void)[] = [];

  private constructor(private readonly server: Server) {
    this.key.generateKeys();
    server.on("request", (request, answer) => {
      void this.read(request).then((text) => {
        answer.writeHead(201).end();
        const next = this.waiting.shift();
        if (next) next(text);
        else this.received.push(text);
      });
    });
  }

  static async start(): Promise<PushService> {
    const server = createServer();
    const service = new PushService(server);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return service;
  }

  /** In the format of `PushSubscription.toJSON`. */
  get subscription() {
    const { port } = this.server.address() as AddressInfo;
    const keys = { p256dh: this.key.getPublicKey("base64url"), auth: this.secret.toString("base64url") };
    return { endpoint: `http://127.0.0.1:${port}/push`, keys };
  }

  /** Returns the next message's plaintext. */
  async next(): Promise<string> {
    return this.received.shift() ?? new Promise((resolve) => this.waiting.push(resolve));
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    this.server.close();
    await once(this.server, "close");
  }

  private async read(request: IncomingMessage): Promise<string> {
    const parts: Buffer[] = [];
    for await (const part of request) parts.push(part as Buffer);
    const body = Buffer.concat(parts);
    const [salt, length] = [body.subarray(0, 16), body[20]!];
    const [sender, record] = [body.subarray(21, 21 + length), body.subarray(21 + length)];
    const info = Buffer.concat([Buffer.from("WebPush: info\0"), this.key.getPublicKey(), sender]);
    const secret = derive(this.secret, this.key.computeSecret(sender), info, 32);
    const key = derive(salt, secret, "Content-Encoding: aes128gcm\0", 16);
    const cipher = createDecipheriv("aes-128-gcm", key, derive(salt, secret, "Content-Encoding: nonce\0", 12));
    cipher.setAuthTag(record.subarray(-16));
    const padded = Buffer.concat([cipher.update(record.subarray(0, -16)), cipher.final()]);
    return padded.subarray(0, padded.lastIndexOf(2)).toString();
  }
}
