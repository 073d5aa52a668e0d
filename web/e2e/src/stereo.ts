/** Runs in the page: microphones opened afterwards play a different tone on each channel. */
export function playInStereo(tones: readonly [left: number, right: number]): void {
  navigator.mediaDevices.getUserMedia = async () => {
    const audio = new AudioContext();
    const sides = new ChannelMergerNode(audio, { numberOfInputs: 2 });
    const microphone = new MediaStreamAudioDestinationNode(audio, { channelCount: 2 });
    tones.forEach((frequency, side) => {
      const tone = new OscillatorNode(audio, { frequency });
      tone.connect(new GainNode(audio, { gain: 0.2 })).connect(sides, 0, side);
      tone.start();
    });
    sides.connect(microphone);
    return microphone.stream;
  };
}

/** Runs in the page: detects the tones on each channel of the remote audio. */
export async function heardOnSides(tones: readonly number[]): Promise<[left: number[], right: number[]]> {
  const audio = new AudioContext();
  await audio.resume();
  const sides = [0, 1].map(() => new AnalyserNode(audio, { fftSize: 32_768, smoothingTimeConstant: 0 }));
  for (const element of document.querySelectorAll<HTMLAudioElement>("audio[data-hubbub-slot]")) {
    const splitter = new ChannelSplitterNode(audio, { numberOfOutputs: 2 });
    new MediaStreamAudioSourceNode(audio, { mediaStream: element.srcObject as MediaStream }).connect(splitter);
    sides.forEach((side, i) => splitter.connect(side, i));
  }
  await new Promise((resolve) => setTimeout(resolve, (1000 * 32_768) / audio.sampleRate + 100));
  const heard = sides.map((side) => {
    const spectrum = new Float32Array(side.frequencyBinCount);
    side.getFloatFrequencyData(spectrum);
    return tones.filter((tone) => spectrum[Math.round((tone * side.fftSize) / audio.sampleRate)]! > -45);
  });
  await audio.close();
  return heard as [number[], number[]];
}

/** Runs in the page: how much louder each tone is on the right channel than on the left, in dB, in what is played. */
export async function balanceOf(tones: readonly number[]): Promise<number[]> {
  const audio = new AudioContext();
  await audio.resume();
  const sides = [0, 1].map(() => new AnalyserNode(audio, { fftSize: 8192, smoothingTimeConstant: 0 }));
  const mix = new GainNode(audio, { channelCount: 2, channelCountMode: "explicit" });
  const splitter = new ChannelSplitterNode(audio, { numberOfOutputs: 2 });
  mix.connect(splitter);
  sides.forEach((side, i) => splitter.connect(side, i));
  for (const { srcObject, muted, paused, volume } of document.querySelectorAll("audio")) {
    if (srcObject instanceof MediaStream && !muted && !paused && volume > 0)
      new MediaStreamAudioSourceNode(audio, { mediaStream: srcObject }).connect(mix);
  }
  await new Promise((resolve) => setTimeout(resolve, 400));
  const [left, right] = sides.map((side) => {
    const spectrum = new Float32Array(side.frequencyBinCount);
    side.getFloatFrequencyData(spectrum);
    return tones.map((tone) => spectrum[Math.round((tone * side.fftSize) / audio.sampleRate)]!);
  });
  await audio.close();
  return tones.map((_, i) => right![i]! - left![i]!);
}
