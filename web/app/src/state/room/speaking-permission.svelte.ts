import type { Role } from "@hubbub/client";
import type { Page } from "../app/page.svelte";
import type { VoiceRoom } from "../app/voice-client";
import type { Voice } from "./voice.svelte";

/** Announces changes of the local participant's role and server mute. The seat applies them to the devices. */
export class SpeakingPermission {
  /** The user was promoted from listener and has not responded to the prompt. */
  maySpeakNow = $state(false);
  /** The role last announced to the user. */
  #role: Role;
  #serverMuted = false;
  readonly #page: Page;
  readonly #room: VoiceRoom;
  readonly #voice: Voice;

  constructor(page: Page, room: VoiceRoom, voice: Voice) {
    this.#page = page;
    this.#room = room;
    this.#voice = voice;
    this.#role = room.self.role;
  }

  /** Call it after each roster change. */
  sync(): void {
    this.#syncRole();
    this.#syncServerMute();
  }

  /** The role changes by a host, the room's policy or a token, also while disconnected. */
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
    } else if (before === "listener") {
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
    const { serverMuted = false } = this.#room.self;
    if (serverMuted === this.#serverMuted) return;
    this.#serverMuted = serverMuted;
    if (serverMuted) {
      this.#voice.silence();
      // The mute is reported before the participant says that it cannot be undone.
      this.#page.toasts.withdraw(this.#page.language.t.room.mutedByHost, this.#page.language.t.safety.youMayUnmute);
    } else this.#page.toasts.show(this.#page.language.t.safety.youMayUnmute);
  }
}
