import { execFile } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Page } from "@playwright/test";

const run = promisify(execFile);

export const PYTHON = join(process.env.SPEECH_TOOLS ?? "", "python");
/** The base URL of the model server. */
export const MODELS = process.env.MODELS ?? "";
export const WHISPER = "openai/whisper-base";

/** Not the agent's voice. */
const VOICE = "en_US-john-medium";
const VOICES = join(PYTHON, "../../voices");

/** A user's mouth and ear, at `window.voice`. Times are those of `performance.now`. */
interface Voice {
  /** Plays a WAV file into the microphone, and resolves to the time at which its speech ended. */
  say(base64: string): Promise<number>;
  /** Forgets what the page has played so far. */
  listen(): void;
  /** The first and the last sound since `listen`. */
  sound: { from: number; until: number } | undefined;
  /** What the page has played from just before that first sound, as 16-bit samples at 16 kHz. */
  samples: number[];
}

declare global {
  interface Window {
    voice: Voice;
  }
}

/**
 * Downloads a Piper voice, and returns its path without `.onnx`. Without Piper's random variation, it says a sentence
 * the same way each time.
 */
export async function steadyVoice(name: string): Promise<string> {
  await mkdir(VOICES, { recursive: true });
  await run(PYTHON, ["-m", "piper.download_voices", name, "--data-dir", VOICES]);
  const path = join(VOICES, name);
  // The keys are those of `PiperConfig.from_dict` in piper/config.py.
  const config = JSON.parse(await readFile(`${path}.onnx.json`, "utf8")) as { inference: object };
  config.inference = { ...config.inference, noise_scale: 0, noise_w: 0 };
  await writeFile(`${path}.onnx.json`, JSON.stringify(config));
  return path;
}

/** Returns a sentence as a WAV file in base64. */
export async function synthesize(text: string, file: string): Promise<string> {
  await run(PYTHON, ["-m", "piper", "-m", `${await steadyVoice(VOICE)}.onnx`, "-f", file, "--", text]);
  return readFile(file, "base64");
}

/** Returns the words that a page has played since `listen`. */
export async function transcribeHeard(page: Page): Promise<string> {
  const samples = Int16Array.from(await page.evaluate(() => window.voice.samples));
  const form = new FormData();
  form.set("model", WHISPER);
  form.set("file", new Blob([waveHeader(samples.byteLength), samples]), "heard.wav");
  const response = await fetch(`${MODELS}/audio/transcriptions`, { method: "POST", body: form });
  return ((await response.json()) as { text: string }).text;
}

function waveHeader(bytes: number): Buffer<ArrayBuffer> {
  const header = Buffer.from("RIFF....WAVEfmt ....................data....");
  header.writeUInt32LE(36 + bytes, 4);
  header.writeUInt32LE(16, 16); // the length of the format
  header.writeUInt16LE(1, 20); // PCM
  header.writeUInt16LE(1, 22); // channels
  header.writeUInt32LE(16_000, 24); // samples per second
  header.writeUInt32LE(32_000, 28); // bytes per second
  header.writeUInt16LE(2, 32); // bytes per sample
  header.writeUInt16LE(16, 34); // bits per sample
  header.writeUInt32LE(bytes, 40);
  return header;
}

/**
 * Init script: sets `window.voice`, and makes it the microphone. It must not reference outer scope, and its worklet
 * needs `bypassCSP`.
 */
export function installVoice(): void {
  const AUDIBLE = 0.02;
  // Samples kept before the first audible one. A word can begin below that level.
  const PRE_ROLL = 4_000;
  // A ScriptProcessorNode would lose and repeat samples while the main thread is busy, as it is when a call begins.
  const RECORDER = `registerProcessor("recorder", class extends AudioWorkletProcessor {
    process([[samples = new Float32Array(128)]]) {
      this.port.postMessage(samples);
      return true;
    }
  })`;
  const audio = new AudioContext({ sampleRate: 16_000 });
  const microphone = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
  const ear = new GainNode(audio, { channelCount: 1, channelCountMode: "explicit" });

  function record({ data: heard }: MessageEvent<Float32Array>): void {
    const { voice } = window;
    const now = performance.now();
    const isAudible = heard.some((sample) => Math.abs(sample) > AUDIBLE);
    if (isAudible) voice.sound = { from: voice.sound?.from ?? now, until: now };
    if (!voice.sound) voice.samples = voice.samples.slice(-PRE_ROLL);
    voice.samples.push(...Array.from(heard, (sample) => Math.round(30_000 * sample)));
  }

  const recording = audio.audioWorklet
    .addModule(URL.createObjectURL(new Blob([RECORDER], { type: "text/javascript" })))
    .then(() => {
      const recorder = new AudioWorkletNode(audio, "recorder");
      recorder.port.onmessage = record;
      ear.connect(recorder).connect(microphone); // its silent output keeps both running
    });
  navigator.mediaDevices.getUserMedia = async () => {
    await audio.resume();
    await recording;
    return microphone.stream.clone();
  };

  // The ear gets each track as soon as an element does, before any audio can arrive.
  const sources = new WeakMap<MediaStreamTrack, AudioNode>();
  const srcObject = Object.getOwnPropertyDescriptor(HTMLMediaElement.prototype, "srcObject")!;
  Object.defineProperty(HTMLAudioElement.prototype, "srcObject", {
    ...srcObject,
    set(this: HTMLAudioElement, stream: MediaStream | null) {
      srcObject.set!.call(this, stream);
      for (const track of stream?.getAudioTracks() ?? []) {
        if (sources.has(track)) continue;
        const source = audio.createMediaStreamSource(new MediaStream([track]));
        source.connect(ear);
        sources.set(track, source);
      }
    },
  });

  window.voice = {
    sound: undefined,
    samples: [],
    listen() {
      this.sound = undefined;
      this.samples = [];
    },
    async say(base64) {
      const buffer = await audio.decodeAudioData(Uint8Array.from(atob(base64), (one) => one.charCodeAt(0)).buffer);
      const source = new AudioBufferSourceNode(audio, { buffer });
      source.connect(microphone);
      source.start();
      const spoken = buffer.getChannelData(0).findLastIndex((sample) => Math.abs(sample) > AUDIBLE);
      const end = performance.now() + (1_000 * spoken) / audio.sampleRate;
      await new Promise((ended) => (source.onended = ended));
      return end;
    },
  };
}
