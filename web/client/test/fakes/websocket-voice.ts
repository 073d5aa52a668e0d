/** Fakes of WebCodecs, Web Audio and the server's end of a media WebSocket. The codecs respond at once. */
import type { FakeMediaStream, FakeTrack } from "./browser.js";

const HEADER = 10;
const FRAME = 960;
/** Where a message has the last byte of its packet's SSRC. */
const SSRC_AT = HEADER + 2 + 11;

export class FakeMediaSocket {
  onopen: (() => void) | null = null;
  onmessage: ((event: { data: ArrayBuffer }) => void) | null = null;
  onclose: ((event: { code: number }) => void) | null = null;
  readyState = 0;
  ticket: string | undefined;
  /** While set, nothing arrives. */
  stalled = false;
  /** The number of packets sent, by SSRC. */
  readonly packets: Record<number, number> = { 1: 0, 2: 0 };
  readonly #later: (event: () => void) => void;
  #time = 0;
  #received = 0;

  constructor(later: (event: () => void) => void = queueMicrotask) {
    this.#later = later;
    later(() => {
      if (this.readyState !== 0) return;
      this.readyState = 1;
      this.onopen?.();
    });
  }

  send(message: string | Uint8Array): void {
    if (typeof message === "string") {
      this.ticket = message;
      return this.#later(() => this.tick());
    }
    this.#received = new DataView(message.buffer).getUint32(0);
    if (message.length > HEADER) this.packets[message[SSRC_AT]!]!++;
  }

  /** Sends an empty message, which acknowledges all that was received. */
  tick(): void {
    if (this.stalled || this.readyState !== 1 || !this.ticket) return;
    const view = new DataView(new ArrayBuffer(HEADER));
    view.setUint32(0, ++this.#time);
    view.setUint32(4, this.#received);
    this.onmessage?.({ data: view.buffer });
  }

  close(): void {
    this.readyState = 3;
  }

  /** The server or the network ends it. */
  end(code: number): void {
    if (this.readyState === 3) return;
    this.readyState = 3;
    this.#later(() => this.onclose?.({ code }));
  }
}

class FakeCodec {
  state = "unconfigured";
  readonly encodeQueueSize = 0;

  constructor(private readonly init: { output: (chunk: object) => void }) {}

  static isConfigSupported(): Promise<{ supported: boolean }> {
    return Promise.resolve({ supported: true });
  }

  configure(): void {
    this.state = "configured";
  }

  encode(): void {
    this.init.output({ byteLength: 40, copyTo: () => {} });
  }

  close(): void {
    this.state = "closed";
  }
}

class FakeWorkletNode {
  readonly port = {
    onmessage: null as ((event: { data: object }) => void) | null,
    postMessage: () => {},
    close: () => (this.port.onmessage = null),
  };
  readonly inputs = new Map<number, FakeTrack>();

  connect(): void {}
}

/** The globals of one page. `speak` gives each worklet a frame of what is connected to it. */
export function fakeWebAudio() {
  const nodes: FakeWorkletNode[] = [];
  let number = 0;
  const globals = {
    AudioEncoder: FakeCodec,
    AudioDecoder: FakeCodec,
    AudioData: class {
      close(): void {}
    },
    AudioContext: class extends EventTarget {
      static loads = true;
      readonly state = "running";
      readonly currentTime = 0;
      readonly sampleRate = 48_000;
      readonly audioWorklet = {
        addModule: () => (globals.AudioContext.loads ? Promise.resolve() : Promise.reject(new Error("forbidden"))),
      };
      async setSinkId(): Promise<void> {}
      async resume(): Promise<void> {}
      async close(): Promise<void> {}
    },
    // For the microphone's level.
    AnalyserNode: class extends FakeWorkletNode {
      getFloatTimeDomainData(): void {}
    },
    AudioWorkletNode: class extends FakeWorkletNode {
      constructor() {
        super();
        nodes.push(this);
      }
    },
    MediaStreamAudioSourceNode: class {
      readonly mediaStream: FakeMediaStream;
      disconnect = () => {};

      constructor(_: unknown, { mediaStream }: { mediaStream: FakeMediaStream }) {
        this.mediaStream = mediaStream;
      }

      connect(node: FakeWorkletNode, _output: number, input: number): void {
        node.inputs.set(input, this.mediaStream.tracks[0]!);
        this.disconnect = () => void node.inputs.delete(input);
      }
    },
  };
  function speak(): void {
    // Far apart, so that no frame is sent only because the one before it was loud.
    number += 100;
    for (const { inputs, port } of nodes) {
      for (const [index, { enabled, readyState }] of inputs) {
        const samples = new Float32Array(FRAME).fill(enabled && readyState === "live" ? 0.1 : 0);
        port.onmessage?.({ data: { input: ["microphone", "screen_audio"][index], number, channels: 1, samples } });
      }
    }
  }
  return { globals, speak };
}
