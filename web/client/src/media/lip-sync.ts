/**
 * Audio/video synchronization by owner. Browsers synchronize the slots that share an msid, whoever is in them, and
 * libwebrtc keeps the audio's added delay once the video stops (`RtpStreamsSynchronizer::UpdateDelay` returns early).
 * So each slot gets its own stream, and the playout delays of a pair are matched through `jitterBufferTarget`.
 */
import type { Slot } from "../core/protocol.js";
import { findEntry, numberOf, type StatsEntry } from "./stats.js";

/** Durations are in milliseconds. */
const INTERVAL = 1_000;
/** Smaller offsets are left alone. Viewers notice audio that leads by 45 ms (ITU-R BT.1359). */
const TOLERANCE = 30;
/** Smaller changes of a target are not worth stretching the audio. */
const MIN_STEP = 10;
/** Conversation matters more than lip sync (ITU-T G.114). */
const MAX_VOICE_DELAY = 200;
const MAX_DELAY = 500;
/** From decoded to due for display (libwebrtc's `kDefaultRenderDelay`). */
const RENDER_DELAY = 10;
/**
 * How much later than its audio a frame typically arrives, due to encoding and pacing. Receivers cannot measure it: the
 * statistics omit the RTP timestamps of sender reports.
 */
const VIDEO_TRANSIT = 20;
/** Slower video shows no motion to match. Frames per interval. */
const MIN_FRAMES = 4;
/** Fewer samples per interval are a pause (DTX), whose delay is not that of speech. */
const MIN_SAMPLES = 9_600;
/** The weight of a new measurement. */
const SMOOTHING = 0.5;

/** Rewrites an answer so that no two m-lines share a MediaStream. */
export function separateStreams(answer: string): string {
  return answer
    .split(/(?=^m=)/m)
    .map((section) => {
      const mid = /^a=mid:(\S+)/m.exec(section)?.[1];
      return mid === undefined ? section : section.replace(/^(a=(?:ssrc:\d+ )?msid:)\S+/gm, `$1slot-${mid}`);
    })
    .join("");
}

/** Keeps each camera in sync with its owner's microphone, and each screen with its own audio. Idle without such pairs. */
export class LipSync {
  /** By both tracks and their occupant. */
  readonly #pairs = new Map<string, Pair>();
  #timer: ReturnType<typeof setInterval> | undefined;

