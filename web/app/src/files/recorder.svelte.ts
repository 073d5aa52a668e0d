import { toBytes } from "../audio/waveform";
import type { Microphone } from "../state/app/microphone.svelte";
import type { TabsHold } from "../state/room/tabs.svelte";
import type { Recorded } from "./uploads/tray.svelte";

const levelIntervalMs = 50;
const maxDurationMs = 30 * 60_000;
/** Bits per second; ample for Opus speech. */
const bitrate = 32_000;

export interface RecorderDeps {
  readonly microphone: Microphone;
  /** Mutes the user in voice, in every tab, until `release`. Recording starts only if that is `confirmed`. */
  readonly holdBack: () => TabsHold;
  /** Whether a room or call also uses the microphone. */
  readonly isShared: () => boolean;
}

/** Records a voice message from the page's microphone. Only `finish` and `cancel` unmute the user after a recording. */
export class Recorder {
  state = $state<"idle" | "opening" | "recording">("idle");
  /** Milliseconds. */
  elapsed = $state(0);
  /** Input levels from 0 to 1, one per 50 ms. */
  levels = $state.raw<readonly number[]>([]);
  /** Called with the recording, even if the microphone was lost. */
  onfinished: (recorded: Recorded) => void = () => {};

  readonly #deps: RecorderDeps;
  #recorder: MediaRecorder | undefined;
  #wanted = false;
  /** Whether the user may take the recording for running, and so go on speaking. */
  #mayDictate = false;
  #release: () => void = () => {};

  constructor(parts: RecorderDeps) {
    this.#deps = parts;
  }

  static get supported(): boolean {
    return typeof MediaRecorder !== "undefined";
  }

  /** Resolves to false if there is no microphone, another tab may be unmuted, or it was cancelled meanwhile. */
  async begin(): Promise<boolean> {
    if (this.state !== "idle") return false;
    const { microphone, holdBack, isShared } = this.#deps;
    const wasOpen = microphone.track !== null;
    const hold = holdBack();
    this.#release = () => {
      this.#release = () => {};
      if (this.#mayDictate) hold.interrupt();
      else hold.release();
      if (!wasOpen && !isShared()) microphone.close();
      this.state = "idle";
    };
    this.state = "opening";
    this.elapsed = 0;
    this.levels = [];
    this.#wanted = true;
    this.#mayDictate = true;
    const [track, unheard] = await Promise.all([microphone.ready(), hold.confirmed]);
    const hasFailed = !track || !unheard;
    if (hasFailed) this.#mayDictate = false; // the user gets an error
    if (hasFailed || !this.#wanted) {
      this.#release();
      return false;
    }
    microphone.resumeMeter();
    this.#record(track);
    return true;
  }

  /** Stops at the user's request, and passes the recording to `onfinished`. */
  finish(): void {
    this.#mayDictate = false;
    this.interrupt();
  }

  /** Discards the recording at the user's request. */
  cancel(): void {
    this.#wanted = false;
    this.finish();
  }

  /** Stops for any other reason, and passes the recording to `onfinished`. */
  interrupt(): void {
    if (this.state === "opening") this.#wanted = false;
    if (this.#recorder?.state === "recording") this.#recorder.stop();
  }

  #record(track: MediaStreamTrack): void {
    const recorder = new MediaRecorder(new MediaStream([track]), { mimeType: format(), audioBitsPerSecond: bitrate });
    const chunks: Blob[] = [];
    const began = performance.now();
    const follow = () => {
      this.elapsed = performance.now() - began;
      const { level } = this.#deps.microphone;
      // Fill in the levels missed while timers were throttled.
      const missing = Math.floor(this.elapsed / levelIntervalMs) - this.levels.length;
      if (missing > 0) this.levels = [...this.levels, ...Array<number>(missing).fill(level)];
      if (this.elapsed > maxDurationMs) this.interrupt();
    };
    const timer = setInterval(follow, levelIntervalMs);
    recorder.ondataavailable = (event) => chunks.push(event.data);
    recorder.onstop = () => {
      clearInterval(timer);
      this.#recorder = undefined;
      const duration = performance.now() - began;
      this.#release();
      if (!this.#wanted) return;
      const blob = new Blob(chunks, { type: recorder.mimeType.split(";")[0]! });
      if (blob.size > 0)
        this.onfinished({ blob, url: URL.createObjectURL(blob), duration, waveform: toBytes(this.levels) });
    };
    this.#recorder = recorder;
    this.state = "recording";
    recorder.start();
  }
}

/** Safari's WebM output does not always play, but its MP4 plays everywhere. */
function format(): string {
  const wanted = navigator.vendor.startsWith("Apple")
    ? ["audio/mp4", "audio/webm;codecs=opus"]
    : ["audio/webm;codecs=opus", "audio/mp4"];
  return wanted.find((type) => MediaRecorder.isTypeSupported(type)) ?? "";
}
