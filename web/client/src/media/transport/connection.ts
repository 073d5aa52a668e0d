/** What a room or a voice whisper needs of a transport. `Peer` has WebRTC, and `SocketPeer` a WebSocket. */
import type { Slot, Source } from "../../core/protocol.js";
import type { ConnectionCipher } from "../../encryption/frames/frame-worker.js";
import type { Listening } from "./listening.js";
import type { Counters } from "./counters.js";

/** The offer params of `join` and `negotiate`. */
export interface Offer {
  offer: string;
  sources: Record<string, Source>;
}

/** Tells who speaks in a slot. */
export type AudioReceiver = Pick<RTCRtpReceiver, "getContributingSources" | "getSynchronizationSources" | "getStats">;

/** Plays a connection's slots. */
export interface Player {
  /** Whether the autoplay policy blocks playback or the browser paused it. */
  readonly blocked: boolean;
  /** Starts playback. It is silent until then, to avoid duplicate audio during a handover. */
  start(): void;
  /** Sets a slot's volume, from 0 to 2, and its stereo position, from -1 to 1. */
  setVolume(mid: string, volume: number, pan?: number): void;
  /** Applies its `Listening`, except for the output device. */
  apply(): void;
  /** Rejects if the device is not permitted or no longer exists. What needs a gesture is applied in the next one. */
  applySpeaker(): Promise<void>;
  /** Moves the audio to a new output stream. */
  reopen(): void;
  /** Call it in a user gesture when `blocked`. */
  resume(): void;
  close(): void;
}

/** One media connection to the server. */
export interface Connection {
  /** Whether the microphone is in music mode. Takes effect with the next offer. */
  music: boolean;
  /** Called when `state` changes. */
  changed: (connection: Connection) => void;
  /** Set if it is end-to-end encrypted, which it then is for its lifetime. */
  readonly cipher: ConnectionCipher | undefined;
  readonly state: RTCPeerConnectionState;
  readonly everConnected: boolean;
  /** The audio slots that the server accepted, by mid. Empty before `accept`. */
  readonly receivers: ReadonlyMap<string, AudioReceiver>;
  offer(): Promise<Offer>;
  accept(answer: string): Promise<void>;
  /** Exchanges another offer for an answer. */
  negotiate(signal: (offer: Offer) => Promise<{ answer: string }>): Promise<void>;
  /** Passes changed slot assignments to the cipher, which drops the frames of anyone but a slot's occupant. */
  setOccupants(slots: readonly Pick<Slot, "mid" | "participant" | "source">[]): void;
  /** Caps the audio bitrate at `quality` kbit/s, without the server. */
  limitAudioBitrate(quality: number): Promise<void>;
  /** Sets or clears the track of a source. Does nothing for a source that the connection does not carry. */
  send(source: Source, track: MediaStreamTrack | null): Promise<void>;
  /** While false, all slots deliver silence or black frames. */
  setReceiving(receiving: boolean): void;
  /** Opens the audio output, once, after `accept`. The caller closes it. */
  play(listening: Listening, blockedChanged: () => void): Player;
  /** Resolves once connected, failed or closed, or after `timeout` milliseconds. */
  settled(timeout: number): Promise<void>;
  /** `before` is the last result for this connection. */
  counters(before: Counters | undefined): Promise<Counters>;
  close(): void;
}
