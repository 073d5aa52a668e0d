import type {
  ConnectionQuality,
  ConnectionState,
  MediaProblem,
  MediaState,
  QualityScore,
  WebSocketVoice,
} from "@hubbub/client";
import type { Announcer } from "../app/announcer.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";

/** The state of a joined room's signaling and media connections. */
export class Transport {
  connection = $state<ConnectionState>("connected");
  /** While reconnecting, the time of the next attempt in Unix milliseconds. */
  retryAt = $state<number>();
  media = $state<MediaState>("none");
  /** Why media is not flowing. It persists across retries until media connects. */
  mediaProblem = $state<MediaProblem>();
  webSocketVoice = $state<WebSocketVoice>("unused");
  /** The latest local connection quality. */
  quality = $state.raw<ConnectionQuality>();
  playbackBlocked = $state(false);
  /** The room was left, and stays on screen until the next one is joined. */
  switching = $state(false);

  readonly #page: Page;
  readonly #client: VoiceClient;
  readonly #room: VoiceRoom;

  constructor(page: Page, client: VoiceClient, room: VoiceRoom) {
    this.#page = page;
    this.#client = client;
    this.#room = room;
    this.connection = client.state;
    this.media = room.mediaState;
    this.mediaProblem = room.mediaProblem;
    this.webSocketVoice = room.webSocketVoice;
    this.playbackBlocked = room.playbackBlocked;
  }

  /** Tracks the connections and announces their loss and recovery. Returns the functions that stop it. */
  subscribe(announcer: Announcer): (() => void)[] {
    const room = this.#room;
    return [
      () => (this.switching = true),
      this.#client.on("state", (state, { retryAt }) => {
        const t = this.#page.language.t.banner;
        if (this.connection === "reconnecting" && state === "connected") announcer.announce(t.back);
        if (this.connection !== "reconnecting" && state === "reconnecting") announcer.announce(t.reconnecting);
        this.connection = state;
        this.retryAt = retryAt;
      }),
      room.on("media", (state, problem) => {
        this.media = state;
        if (problem || state === "connected") {
          this.mediaProblem = problem;
          this.webSocketVoice = room.webSocketVoice;
        }
      }),
      room.on("playbackBlocked", (blocked) => (this.playbackBlocked = blocked)),
      room.on("quality", (quality) => (this.quality = quality)),
    ];
  }

  /** Why no audio can flow right now. */
  get interruption(): "connecting" | "reconnecting" | undefined {
    if (this.switching) return "connecting";
    if (this.connection === "reconnecting" || this.media === "disconnected") return "reconnecting";
    return this.media === "connecting" || this.media === "failed" ? "connecting" : undefined;
  }

  get qualityScore(): QualityScore | undefined {
    return this.quality?.score;
  }

  resumePlayback(): Promise<void> {
    return this.#page.attempt(this.#room.resumePlayback());
  }
}
