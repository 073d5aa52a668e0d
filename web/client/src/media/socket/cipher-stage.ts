import type { FramePort } from "../../encryption/frames/messages.js";
import type { Packet } from "./rtp.js";

/** Passes packets through the encryption worker, which drops those that it cannot encrypt or decrypt. */
export class CipherStage implements FramePort {
  /** The worker's end. Until the worker has it, nothing passes. */
  readonly port: MessagePort;
  readonly #own: MessagePort;

  constructor(output: (packet: Packet) => void) {
    const { port1, port2 } = new MessageChannel();
    this.port = port1;
    this.#own = port2;
    port2.onmessage = ({ data }: MessageEvent<Packet>) => output(data);
  }

  pass(packet: Packet): void {
    // A copy, or the whole message that it is part of would be cloned.
    this.#own.postMessage({ ...packet, payload: packet.payload.slice() });
  }

  close(): void {
    this.#own.postMessage(null);
    this.#own.close();
  }
}
