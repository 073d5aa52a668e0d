import { note } from "./chimes";

const notes = [523.25, 659.25, 783.99];
/** Seconds between notes, and for the last one to fade. */
const step = 0.22;
const fade = 0.6;

/**
 * Plays three notes on an output device, the default for an empty id. Rejects if the device is unusable. Output goes
 * through an `<audio>` element, because Web Audio in Firefox and Safari cannot select a device.
 */
export async function testSpeaker(speaker: string): Promise<void> {
  const context = new AudioContext();
  const output = new MediaStreamAudioDestinationNode(context);
  const element = new Audio();
  try {
    element.srcObject = output.stream;
    if (speaker && "setSinkId" in element) await element.setSinkId(speaker);
    await Promise.all([context.resume(), element.play()]);
    notes.forEach((frequency, i) =>
      note(context, frequency, context.currentTime + 0.1 + i * step, { to: output, loudness: 0.25 }),
    );
    await new Promise((resolve) => setTimeout(resolve, (notes.length * step + fade) * 1000));
  } finally {
    element.pause();
    element.srcObject = null;
    await context.close().catch(() => {});
  }
}
