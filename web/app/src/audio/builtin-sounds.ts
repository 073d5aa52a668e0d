const sampleRate = 44_100;

interface BuiltinSound {
  readonly emoji: string;
  /** Seconds. */
  readonly duration: number;
  readonly make: (to: AudioNode) => void;
}

/** The built-in sounds. The server has the same names (`service/voice/soundboard`). */
export const builtinSounds = {
  applause: { emoji: "👏", duration: 2.5, make: applause },
  fanfare: { emoji: "🎺", duration: 1.5, make: fanfare },
  drum: { emoji: "🥁", duration: 1.3, make: drum },
  trombone: { emoji: "😢", duration: 2.3, make: trombone },
  crickets: { emoji: "🦗", duration: 1.8, make: crickets },
  bell: { emoji: "🔔", duration: 1.9, make: bell },
  pop: { emoji: "🫧", duration: 0.15, make: pop },
  laser: { emoji: "⚡", duration: 0.45, make: laser },
} as const satisfies Record<string, BuiltinSound>;

export type BuiltinSoundName = keyof typeof builtinSounds;

export function isBuiltinSound(name: string): name is BuiltinSoundName {
  return Object.hasOwn(builtinSounds, name);
}

/** Synthesizes a built-in sound. */
export function renderBuiltinSound(name: BuiltinSoundName): Promise<AudioBuffer> {
  const { duration, make } = builtinSounds[name];
  const context = new OfflineAudioContext(1, Math.ceil(duration * sampleRate), sampleRate);
  make(context.destination);
  return context.startRendering();
}

interface Tone {
  readonly type?: OscillatorType;
  readonly from: number;
  /** End frequency of a pitch glide. */
  readonly to?: number;
  readonly duration: number;
  readonly loudness: number;
  /** Attack time in seconds. */
  readonly attack?: number;
  /** Vibrato depth in hertz. */
  readonly vibrato?: number;
}

/** Schedules a decaying tone. */
function tone(
  out: AudioNode,
  at: number,
  { type = "sine", from, to = from, duration, loudness, attack = 0.005, vibrato = 0 }: Tone,
): void {
  const { context } = out;
  const source = new OscillatorNode(context, { type, frequency: from });
  source.frequency.setValueAtTime(from, at);
  source.frequency.exponentialRampToValueAtTime(to, at + duration);
  source.connect(envelope(out, at, duration, loudness, attack));
  source.start(at);
  source.stop(at + duration);
  if (vibrato === 0) return;
  const lfo = new OscillatorNode(context, { frequency: 5.5 });
  lfo.connect(new GainNode(context, { gain: vibrato })).connect(source.frequency);
  lfo.start(at);
  lfo.stop(at + duration);
}

function envelope(out: AudioNode, at: number, duration: number, loudness: number, attack: number): AudioNode {
  const gain = new GainNode(out.context, { gain: 0 });
  gain.gain.setValueAtTime(0, at);
  gain.gain.linearRampToValueAtTime(loudness, at + attack);
  gain.gain.exponentialRampToValueAtTime(0.0001, at + duration);
  gain.connect(out);
  return gain;
}

/** A second of white noise. */
function whiteNoise({ sampleRate }: BaseAudioContext): AudioBuffer {
  const hiss = new AudioBuffer({ length: sampleRate, sampleRate });
  hiss.copyToChannel(
    Float32Array.from({ length: sampleRate }, () => Math.random() * 2 - 1),
    0,
  );
  return hiss;
}

/** Schedules a band-passed noise burst. */
function noise(
  out: AudioNode,
  at: number,
  {
    hiss,
    pitch,
    width,
    duration,
    loudness,
  }: { hiss: AudioBuffer; pitch: number; width: number; duration: number; loudness: number },
): void {
  const { context } = out;
  const source = new AudioBufferSourceNode(context, { buffer: hiss, loop: true });
  const filter = new BiquadFilterNode(context, { type: "bandpass", frequency: pitch, Q: width });
  source.connect(filter).connect(envelope(out, at, duration, loudness, 0.001));
  source.start(at, Math.random() * 0.9);
  source.stop(at + duration);
}

function bell(out: AudioNode): void {
  for (const [ratio, loudness, duration] of [
    [1, 0.3, 1.8],
    [2.76, 0.16, 1.1],
    [5.4, 0.08, 0.6],
  ] as const)
    tone(out, 0, { from: 740 * ratio, duration, loudness });
}

/** A rimshot. */
function drum(out: AudioNode): void {
  const hiss = whiteNoise(out.context);
  for (const [when, from] of [
    [0, 210],
    [0.16, 170],
  ] as const) {
    tone(out, when, { from, to: 55, duration: 0.22, loudness: 0.8 });
    noise(out, when, { hiss, pitch: 1800, width: 0.7, duration: 0.09, loudness: 0.5 });
  }
  noise(out, 0.42, { hiss, pitch: 8000, width: 0.6, duration: 0.8, loudness: 0.7 });
}

function fanfare(out: AudioNode): void {
  const horn = new BiquadFilterNode(out.context, { type: "lowpass", frequency: 2600 });
  horn.connect(out);
  for (const [from, when, duration] of [
    [392, 0, 0.13],
    [392, 0.15, 0.13],
    [392, 0.3, 0.13],
    [523.25, 0.45, 0.95],
  ] as const) {
    for (const ratio of [1, 1.26, 1.498])
      tone(horn, when, { type: "sawtooth", from: from * ratio, duration, loudness: 0.13, attack: 0.02 });
  }
}

/** Randomized claps that fade out. */
function applause(out: AudioNode): void {
  const hiss = whiteNoise(out.context);
  for (let i = 0; i < 180; i++) {
    const when = Math.random() * 2.35;
    noise(out, when, {
      hiss,
      pitch: 800 + Math.random() * 1500,
      width: 1.5,
      duration: 0.03 + Math.random() * 0.04,
      loudness: 0.7 * (1 - (when / 2.5) ** 3),
    });
  }
}

/** Four descending notes with a wah-wah filter. */
function trombone(out: AudioNode): void {
  for (const [i, from] of [293.66, 277.18, 261.63, 246.94].entries()) {
    const [when, last] = [i * 0.36, i === 3];
    const duration = last ? 1.15 : 0.34;
    const wah = new BiquadFilterNode(out.context, { type: "lowpass", frequency: 350, Q: 5 });
    wah.frequency.setValueAtTime(350, when);
    wah.frequency.linearRampToValueAtTime(1300, when + 0.13);
    wah.frequency.linearRampToValueAtTime(450, when + duration);
    wah.connect(out);
    tone(wah, when, {
      type: "sawtooth",
      from,
      to: last ? from * 0.94 : from,
      duration,
      loudness: 0.4,
      attack: 0.05,
      vibrato: last ? 7 : 0,
    });
  }
}

function crickets(out: AudioNode): void {
  for (const song of [0, 0.6, 1.2])
    for (let i = 0; i < 4; i++)
      tone(out, song + i * 0.07, { from: 4400, duration: 0.055, loudness: 0.2, attack: 0.02 });
}

function pop(out: AudioNode): void {
  tone(out, 0, { from: 260, to: 1100, duration: 0.09, loudness: 0.6 });
}

function laser(out: AudioNode): void {
  for (const when of [0, 0.2]) tone(out, when, { type: "square", from: 1900, to: 180, duration: 0.22, loudness: 0.14 });
}
