import { detectTones, THRESHOLD, TONES, type Threshold } from "./tones.ts";

/** Audio test API of an instrumented page, at `window.instrument`. */
export interface Instrument {
  /** The tones that the page's media elements are playing, in ascending order. Takes one audio window (0.3 s). */
  heard(): Promise<number[]>;
  /** Whether the fake microphone plays its tone (the default) or silence. */
  setTalking(talking: boolean): void;
  /**
   * Whether the fake microphone plays white noise instead of its tone. Strong noise suppression treats a tone as speech
   * after a few seconds.
   */
  setHissing(hissing: boolean): void;
  /** Level of the loudest output window during the given time, in dBFS. */
  loudest(seconds: number): Promise<number>;
  /** Every RTCPeerConnection that the page has created, oldest first. */
  readonly connections: readonly RTCPeerConnection[];
  /** Number of the app's own AudioContexts that are running. */
  runningContexts(): number;
  /** Sums over all open connections of the page. */
  stats(): Promise<AudioStats>;
  /** Milliseconds from the next click on an element to the first audio output after it. */
  soundAfterClick(selector: string): Promise<number>;
  /** Resolves to the Unix time in milliseconds at which audio next plays. */
  nextSound(): Promise<number>;
}

/** Audio inbound-rtp and outbound-rtp counters (webrtc-stats), summed over all open connections. */
export interface AudioStats {
  packetsSent: number;
  bytesSent: number;
  bytesReceived: number;
  headerBytesReceived: number;
  packetsReceived: number;
  packetsLost: number;
  /** In samples at 48 kHz. */
  totalSamplesReceived: number;
  concealedSamples: number;
  silentConcealedSamples: number;
  concealmentEvents: number;
  /** Samples emitted by the jitter buffer, and their mean delay in ms. */
  jitterBufferEmittedCount: number;
  jitterBufferDelay: number;
}

interface InstrumentOptions {
  /** The tones of the fake microphones, the default one first. */
  tones: number[];
  bank: readonly number[];
  threshold: Threshold;
}

declare global {
  interface Window {
    instrument: Instrument;
  }
}

/**
 * Init script that replaces each microphone with a tone and lets tests inspect the page's audio output. It must run
 * before the page's scripts. Works in Chromium and Firefox.
 */
export function instrumentScript(tones: number[]): string {
  const options: InstrumentOptions = { tones, bank: TONES, threshold: THRESHOLD };
  return `(${install.toString()})(${JSON.stringify(options)}, ${detectTones.toString()});`;
}

