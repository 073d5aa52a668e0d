import { readFile } from "node:fs/promises";
import type { Page } from "@playwright/test";

/**
 * Two spoken sentences, for cases where tones are no substitute: Opus loss recovery works almost only on speech, and
 * noise suppression initially treats tones as noise.
 */
export function speech(): Promise<string> {
  return readFile(new URL("speech.opus", import.meta.url), "base64");
}

/**
 * Feeds the microphone with a human voice, which repeats one sentence. The pauses are long enough for the server to end
 * an utterance. Call it before navigating, since the lobby opens the microphone as it loads.
 */
export async function dictate(page: Page): Promise<void> {
  const sentence = await readFile(
    new URL("../../../test/helpers/speechcorpus/sentence.wav", import.meta.url),
    "base64",
  );
  await page.addInitScript((base64) => {
    const PAUSE = 0.5; // in addition to those in the file
    async function play(): Promise<MediaStream> {
      const audio = new AudioContext({ sampleRate: 48_000 });
      const file = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
      const spoken = await audio.decodeAudioData(file.buffer);
      const buffer = audio.createBuffer(1, spoken.length + PAUSE * audio.sampleRate, audio.sampleRate);
      buffer.copyToChannel(spoken.getChannelData(0), 0);
      const source = new AudioBufferSourceNode(audio, { buffer, loop: true });
      const destination = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
      source.connect(destination);
      void audio.resume();
      source.start();
      return destination.stream;
    }
    let stream: Promise<MediaStream> | undefined;
    navigator.mediaDevices.getUserMedia = async () => (await (stream ??= play())).clone();
  }, sentence);
}

/** Runs in the page: feeds the microphone from a speech file, with pauses in which Opus sends almost nothing (DTX). */
export async function speak(base64: string): Promise<void> {
  const [SPEAKS, PAUSES] = [2.4, 0.6];
  const audio = new AudioContext({ sampleRate: 48_000 });
  const { buffer } = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const speech = await audio.decodeAudioData(buffer);
  const destination = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
  await audio.resume();
  let [next, offset] = [audio.currentTime, 0];
  setInterval(() => {
    while (next < audio.currentTime + 1) {
      const source = new AudioBufferSourceNode(audio, { buffer: speech, loop: true });
      source.connect(destination);
      source.start(next, offset, SPEAKS);
      offset = (offset + SPEAKS) % speech.duration;
      next += SPEAKS + PAUSES;
    }
  }, 100);
  navigator.mediaDevices.getUserMedia = async () => new MediaStream([destination.stream.getAudioTracks()[0]!.clone()]);
}