  /** Pairs the slots. The delays of a pair that has ended are released immediately. */
  update(slots: readonly Slot[], receiverOf: (mid: string) => RTCRtpReceiver | undefined): void {
    const ended = new Map(this.#pairs);
    for (const { kind, mid, participant, source, paused } of slots) {
      if (kind !== "video" || participant === null || paused) continue;
      const audioSource = source === "screen" ? "screen_audio" : "microphone";
      const audioMid = slots.find((slot) => slot.participant === participant && slot.source === audioSource)?.mid;
      if (audioMid === undefined) continue;
      const [audio, video] = [receiverOf(audioMid), receiverOf(mid)];
      if (!audio || !video) continue;
      const key = `${audio.track.id} ${video.track.id} ${source} ${participant}`;
      if (!ended.delete(key))
        this.#pairs.set(key, new Pair(audio, video, source === "screen" ? MAX_DELAY : MAX_VOICE_DELAY));
    }
    for (const [key, pair] of ended) {
      pair.close();
      this.#pairs.delete(key);
    }
    if (this.#pairs.size > 0) {
      this.#timer ??= setInterval(() => this.#pairs.forEach((pair) => void pair.align()), INTERVAL);
    } else {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
  }

  close(): void {
    this.update([], () => undefined);
  }
}

/** Delays the earlier of two receivers to match the later one, which is never delayed, so the two cannot escalate. */
class Pair {
  readonly #audio: RTCRtpReceiver;
  readonly #video: RTCRtpReceiver;
  readonly #maxAudioDelay: number;
  readonly #audioBuffer = new MeanDelay(MIN_SAMPLES);
  /** The output device's latency, which is large with Bluetooth. Only Chromium reports it. */
  readonly #audioOutput = new MeanDelay(MIN_SAMPLES);
  readonly #videoBuffer = new MeanDelay(MIN_FRAMES);
  #held: { receiver: RTCRtpReceiver; target: number } | undefined;
  #reading = false;
  #closed = false;

  constructor(audio: RTCRtpReceiver, video: RTCRtpReceiver, maxAudioDelay: number) {
    this.#audio = audio;
    this.#video = video;
    this.#maxAudioDelay = maxAudioDelay;
  }

  async align(): Promise<void> {
    if (this.#reading) return;
    this.#reading = true;
    try {
      const [audio, video] = await Promise.all([this.#audio.getStats(), this.#video.getStats()]);
      if (this.#closed) return;
      this.#audioBuffer.add(findEntry(audio, "inbound-rtp"), "jitterBufferDelay", "jitterBufferEmittedCount");
      this.#audioOutput.add(findEntry(audio, "media-playout"), "totalPlayoutDelay", "totalSamplesCount");
      const frames = findEntry(video, "inbound-rtp");
      const moving = numberOf(frames, "totalProcessingDelay")
        ? this.#videoBuffer.add(frames, "totalProcessingDelay", "framesDecoded")
        : this.#videoBuffer.add(frames, "jitterBufferDelay", "jitterBufferEmittedCount");
      if (moving) this.#match();
      else this.#release();
    } catch {
      // The connection closed.
    } finally {
      this.#reading = false;
    }
  }

  close(): void {
    this.#closed = true;
    this.#release();
  }

  #match(): void {
    const [audioBuffer, videoBuffer] = [this.#audioBuffer.value, this.#videoBuffer.value];
    if (audioBuffer === undefined || videoBuffer === undefined) return;
    const output = this.#audioOutput.value ?? 0;
    const audio = audioBuffer + output;
    const video = VIDEO_TRANSIT + videoBuffer + RENDER_DELAY;
    let early = this.#held?.receiver;
    if (Math.abs(video - audio) > TOLERANCE) early = video > audio ? this.#audio : this.#video;
    if (early === this.#audio) this.#hold(early, Math.min(video - output, this.#maxAudioDelay));
    else if (early) this.#hold(early, Math.min(audio - VIDEO_TRANSIT, MAX_DELAY));
  }

  #hold(receiver: RTCRtpReceiver, delay: number): void {
    const target = Math.max(0, Math.round(delay));
    if (this.#held?.receiver !== receiver) this.#release();
    else if (Math.abs(target - this.#held.target) < MIN_STEP) return;
    this.#held = { receiver, target };
    setTarget(receiver, target);
  }

  #release(): void {
    if (this.#held) setTarget(this.#held.receiver, null);
    this.#held = undefined;
  }
}

/** A smoothed mean in milliseconds, from a cumulative delay in seconds and a cumulative count. */
class MeanDelay {
  value: number | undefined;
  readonly #minCount: number;
  #last: { total: number; count: number } | undefined;

  constructor(minCount: number) {
    this.#minCount = minCount;
  }

  /** Returns whether the count has grown enough since the last call to update `value`. */
  add(entry: StatsEntry | undefined, totalName: string, countName: string): boolean {
    const [total, count] = [numberOf(entry, totalName), numberOf(entry, countName)];
    if (total === undefined || count === undefined) return false;
    const last = this.#last;
    this.#last = { total, count };
    if (!last || count - last.count < this.#minCount) return false;
    const mean = (1000 * (total - last.total)) / (count - last.count);
    this.value = this.value === undefined ? mean : this.value + SMOOTHING * (mean - this.value);
    return true;
  }
}

/** Sets a receiver's minimum delay. Chromium before 124 has only `playoutDelayHint`, in seconds. */
function setTarget(receiver: object, target: number | null): void {
  if ("jitterBufferTarget" in receiver) receiver.jitterBufferTarget = target;
  else if ("playoutDelayHint" in receiver) receiver.playoutDelayHint = target === null ? null : target / 1000;
}
