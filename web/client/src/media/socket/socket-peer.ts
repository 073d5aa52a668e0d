/** Voice over a WebSocket. This is the entry point of what is loaded only when WebRTC does not connect. */
import type { Slot, Source } from "../../core/protocol.js";
import type { Bytes } from "../../encryption/crypto/bytes.js";
import type { ConnectionCipher } from "../../encryption/frames/frame-worker.js";
import type { Connection, Offer, Player } from "../transport/connection.js";
import type { Listening } from "../transport/listening.js";
import type { Counters } from "../transport/counters.js";
import { Channel } from "./channel.js";
import { readAnswer, writeOffer } from "./description.js";
import { SocketPlayer } from "./player.js";
import { RATE } from "./playout/audio.js";
import type { PlayoutCounters } from "./playout/jitter-buffer.js";
import { Receiver } from "./receiver.js";
import { readPacket, writePacket, type Packet } from "./rtp.js";
import { Sender } from "./sender.js";
import { INPUTS, type Input } from "./worklet-messages.js";

export interface SocketOptions {
  /** The signaling URL. */
  readonly url: string;
  readonly slots: number;
  readonly cipher: ConnectionCipher | undefined;
  readonly changed: (connection: Connection) => void;
  /** The audio worklet does not run on this page. */
  readonly unusable: () => void;
}

/** Whether the browser's WebCodecs has Opus. */
export async function isSupported(): Promise<boolean> {
  const opus = { codec: "opus", sampleRate: RATE, numberOfChannels: 2 };
  const results = await Promise.all([AudioEncoder.isConfigSupported(opus), AudioDecoder.isConfigSupported(opus)]);
  return results.every(({ supported }) => supported);
}

/** A `Connection` over a WebSocket: microphone, screen audio and audio slots. It sends nothing until `play`. */
export class SocketPeer implements Connection {
  music = false;
  changed: (connection: Connection) => void;
  readonly cipher: ConnectionCipher | undefined;
  readonly receivers = new Map<string, Receiver>();
  readonly #options: SocketOptions;
  readonly #id = crypto.randomUUID();
  readonly #channel: Channel;
  readonly #senders: Record<Input, Sender>;
  readonly #bySsrc = new Map<number, Receiver>();
  readonly #waiting = new Set<() => void>();
  /** Slot assignments that precede the answer. */
  #occupants: readonly Pick<Slot, "mid" | "participant" | "source">[] = [];
  #player: SocketPlayer | undefined;
  #playout: PlayoutCounters = { played: 0, concealed: 0 };
  /** Packets since the last `counters`. */
  #uplink = { sent: 0, dropped: 0 };
  #everConnected = false;
  #receiving = true;

