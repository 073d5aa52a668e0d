import { execFile } from "node:child_process";
import { mkdir, readFile } from "node:fs/promises";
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
  /** What the page has played since `listen`, as 16-bit samples at 16 kHz. */
  samples: number[];
}

declare global {
  interface Window {
    voice: Voice;
  }
}

/** Returns a sentence as a WAV file in base64. */
export async function synthesize(text: string, file: string): Promise<string> {
  await mkdir(VOICES, { recursive: true });
  await run(PYTHON, ["-m", "piper.download_voices", VOICE, "--data-dir", VOICES]);
  // Without its random variation, Piper says the same each time.
  const steady = ["--noise-scale", "0", "--noise-w-scale", "0"];
  await run(PYTHON, ["-m", "piper", "-m", VOICE, "--data-dir", VOICES, ...steady, "-f", file, "--", text]);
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

/** Init script: sets `window.voice`, and makes it the microphone. It must not reference outer scope. */
export function installVoice(): void {
  const AUDIBLE = 0.02;
  const audio = new AudioContext({ sampleRate: 16_000 });
  const microphone = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
  const ear = audio.createScriptProcessor(512, 1, 1);
  const connected = new WeakMap<MediaStreamTrack, AudioNode>();
  ear.connect(microphone); // its silent output keeps both running
  navigator.mediaDevices.getUserMedia = async () => {
    await audio.resume();
    return microphone.stream.clone();
  };
  ear.onaudioprocess = ({ inputBuffer }) => {
    for (const { srcObject } of document.querySelectorAll("audio")) {
      for (const track of srcObject instanceof MediaStream ? srcObject.getAudioTracks() : []) {
        if (connected.has(track)) continue;
        connected.set(track, audio.createMediaStreamSource(new MediaStream([track])));
        connected.get(track)!.connect(ear);
      }
    }
    const [heard, now] = [inputBuffer.getChannelData(0), performance.now()];
    const { voice } = window;
    if (heard.some((sample) => Math.abs(sample) > AUDIBLE))
      voice.sound = { from: voice.sound?.from ?? now, until: now };
    if (voice.sound) voice.samples.push(...Array.from(heard, (sample) => Math.round(30_000 * sample)));
  };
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
