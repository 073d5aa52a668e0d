import type { Role } from "@hubbub/client";
import type { Page } from "../app/page.svelte";
import type { VoiceRoom } from "../app/voice-client";
import type { Video } from "./video.svelte";
import type { Voice } from "./voice.svelte";

/** Applies the local participant's role and server mute to the microphone and camera, and announces their changes. */
export class SpeakingPermission {
  /** The user was promoted from listener and has not responded to the prompt. */
  maySpeakNow = $state(false);
  /** The role last announced to the user. */
  #role: Role;
  #serverMuted = false;
  readonly #page: Page;
  readonly #room: VoiceRoom;
  readonly #voice: Voice;
  readonly #video: Video;

  constructor(page: Page, room: VoiceRoom, voice: Voice, video: Video) {
    this.#page = page;
    this.#room = room;
    this.#voice = voice;
    this.#video = video;
    this.#role = room.self.role;
  }

  /** Call it after each roster change. */
  sync(): void {
    this.#syncRole();
    this.#syncServerMute();
  }

  /**
   * Applies a role change, whether by a host, room policy or token, or while disconnected. A listener is muted with
   * video off, and stays so after promotion until they opt in.
   */
  #syncRole(): void {
    const { role } = this.#room.self;
    const before = this.#role;
    if (role === before) return;
    const {
      language: { t },
      toasts,
    } = this.#page;
    this.#role = role;
    this.maySpeakNow = before === "listener";
    if (role === "listener") {
      this.#voice.silence();
      void this.#video.stopPublishing();
    } else if (before === "listener") {
      this.#voice.saveJoinState();
      toasts.withdraw(
        t.room.madeRole.listener,
        t.controls.listenerHint,
        t.voice.cameraWhileListening,
        t.voice.screenWhileListening,
      );
    }
    if (role !== "speaker" || before !== "listener") toasts.show(t.room.madeRole[role]);
  }

  /** A server mute cancels every pending unmute, so its end opens no microphone. */
  #syncServerMute(): void {
    const { serverMuted = false, timedOut } = this.#room.self;
    if (timedOut) void this.#video.stopPublishing();
    if (serverMuted === this.#serverMuted) return;
    this.#serverMuted = serverMuted;
    if (serverMuted) {
      this.#voice.silence();
      // The mute is reported before the participant says that it cannot be undone.
      this.#page.toasts.withdraw(this.#page.language.t.room.mutedByHost, this.#page.language.t.safety.youMayUnmute);
    } else this.#page.toasts.show(this.#page.language.t.safety.youMayUnmute);
  }
}
