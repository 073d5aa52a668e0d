import type { Page } from "@playwright/test";

/** Returns a tone's output level in dB, measured over one full modulation period. */
export function loudness(page: Page, tone: number): Promise<number> {
  return page.evaluate(async (tone) => {
    const context = new AudioContext({ sampleRate: 48_000 });
    const heard = [...document.querySelectorAll("audio")].filter(
      ({ muted, paused, srcObject }) => !muted && !paused && srcObject instanceof MediaStream,
    );
    const nodes = heard.map((element) => {
      const analyser = new AnalyserNode(context, { fftSize: 32_768, smoothingTimeConstant: 0 });
      new MediaStreamAudioSourceNode(context, { mediaStream: element.srcObject as MediaStream }).connect(analyser);
      return { analyser, volume: element.volume };
    });
    await context.resume();
    const end = context.currentTime + (1.5 * 32_768) / context.sampleRate;
    while (context.currentTime < end) await new Promise((resolve) => setTimeout(resolve, 20));
    const levels = nodes.map(({ analyser, volume }) => {
      const levels = new Float32Array(analyser.frequencyBinCount);
      analyser.getFloatFrequencyData(levels);
      return levels[Math.round((tone * analyser.fftSize) / context.sampleRate)]! + 20 * Math.log10(volume);
    });
    await context.close();
    return Math.max(...levels);
  }, tone);
}