/** Serialized into the page, so it must not reference outer scope. */
function install(options: InstrumentOptions, detect: typeof detectTones): void {
  /** Analysis window in samples: 0.34 s at 48 kHz. */
  const WINDOW = 16_384;
  const connections: RTCPeerConnection[] = [];
  const elements = new Set<HTMLMediaElement>();
  const analysers = new Map<MediaStreamTrack, AnalyserNode>();
  /** One callback per open microphone, which applies the current settings. */
  const microphones = new Set<() => void>();
  let talking = true;
  let hissing = false;
  let shared: AudioContext | undefined;
  const context = (): AudioContext => (shared ??= new AudioContext({ sampleRate: 48_000 }));

  // The amplifier and voice over a WebSocket play without an element in Chromium. The probes listen to elements, so
  // they get one.
  const connect = AudioNode.prototype.connect as (this: AudioNode, to: AudioNode) => AudioNode;
  const connectToElement = function (this: AudioNode, to: AudioNode): AudioNode {
    if (to instanceof AudioDestinationNode && this.context instanceof AudioContext) {
      const mirror = new MediaStreamAudioDestinationNode(this.context);
      const element = document.body.appendChild(new Audio());
      element.srcObject = mirror.stream;
      void element.play().catch(() => undefined);
      this.context.addEventListener("statechange", () => this.context.state === "closed" && element.remove());
      return connect.call(this, mirror);
    }
    return connect.call(this, to);
  } as typeof AudioNode.prototype.connect;
  DynamicsCompressorNode.prototype.connect = connectToElement;
  if (isSecureContext) AudioWorkletNode.prototype.connect = connectToElement;

  // Fake microphone.
  const devices = navigator.mediaDevices as MediaDevices | undefined; // undefined on an insecure origin
  if (devices) {
    const open = devices.getUserMedia.bind(devices);
    devices.getUserMedia = async (constraints) => {
      const stream = await open(constraints);
      const real = stream.getAudioTracks()[0];
      if (!real) return stream;
      const settings = real.getSettings();
      const ids = (await devices.enumerateDevices()).filter((d) => d.kind === "audioinput").map((d) => d.deviceId);
      const index = Math.max(0, ids.indexOf(settings.deviceId ?? ""));
      // The real track is unused, and its echo canceller is CPU-intensive. Firefox gathers fewer ICE candidates while
      // nothing is captured (IsActivelyCapturingOrHasAPermission in its PeerConnectionImpl.cpp).
      if (!navigator.userAgent.includes("Firefox")) real.stop();
      const tone = playTone(options.tones[Math.min(index, options.tones.length - 1)]!, real, settings);
      return new MediaStream([tone, ...stream.getVideoTracks()]);
    };
  }

  /** Returns a track with a tone that is amplitude-modulated like syllables. Stopping it releases the device. */
  function playTone(frequency: number, real: MediaStreamTrack, settings: MediaTrackSettings): MediaStreamTrack {
    const audio = context();
    void audio.resume();
    const tone = new OscillatorNode(audio, { frequency });
    const syllables = new OscillatorNode(audio, { frequency: 6 });
    const depth = new GainNode(audio, { gain: 0.5 });
    const swell = new GainNode(audio, { gain: 0.5 });
    const voice = new GainNode(audio);
    const destination = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
    syllables.connect(depth).connect(swell.gain);
    tone.connect(swell).connect(voice).connect(destination);
    tone.start();
    syllables.start();
    let hiss: AudioBufferSourceNode | undefined;
    const update = () => {
      voice.gain.value = talking && !hissing ? 0.3 : 0;
      hiss?.stop();
      hiss = hissing ? playNoise(audio, destination) : undefined;
    };
    update();
    microphones.add(update);
    const track = destination.stream.getAudioTracks()[0]!;
    const stop = track.stop.bind(track);
    track.stop = () => {
      stop();
      real.stop();
      tone.stop();
      syllables.stop();
      hiss?.stop();
      microphones.delete(update);
    };
    track.getSettings = () => settings;
    Object.defineProperty(track, "label", { value: real.label });
    return track;
  }

  /** White noise at -25 dBFS. */
  function playNoise(audio: AudioContext, to: AudioNode): AudioBufferSourceNode {
    const buffer = new AudioBuffer({ length: 2 * audio.sampleRate, sampleRate: audio.sampleRate });
    buffer.copyToChannel(
      Float32Array.from({ length: buffer.length }, () => 0.2 * (Math.random() - 0.5)),
      0,
    );
    const noise = new AudioBufferSourceNode(audio, { buffer, loop: true });
    noise.connect(to);
    noise.start();
    return noise;
  }

  // Output capture. Detached elements also play, so track every element that is given a stream.
  const srcObject = Object.getOwnPropertyDescriptor(HTMLMediaElement.prototype, "srcObject")!;
  Object.defineProperty(HTMLMediaElement.prototype, "srcObject", {
    ...srcObject,
    set(this: HTMLMediaElement, value: MediaProvider | null) {
      elements.add(this);
      srcObject.set!.call(this, value);
    },
  });

  // Also capture file playback.
  const play = HTMLMediaElement.prototype.play;
  HTMLMediaElement.prototype.play = function () {
    elements.add(this);
    return play.call(this);
  };
  const captured = new Map<HTMLMediaElement, MediaStream>();
  function streamOf(element: HTMLMediaElement & { captureStream?: () => MediaStream }): MediaStream | undefined {
    if (element.srcObject instanceof MediaStream) return element.srcObject;
    if (!element.currentSrc || !element.captureStream) return undefined;
    const stream = captured.get(element) ?? element.captureStream();
    captured.set(element, stream);
    return stream;
  }

  /** The audio tracks that are currently audible from an element. */
  function* audible(): Generator<[MediaStreamTrack, number]> {
    for (const element of elements) {
      const gain = element.muted || element.paused ? 0 : element.volume;
      if (gain === 0) continue;
      for (const track of streamOf(element)?.getAudioTracks() ?? []) {
        if (track.readyState === "live" && track.enabled) yield [track, gain];
      }
    }
  }

  function analyser(track: MediaStreamTrack, fftSize: number): AnalyserNode {
    const node = new AnalyserNode(context(), { fftSize });
    new MediaStreamAudioSourceNode(context(), { mediaStream: new MediaStream([track]) }).connect(node);
    return node;
  }

  /** A track's samples from the last window. Silent until one window has elapsed. */
  function lastWindow(track: MediaStreamTrack): Float32Array<ArrayBuffer> {
    let node = analysers.get(track);
    if (!node) {
      node = analyser(track, WINDOW);
      analysers.set(track, node);
      track.addEventListener("ended", () => analysers.delete(track));
    }
    const samples = new Float32Array(WINDOW);
    node.getFloatTimeDomainData(samples);
    return samples;
  }

  async function heard(): Promise<number[]> {
    const audio = context();
    await audio.resume();
    for (const [track] of audible()) lastWindow(track);
    const end = audio.currentTime + WINDOW / audio.sampleRate;
    while (audio.currentTime < end) await new Promise((resolve) => setTimeout(resolve, 20));
    const found = new Set<number>();
    for (const [track, gain] of audible()) {
      const played = lastWindow(track);
      if (gain !== 1) played.forEach((sample, i) => (played[i] = sample * gain));
      for (const tone of detect(played, audio.sampleRate, options.bank, options.threshold)) found.add(tone);
    }
    return [...found].sort((a, b) => a - b);
  }

  async function loudest(seconds: number): Promise<number> {
    const audio = context();
    await audio.resume();
    let most = 0;
    for (
      const end = audio.currentTime + seconds;
      audio.currentTime < end;
      await new Promise((resolve) => setTimeout(resolve, 200))
    ) {
      for (const [track, gain] of audible())
        most = Math.max(most, (gain ** 2 * lastWindow(track).reduce((sum, sample) => sum + sample ** 2, 0)) / WINDOW);
    }
    return 10 * Math.log10(most + 1e-12);
  }

  const contexts: AudioContext[] = [];
  window.AudioContext = class extends AudioContext {
    constructor(settings?: AudioContextOptions) {
      super(settings);
      contexts.push(this);
    }
  };
  const runningContexts = () => contexts.filter((audio) => audio !== shared && audio.state === "running").length;

  // Peer connection tracking.
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      connections.push(this);
    }
  };

  async function stats(): Promise<AudioStats> {
    const sums = {
      packetsSent: 0,
      bytesSent: 0,
      bytesReceived: 0,
      headerBytesReceived: 0,
      packetsReceived: 0,
      packetsLost: 0,
      totalSamplesReceived: 0,
      concealedSamples: 0,
      silentConcealedSamples: 0,
      concealmentEvents: 0,
      jitterBufferEmittedCount: 0,
      jitterBufferDelay: 0,
    };
    let delay = 0;
    for (const connection of connections) {
      if (connection.connectionState === "closed") continue;
      for (const report of (await connection.getStats()).values()) {
        if ((report.type !== "inbound-rtp" && report.type !== "outbound-rtp") || report.kind !== "audio") continue;
        for (const name of Object.keys(sums) as (keyof typeof sums)[]) {
          if (name !== "jitterBufferDelay") sums[name] += report[name] ?? 0;
        }
        delay += report.jitterBufferDelay ?? 0;
      }
    }
    return { ...sums, jitterBufferDelay: (1000 * delay) / (sums.jitterBufferEmittedCount || 1) };
  }

  async function soundAfterClick(selector: string): Promise<number> {
    const clicked = await new Promise<number>((resolve) => {
      document.addEventListener(
        "click",
        ({ target, timeStamp }) => {
          if (target instanceof Element && target.closest(selector)) resolve(timeStamp);
        },
        { capture: true },
      );
    });
    return (await nextSound()) - performance.timeOrigin - clicked;
  }

  async function nextSound(): Promise<number> {
    const probes = new Map<MediaStreamTrack, AnalyserNode>();
    const samples = new Float32Array(256);
    for (;;) {
      for (const [track] of audible()) {
        const probe = probes.get(track) ?? analyser(track, samples.length);
        probes.set(track, probe);
        probe.getFloatTimeDomainData(samples);
        if (samples.some((sample) => Math.abs(sample) > 0.001)) return performance.timeOrigin + performance.now();
      }
      await new Promise((resolve) => setTimeout(resolve, 4));
    }
  }

  window.instrument = {
    heard,
    setTalking(on) {
      talking = on;
      for (const update of microphones) update();
    },
    setHissing(on) {
      hissing = on;
      for (const update of microphones) update();
    },
    loudest,
    runningContexts,
    connections,
    stats,
    soundAfterClick,
    nextSound,
  };
}
