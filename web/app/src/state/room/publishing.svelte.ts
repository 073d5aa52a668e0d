import type { Publishing } from "@hubbub/client";
import type { VoiceRoom } from "../app/voice-client";

/** Makes `Room.publishing` reactive. What is captured and sent is read from here, and never stored beside it. */
export class LivePublishing {
  now: Publishing;
  readonly close: () => void;

  constructor(room: VoiceRoom) {
    this.now = $state.raw(room.publishing);
    this.close = room.on("publishing", () => (this.now = room.publishing));
  }
}
