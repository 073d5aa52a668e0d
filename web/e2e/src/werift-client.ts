import { pathToFileURL } from "node:url";
import OpusScript from "opusscript";
import { RtpHeader, RtpPacket } from "werift";
import { extractExample } from "./example.ts";
import type { Listener } from "./hearing.ts";
import { detectTones, THRESHOLD, TONES } from "./tones.ts";

const RATE = 48_000;
/** Samples per 20 ms packet. */
const FRAME = 960;
/** Tone detection window in samples. */
const WINDOW = RATE / 5;

type Send = (packet: RtpPacket, samples: Int16Array) => Promise<void>;

/** The exports of the werift example. */
interface Example {
  join: (
    url: string,
    room: string,
    hear: (packet: RtpPacket) => void,
  ) => Promise<{ send: Send; leave: () => Promise<void> }>;
}

/** A participant without a browser that also plays a tone. */
export class WeriftClient implements Listener {
  readonly name = "werift";
  private readonly decoder = new OpusScript(RATE, 1);
  private samples = new Float32Array(WINDOW);
  private stop = async (): Promise<void> => undefined;

  private constructor(readonly tone: number) {}

  /** The example is written to `file`, and its imports are resolved from there. */
  static async join(file: string, url: string, room: string, tone: number): Promise<WeriftClient> {
    const client = new WeriftClient(tone);
    await extractExample("integrate/native-clients.md", "werift", file);
    const { join } = (await import(pathToFileURL(file).href)) as Example;
    const { send, leave } = await join(url.replace(/^http/, "ws"), room, ({ payload }) => client.hear(payload));
    const silence = client.play(send);
    client.stop = async () => (silence(), await leave());
    return client;
  }

  async leave(): Promise<void> {
    await this.stop();
  }

  async heard(): Promise<number[]> {
    return detectTones(this.samples, RATE, TONES, THRESHOLD);
  }

  private hear(payload: Buffer): void {
    const decoded = this.decoder.decode(payload);
    const added = Float32Array.from({ length: decoded.length / 2 }, (_, i) => decoded.readInt16LE(2 * i) / 32_768);
    this.samples = Float32Array.from([...this.samples, ...added].slice(-WINDOW));
  }

  /** Sends the tone in real time until the returned function is called. */
  private play(send: Send): () => void {
    const encoder = new OpusScript(RATE, 1, OpusScript.Application.VOIP);
    const began = Date.now();
    let frames = 0;
    const timer = setInterval(() => {
      for (; frames * 20 <= Date.now() - began; frames++) {
        const sound = Int16Array.from({ length: FRAME }, (_, i) =>
          Math.round(8_000 * Math.sin((2 * Math.PI * this.tone * (frames * FRAME + i)) / RATE)),
        );
        const header = new RtpHeader({
          payloadType: 96,
          sequenceNumber: frames & 0xffff,
          timestamp: frames * FRAME,
          ssrc: 1,
        });
        void send(new RtpPacket(header, Buffer.from(encoder.encode(Buffer.from(sound.buffer), FRAME))), sound);
      }
    }, 5);
    return () => clearInterval(timer);
  }
}
