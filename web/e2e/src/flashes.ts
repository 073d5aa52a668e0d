import type { Page } from "@playwright/test";

/** Output times of beeps and flashes, in milliseconds on a clock shared by all pages. */
export interface Flashes {
  beeps: number[];
  flashes: number[];
}

/** Runs in the page: makes the microphone and camera emit a simultaneous beep and flash every 0.7 to 1.1 s. */
export function makeFlashes(): void {
  const BEEP = 0.08;
  /** A low background level between beeps simulates room noise. */
  const [LOUD, LOW] = [0.5, 0.01];
  const audio = new AudioContext({ sampleRate: 48_000, latencyHint: "interactive" });
  const tone = new OscillatorNode(audio, { frequency: 1_000 });
  const beep = new GainNode(audio, { gain: LOW });
  const destination = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
  tone.connect(beep).connect(destination);
  tone.start();
  void audio.resume();

  const canvas = document.createElement("canvas");
  Object.assign(canvas, { width: 640, height: 360 });
  const context = canvas.getContext("2d", { alpha: false })!;
  let lit = false;
  let frame = 0;
  const draw = () => {
    context.fillStyle = lit ? "#fff" : "#111";
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.fillStyle = "#777";
    context.fillRect((frame++ * 16) % canvas.width, 0, 40, 40);
  };
  draw();
  setInterval(draw, 1000 / 30);
  const camera = canvas.captureStream().getVideoTracks()[0]!;

  // The audio clock is the reference: the flash is drawn when the beep starts rendering.
  let next = audio.currentTime + 1;
  const schedule = () => {
    beep.gain.setValueAtTime(LOUD, next);
    beep.gain.setValueAtTime(LOW, next + BEEP);
  };
  schedule();
  setInterval(() => {
    const shines = audio.currentTime >= next && audio.currentTime < next + BEEP;
    if (shines !== lit) {
      lit = shines;
      draw();
    }
    if (audio.currentTime < next + BEEP) return;
    next += 0.7 + 0.4 * Math.random();
    schedule();
  }, 2);

  navigator.mediaDevices.getUserMedia = async (constraints = {}) =>
    new MediaStream([
      ...(constraints.audio ? [destination.stream.getAudioTracks()[0]!.clone()] : []),
      ...(constraints.video ? [camera.clone()] : []),
    ]);
}

/** Runs in the page: plays the microphone and camera back locally, as a baseline for `watchFlashes`. */
export async function playOneself(): Promise<void> {
  const stream = await navigator.mediaDevices.getUserMedia({ audio: true, video: true });
  for (const track of stream.getTracks()) {
    const element = document.createElement(track.kind as "audio" | "video");
    element.srcObject = new MediaStream([track]);
    element.muted = true;
    element.className = "own";
    element.style.width = "320px";
    document.body.append(element);
    await element.play();
  }
}

/** Records a page's beeps and flashes for the given duration. Run {@link makeFlashes} in the sender's page first. */
export function watchFlashes(page: Page, seconds: number): Promise<Flashes> {
  return page.evaluate(async (seconds) => {
    const own = document.querySelector(".own") ? ".own" : "";
    const [beeps, flashes]: [number[], number[]] = [[], []];
    // Each page has its own time origin. The wall clock is shared, but has only millisecond resolution.
    const before = Date.now();
    while (Date.now() === before);
    const clocks = Date.now() - performance.now();

    const track = (
      document.querySelector<HTMLAudioElement>(`audio${own}`)!.srcObject as MediaStream
    ).getAudioTracks()[0]!;
    const audio = new AudioContext({ sampleRate: 48_000, latencyHint: "interactive" });
    await audio.resume();
    const ear = `registerProcessor("ear", class extends AudioWorkletProcessor {
      quiet = 0;
      process([[samples]]) {
        for (const [i, sample] of (samples ?? []).entries()) {
          if (Math.abs(sample) < 0.1) this.quiet++;
          else {
            if (this.quiet > 0.2 * sampleRate) this.port.postMessage(currentTime + i / sampleRate);
            this.quiet = 0;
          }
        }
        return true;
      }
    });`;
    await audio.audioWorklet.addModule(URL.createObjectURL(new Blob([ear], { type: "text/javascript" })));
    const node = new AudioWorkletNode(audio, "ear");
    new MediaStreamAudioSourceNode(audio, { mediaStream: new MediaStream([track]) })
      .connect(node)
      .connect(audio.destination);
    // The browser's estimate of when a sample reaches the speaker.
    node.port.onmessage = ({ data }) => {
      const { contextTime = 0, performanceTime = 0 } = audio.getOutputTimestamp();
      beeps.push(clocks + performanceTime + 1000 * ((data as number) - contextTime));
    };

    const video = document.querySelector<HTMLVideoElement>(`video${own}`);
    const probe = document.createElement("canvas");
    Object.assign(probe, { width: 1, height: 1 });
    const context = probe.getContext("2d", { willReadFrequently: true })!;
    let lit = true;
    let watching = true;
    const look = (_: number, { expectedDisplayTime }: VideoFrameCallbackMetadata) => {
      if (!video || !watching) return;
      context.drawImage(video, 0, video.videoHeight / 2, video.videoWidth, video.videoHeight / 2, 0, 0, 1, 1);
      const shines = context.getImageData(0, 0, 1, 1).data[0]! > 128;
      if (shines && !lit) flashes.push(clocks + expectedDisplayTime);
      lit = shines;
      video.requestVideoFrameCallback(look);
    };
    video?.requestVideoFrameCallback(look);

    await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
    watching = false;
    await audio.close();
    return { beeps, flashes };
  }, seconds);
}

/** For each timestamp, returns the offset to its counterpart in `others`. */
export function distances(moments: readonly number[], others: readonly number[]): number[] {
  /** Maximum offset at which a beep and a flash still count as a pair. */
  const TOGETHER = 300;
  return moments.flatMap((moment) => {
    const near = others.map((other) => other - moment).sort((a, b) => Math.abs(a) - Math.abs(b))[0];
    return near !== undefined && Math.abs(near) < TOGETHER ? [near] : [];
  });
}

export function median(values: number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return (sorted[Math.floor((sorted.length - 1) / 2)]! + sorted[Math.ceil((sorted.length - 1) / 2)]!) / 2;
}
