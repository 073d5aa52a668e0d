import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";

const header = (message: string, name: string): string => new RegExp(`^${name}: (.*)$`, "m").exec(message)?.[1] ?? "";

async function bind(): Promise<Socket> {
  const socket = createSocket("udp4");
  await once(socket.bind(0, "127.0.0.1"), "listening");
  return socket;
}

/** A SIP trunk on loopback. One number answers, without sending audio, and all others are busy. */
export class Handset {
  readonly #sip: Socket;
  readonly #media: Socket;
  #call: { invite: string; from: RemoteInfo } | undefined;
  #sequence = 0;

  private constructor(sip: Socket, media: Socket, number: string) {
    this.#sip = sip;
    this.#media = media;
    sip.on("message", (datagram, from) => {
      const message = datagram.toString();
      if (/^(ACK|SIP\/2\.0) /.test(message)) return;
      const invites = message.startsWith("INVITE");
      const answers = message.startsWith(`INVITE sip:${number}@`);
      if (answers) this.#call = { invite: message, from };
      const to = header(message, "To");
      const head = [
        `SIP/2.0 ${invites && !answers ? "486 Busy Here" : "200 OK"}`,
        ...["Via", "From", "Call-ID", "CSeq"].map((name) => `${name}: ${header(message, name)}`),
        `To: ${to.includes("tag=") ? to : `${to};tag=handset`}`,
      ];
      this.#send(from, head, answers ? this.#sdp("sendrecv") : "");
    });
  }

  static async open(number: string): Promise<Handset> {
    return new Handset(await bind(), await bind(), number);
  }

  get port(): number {
    return this.#sip.address().port;
  }

  press(key: string): void {
    this.#request("INFO", `Signal=${key}\r\n`, "application/dtmf-relay");
  }

  hold(): void {
    this.#request("UPDATE", this.#sdp("sendonly"));
  }

  close(): void {
    this.#sip.close();
    this.#media.close();
  }

  #sdp(direction: string): string {
    const media = `m=audio ${this.#media.address().port} RTP/AVP 0`;
    return ["v=0", "c=IN IP4 127.0.0.1", media, "a=rtcp-mux", `a=${direction}`, ""].join("\r\n");
  }

  #request(method: string, body: string, type?: string): void {
    if (!this.#call) throw new Error("the server has not called");
    const { invite, from } = this.#call;
    const head = [
      `${method} sip:hubbub@${from.address}:${from.port} SIP/2.0`,
      `Via: SIP/2.0/UDP 127.0.0.1:${this.port};branch=z9hG4bK${++this.#sequence}`,
      "Max-Forwards: 70",
      `From: ${header(invite, "To")};tag=handset`,
      `To: ${header(invite, "From")}`,
      `Call-ID: ${header(invite, "Call-ID")}`,
      `CSeq: ${this.#sequence} ${method}`,
    ];
    this.#send(from, head, body, type);
  }

  #send(to: RemoteInfo, head: string[], body: string, type = "application/sdp"): void {
    const tail = [`Contact: <sip:handset@127.0.0.1:${this.port}>`, `Content-Length: ${body.length}`, "", body];
    this.#sip.send([...head, ...(body ? [`Content-Type: ${type}`] : []), ...tail].join("\r\n"), to.port, to.address);
  }
}
