import { playCue, type Cue } from "../../audio/cues";
import type { PartContext } from "./part-context";
import type { Voice } from "./voice.svelte";

/** A shorter outage, such as a move to another node, makes no sound. */
const outageMs = 1500;
/** Refusals that follow each other within this time belong to one press. */
const pressMs = 1000;

/** Plays sounds for the user's own state, without needing a view. Returns the functions that stop it. */
export function playStateSounds({ page, client, room }: PartContext, voice: Voice): (() => void)[] {
  let stopped = false;
  const play = (cue: Cue) => {
    const { talkSounds, stateSounds } = page.preferences;
    if (!stopped && (cue === "push" || cue === "release" ? talkSounds : stateSounds)) playCue(cue);
  };

  const stateOf = (): Cue => (room.deafened ? "deafen" : room.muted ? "mute" : voice.pushing ? "push" : "unmute");
  let state = stateOf();
  const onState = () => {
    const before = state;
    state = stateOf();
    if (state === before) return;
    if (before === "deafen") play("undeafen");
    // A lost microphone has its own sound, and a voice message would record this one.
    else if (state !== "mute") play(state);
    else if (room.microphone && !voice.heldBack) play(before === "push" ? "release" : "mute");
  };

  let refusedAt = -Infinity;
  const onRefused = () => {
    if (Date.now() - refusedAt > pressMs) play("refused");
    refusedAt = Date.now();
  };
  voice.onrefused = onRefused;
  voice.ontalkkeymuted = (muted) => play(muted ? "mute" : "unmute");

  const down = { signaling: false, media: false };
  let timer: ReturnType<typeof setTimeout> | undefined;
  let reported = false;
  const onConnection = (which: keyof typeof down, isDown: boolean) => {
    down[which] = isDown;
    if (down.signaling || down.media) {
      timer ??= setTimeout(() => ((reported = true), play("disconnected")), outageMs);
      return;
    }
    clearTimeout(timer);
    if (reported) play("reconnected");
    [timer, reported] = [undefined, false];
  };

  return [
    () => {
      if (voice.pushing && voice.remote) play("refused"); // the held key does not open the next room's microphone
      stopped = true;
      clearTimeout(timer);
    },
    // Deafening also mutes, and has one sound.
    room.on("publishing", () => queueMicrotask(onState)),
    client.ownState.on("refused", onRefused),
    client.on("state", (now) => onConnection("signaling", now !== "connected")),
    room.on(
      "media",
      (now) => now !== "connecting" && onConnection("media", now === "disconnected" || now === "failed"),
    ),
  ];
}
