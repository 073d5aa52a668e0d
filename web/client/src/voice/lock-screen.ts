import { isAndroid, isPhoneOrTablet } from "../media/platform.js";
import type { SeatRoom } from "./types.js";

export interface LockScreenControls {
  readonly title: string;
  readonly setMuted: (muted: boolean) => void;
  readonly hangUp: () => void;
}

/** The video conferencing actions are missing from the DOM's types. */
interface ConferenceSession extends Omit<MediaSession, "setActionHandler"> {
  setActionHandler(action: string, handler: (() => void) | null): void;
}

/**
 * Shows a room on a phone's lock screen, unless the page uses Media Session itself. Returns a function that ends it.
 *
 * Chrome for Android has no buttons for `togglemicrophone` and `hangup`, so Pause mutes and Stop hangs up. Play undoes
 * only a Pause, because headsets and cars also send it by themselves.
 */
export function showOnLockScreen(room: SeatRoom, { title, setMuted, hangUp }: LockScreenControls): () => void {
  const session = isPhoneOrTablet() ? (navigator.mediaSession as ConferenceSession | undefined) : undefined;
  if (!session || session.metadata !== null) return () => {};
  const metadata = new MediaMetadata({ title });
  const player = isAndroid() ? silentPlayer() : undefined;
  let isPaused = false;
  const actions: Record<string, () => void> = {
    togglemicrophone: () => room.publishing.deafened || setMuted(!room.muted),
    hangup: hangUp,
    stop: hangUp,
    pause: () => {
      isPaused ||= !room.muted;
      if (!room.muted) setMuted(true);
    },
    play: () => {
      if (isPaused) setMuted(false);
      isPaused = false;
    },
  };
  const show = () => {
    session.playbackState = room.muted ? "paused" : "playing";
    isPaused &&= room.muted;
    // Only while hidden, where the notification is needed.
    if (document.visibilityState === "hidden") return void player?.play().catch(() => undefined);
    player?.pause();
  };
  const visibilityChanged = () => {
    if (document.visibilityState !== "hidden") isPaused = false; // the user now relies on the page's own button
    show();
  };
  session.metadata = metadata;
  for (const [action, handler] of Object.entries(actions)) setHandler(session, action, handler);
  document.addEventListener("visibilitychange", visibilityChanged);
  const stopShowing = room.on("muted", show);
  show();
  return () => {
    stopShowing();
    document.removeEventListener("visibilitychange", visibilityChanged);
    if (player) closePlayer(player);
    if (session.metadata !== metadata) return; // the page has taken it over
    for (const action of Object.keys(actions)) setHandler(session, action, null);
    session.metadata = null;
    session.playbackState = "none";
  };
}

function setHandler(session: ConferenceSession, action: string, handler: (() => void) | null): void {
  try {
    session.setActionHandler(action, handler);
  } catch {
    // A browser throws for an action that it does not know.
  }
}

/**
 * Chromium shows no controls for elements that play streams (`MediaSessionImpl::IsControllable`), nor for a file of up to
 * 5 s. This is a WAV file with 6 s of silence, in 8-bit mono PCM at 8 kHz.
 */
function silentPlayer(): HTMLAudioElement {
  const [rate, length] = [8_000, 48_000];
  const numbers = (...values: number[]) => Uint32Array.from(values);
  const format = [numbers(16), Uint16Array.of(1, 1), numbers(rate, rate), Uint16Array.of(1, 8)];
  const samples = new Uint8Array(length).fill(128);
  const file = new Blob(["RIFF", numbers(36 + length), "WAVEfmt ", ...format, "data", numbers(length), samples]);
  return Object.assign(document.createElement("audio"), { loop: true, src: URL.createObjectURL(file) });
}

function closePlayer(player: HTMLAudioElement): void {
  const { src } = player;
  player.removeAttribute("src");
  player.load();
  URL.revokeObjectURL(src);
}