  constructor(options: SocketOptions) {
    this.#options = options;
    this.changed = options.changed;
    this.cipher = options.cipher;
    this.#channel = new Channel(options.url, {
      changed: () => this.#stateChanged(),
      packet: (bytes) => this.#receive(bytes),
    });
    const senderOf = (input: Input) => new Sender(input, this.cipher, (packet) => this.#transmit(packet));
    this.#senders = { microphone: senderOf("microphone"), screen_audio: senderOf("screen_audio") };
  }

  get state(): RTCPeerConnectionState {
    return this.#channel.state;
  }

  get everConnected(): boolean {
    return this.#everConnected;
  }

  offer(): Promise<Offer> {
    return Promise.resolve(writeOffer(this.#id, this.#options.slots, this.music));
  }

  accept(answer: string): Promise<void> {
    return new Promise((resolve) => resolve(this.#accept(answer)));
  }

  #accept(answer: string): void {
    const { ticket, slots } = readAnswer(answer);
    if (this.state === "closed") return;
    this.#senders.microphone.music = this.music;
    for (const [ssrc, mid] of slots) if (!this.#bySsrc.has(ssrc)) this.#addReceiver(ssrc, mid);
    this.setOccupants(this.#occupants);
    this.#occupants = [];
    // It may have failed while it was not yet in use.
    if (this.state === "failed") this.changed(this);
    this.#channel.connect(ticket);
  }

  async negotiate(signal: (offer: Offer) => Promise<{ answer: string }>): Promise<void> {
    await this.accept((await signal(await this.offer())).answer);
  }

  setOccupants(slots: readonly Pick<Slot, "mid" | "participant" | "source">[]): void {
    if (this.receivers.size === 0) this.#occupants = slots;
    for (const { mid, participant: sender, source } of slots) {
      const stage = this.receivers.get(mid)?.cipher;
      if (stage) this.cipher?.setOccupant(stage, sender === null ? undefined : { sender, source });
    }
  }

  limitAudioBitrate(quality: number): Promise<void> {
    for (const input of INPUTS) this.#senders[input].quality = quality;
    return Promise.resolve();
  }

  send(source: Source, track: MediaStreamTrack | null): Promise<void> {
    if (source === "camera" || source === "screen" || this.state === "closed") return Promise.resolve();
    this.#senders[source].setTrack(track);
    this.#player?.capture(source, track);
    return Promise.resolve();
  }

  setReceiving(receiving: boolean): void {
    this.#receiving = receiving;
  }

  play(listening: Listening, blockedChanged: () => void): Player {
    const player = new SocketPlayer(this.receivers.keys(), listening, {
      blockedChanged,
      captured: (frame, rate) => this.#senders[frame.input].encode(frame, rate),
      counted: (counters) => (this.#playout = counters),
      failed: () => {
        this.#options.unusable();
        this.#channel.abort();
      },
    });
    this.#player = player;
    for (const input of INPUTS) player.capture(input, this.#senders[input].track);
    return player;
  }

  settled(timeout: number): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        resolve();
      };
      const check = () => ["connected", "failed", "closed"].includes(this.state) && done();
      const timer = setTimeout(done, timeout);
      this.#waiting.add(check);
      check();
    });
  }

  counters(): Promise<Counters> {
    const { sent, dropped } = this.#uplink;
    const { played, concealed } = this.#playout;
    const { roundTrip } = this.#channel;
    const receivers = [...this.receivers.values()];
    this.#uplink = { sent: 0, dropped: 0 };
    return Promise.resolve({
      received: receivers.reduce((sum, { received }) => sum + received, 0),
      lost: receivers.reduce((sum, { lost }) => sum + lost, 0),
      samples: played,
      concealed,
      jitter: undefined,
      lossUp: sent + dropped > 0 ? dropped / (sent + dropped) : undefined,
      reportUp: undefined,
      roundTrip: roundTrip === undefined ? undefined : roundTrip / 1_000,
      videos: new Map(),
    });
  }

  close(): void {
    if (this.state === "closed") return;
    this.#channel.close();
    this.#player?.close();
    for (const part of [...Object.values(this.#senders), ...this.receivers.values()]) part.close();
    for (const check of this.#waiting) check();
  }

  #addReceiver(ssrc: number, mid: string): void {
    const receiver = new Receiver(this.cipher, {
      wanted: () => this.#receiving && this.#player?.running === true,
      play: (frame) => this.#player?.play(mid, frame),
    });
    this.receivers.set(mid, receiver);
    this.#bySsrc.set(ssrc, receiver);
  }

  #transmit(packet: Packet): void {
    if (this.#channel.send(writePacket(packet))) this.#uplink.sent++;
    else if (this.#everConnected) this.#uplink.dropped++;
  }

  #receive(bytes: Bytes): void {
    const packet = readPacket(bytes);
    if (packet) this.#bySsrc.get(packet.ssrc)?.receive(packet);
  }

  #stateChanged(): void {
    this.#everConnected ||= this.state === "connected";
    this.changed(this);
    for (const check of this.#waiting) check();
  }
}
