import { namePicture, PALETTE, type Palette } from "./pictures.ts";

/** Video test API of an instrumented page, at `window.videoInstrument`. */
export interface VideoInstrument {
  /**
   * The sorted names (see `src/pictures.ts`) of the visible, moving remote patterns, one per video element. Takes up to
   * half a second to detect frozen video.
   */
  seen(): Promise<string[]>;
  /** Like `seen`, for the local camera and screen. */
  ownSeen(): Promise<string[]>;
  /** Sums over all open connections of the page. */
  stats(): Promise<VideoStats>;
  /** Unix time in milliseconds of the next click on an element. */
  clicked(selector: string): Promise<number>;
  /**
   * Unix time in milliseconds at which the first remote frame was decoded, polled every 4 ms. Resolves immediately if
   * there already is one.
   */
  firstPicture(): Promise<number>;
  /** Ends screen sharing as the browser's stop button does. */
  endScreen(): void;
}

/** Video inbound-rtp and outbound-rtp statistics (webrtc-stats). Counters are summed over all open connections. */
export interface VideoStats {
  received: {
    bytes: number;
    packets: number;
    packetsLost: number;
    retransmittedPackets: number;
    framesDecoded: number;
    keyFramesDecoded: number;
    framesDropped: number;
    freezes: number;
    /** Seconds. */
    freezeTime: number;
    nacks: number;
    plis: number;
    /** Of the largest received video, or 0 before the first frame. */
    width: number;
    height: number;
  };
  /** One per current or former simulcast layer, smallest first. */
  sent: SentEncoding[];
}

export interface SentEncoding {
  rid: string;
  bytes: number;
  packets: number;
  frames: number;
  /** Of the last frame; 0 before the first one. */
  width: number;
  height: number;
  framesPerSecond: number;
  /** `none`, `cpu`, `bandwidth` or `other`. */
  limitedBy: string;
  nacks: number;
  plis: number;
}

/** A fake camera. The default resolution is low, because one machine encodes and decodes every stream. */
export interface CameraOptions {
  width: number;
  height: number;
  framesPerSecond: number;
  /** Whether to add moving detail like a real camera's. Without it, the bitrate is close to zero. */
  detailed: boolean;
}

export const SMALL_CAMERA: CameraOptions = { width: 640, height: 360, framesPerSecond: 10, detailed: false };

interface InstrumentOptions {
  /** Camera patterns, default device first. */
  cameras: readonly string[];
  /** The screen share pattern. */
  screen: string;
  /** The tone of the screen share audio, in Hz. */
  screenTone: number;
  camera: CameraOptions;
  palette: Palette;
}

declare global {
  interface Window {
    videoInstrument: VideoInstrument;
  }
}

/**
 * Init script that replaces cameras and screens with distinct test patterns and lets tests inspect the displayed video.
 * It must run after `instrumentScript` and before the page's scripts. Works in Chromium and Firefox.
 */
export function videoInstrumentScript(options: Omit<InstrumentOptions, "palette">): string {
  return `(${install.toString()})(${JSON.stringify({ ...options, palette: PALETTE })}, ${namePicture.toString()});`;
}

/** Serialized into the page, so it must not reference outer scope. */
function install(options: InstrumentOptions, name: typeof namePicture): void {
  /** Milliseconds after which video without motion counts as frozen. */
  const WINDOW = 500;
  /** Sampling interval within a window, in milliseconds. */
  const STEP = 125;
  const SCREEN = { width: 640, height: 360, framesPerSecond: 10, detailed: false };
  const [PROBE_WIDTH, PROBE_HEIGHT] = [32, 18];
  const elements = new Set<HTMLVideoElement>();
  const own = new WeakSet<MediaStreamTrack>();
  let screens: MediaStreamTrack[] = [];

  // Fake cameras and screen.
  const devices = navigator.mediaDevices as MediaDevices | undefined; // undefined on an insecure origin
  if (devices) {
    const open = devices.getUserMedia.bind(devices);
    devices.getUserMedia = async (constraints = {}) => {
      const { video } = constraints;
      if (!video) return open(constraints);
      // The real device is opened only to check that it exists and to identify it.
      const which = typeof video === "object" ? { deviceId: video.deviceId, facingMode: video.facingMode } : {};
      const few = { width: { ideal: 160 }, height: { ideal: 90 }, frameRate: { ideal: 5 } };
      const chosen = Object.fromEntries(Object.entries(which).filter(([, value]) => value !== undefined));
      const stream = await open({ ...constraints, video: { ...chosen, ...few } });
      const real = stream.getVideoTracks()[0]!;
      const ids = (await devices.enumerateDevices()).filter((d) => d.kind === "videoinput").map((d) => d.deviceId);
      const index = Math.max(0, ids.indexOf(real.getSettings().deviceId ?? ""));
      const picture = options.cameras[Math.min(index, options.cameras.length - 1)]!;
      return new MediaStream([...stream.getAudioTracks(), show(picture, options.camera, real)]);
    };
    devices.getDisplayMedia = async (constraints = {}) => {
      const tracks = [show(options.screen, SCREEN)];
      if (constraints.audio) tracks.push(playTone());
      screens.push(...tracks);
      return new MediaStream(tracks);
    };
  }

  /** Returns a track with an animated pattern that runs while the track is in use. */
  function show(
    picture: string,
    { width, height, framesPerSecond, detailed }: CameraOptions,
    real?: MediaStreamTrack,
  ): MediaStreamTrack {
    const canvas = document.createElement("canvas");
    Object.assign(canvas, { width, height });
    const context = canvas.getContext("2d", { alpha: false })!;
    const [left, right] = picture.split("+").map((colour) => `rgb(${options.palette.colours[colour]!.join()})`);
    const details = detailed ? grain(width, height) : undefined;
    let frame = 0;
    const draw = () => {
      frame++;
      context.fillStyle = left!;
      context.fillRect(0, 0, width / 2, height);
      context.fillStyle = right!;
      context.fillRect(width / 2, 0, width / 2, height);
      if (details) {
        // Simulates the shake and noise of a handheld camera.
        context.globalAlpha = 0.4;
        context.drawImage(
          details,
          -width / 2 + (width / 4) * Math.sin(frame / 40),
          -height / 2 + (height / 4) * Math.cos(frame / 31),
        );
        context.globalAlpha = 0.06;
        context.drawImage(details, -Math.random() * width, -Math.random() * height);
        context.globalAlpha = 1;
      }
      context.fillStyle = "rgb(128,128,128)";
      context.fillRect(((frame * width) / 40) % width, 0, width / 20, height / 5);
    };
    draw();
    const timer = setInterval(draw, 1000 / framesPerSecond);
    return used(
      canvas.captureStream().getVideoTracks()[0]!,
      { width, height, frameRate: framesPerSecond },
      real,
      () => {
        clearInterval(timer);
        real?.stop();
      },
    );
  }

  /** Makes a track look like a device track, and stops its source when the last clone stops. */
  function used(
    track: MediaStreamTrack,
    size: MediaTrackSettings,
    real: MediaStreamTrack | undefined,
    end: () => void,
  ): MediaStreamTrack {
    const users = new Set<MediaStreamTrack>();
    const use = (one: MediaStreamTrack): MediaStreamTrack => {
      users.add(one);
      own.add(one);
      const [stop, clone] = [one.stop.bind(one), one.clone.bind(one)];
      one.stop = () => {
        stop();
        if (users.delete(one) && users.size === 0) end();
      };
      one.clone = () => use(clone());
      one.getSettings = () => ({ ...real?.getSettings(), ...size });
      if (real) Object.defineProperty(one, "label", { value: real.label });
      return one;
    };
    return use(track);
  }

  /** A texture four times the frame size, with blocks of varying size and shade. */
  function grain(width: number, height: number): HTMLCanvasElement {
    const canvas = document.createElement("canvas");
    Object.assign(canvas, { width: 2 * width, height: 2 * height });
    const context = canvas.getContext("2d", { alpha: false })!;
    for (let i = 0; i < 6_000; i++) {
      const size = 2 + 60 * Math.random() ** 3;
      context.fillStyle = `rgb(${[0, 0, 0].map(() => Math.floor(256 * Math.random())).join()})`;
      context.fillRect(2 * width * Math.random(), 2 * height * Math.random(), size, size);
    }
    return canvas;
  }

  function playTone(): MediaStreamTrack {
    const audio = new AudioContext({ sampleRate: 48_000 });
    void audio.resume();
    const tone = new OscillatorNode(audio, { frequency: options.screenTone });
    const destination = new MediaStreamAudioDestinationNode(audio, { channelCount: 1 });
    tone.connect(new GainNode(audio, { gain: 0.15 })).connect(destination);
    tone.start();
    return used(destination.stream.getAudioTracks()[0]!, {}, undefined, () => void audio.close());
  }

  // Output capture.
  const srcObject = Object.getOwnPropertyDescriptor(HTMLMediaElement.prototype, "srcObject")!;
  Object.defineProperty(HTMLMediaElement.prototype, "srcObject", {
    ...srcObject,
    set(this: HTMLMediaElement, value: MediaProvider | null) {
      if (this instanceof HTMLVideoElement && !elements.has(this)) {
        elements.add(this);
        count(this);
      }
      srcObject.set!.call(this, value);
    },
  });

  /** Count presented frames here, because Firefox's getVideoPlaybackQuality covers only file playback. */
  const drawn = new WeakMap<HTMLVideoElement, number>();

  function count(element: HTMLVideoElement): void {
    element.requestVideoFrameCallback(() => {
      drawn.set(element, (drawn.get(element) ?? 0) + 1);
      count(element);
    });
  }

  const frames = (element: HTMLVideoElement) =>
    Math.max(element.getVideoPlaybackQuality().totalVideoFrames, drawn.get(element) ?? 0);

  /** The elements that are playing local or remote video. */
  function playing(ours: boolean): HTMLVideoElement[] {
    return [...elements].filter((element) => {
      if (element.paused || !(element.srcObject instanceof MediaStream)) return false;
      const track = element.srcObject.getVideoTracks().find(({ readyState }) => readyState === "live");
      return track !== undefined && own.has(track) === ours;
    });
  }

  function visible(element: HTMLVideoElement): boolean {
    const { width, height } = element.getBoundingClientRect();
    return width > 0 && height > 0 && element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  }

  async function moving(ours: boolean): Promise<string[]> {
    const before = new Map(playing(ours).map((element) => [element, frames(element)]));
    const moved = (element: HTMLVideoElement) => frames(element) > (before.get(element) ?? Infinity);
    // Only frozen video needs the full window.
    for (let waited = 0; waited < WINDOW; waited += STEP) {
      await new Promise((resolve) => setTimeout(resolve, STEP));
      if ([...before.keys()].every(moved)) break;
    }
    return playing(ours)
      .filter((element) => visible(element) && moved(element))
      .map(picture)
      .sort();
  }

  const probe = document.createElement("canvas");
  Object.assign(probe, { width: PROBE_WIDTH, height: PROBE_HEIGHT });
  const probing = probe.getContext("2d", { willReadFrequently: true })!;

  function picture(element: HTMLVideoElement): string {
    probing.drawImage(element, 0, 0, PROBE_WIDTH, PROBE_HEIGHT);
    return name(probing.getImageData(0, 0, PROBE_WIDTH, PROBE_HEIGHT).data, PROBE_WIDTH, options.palette);
  }

  async function stats(): Promise<VideoStats> {
    const received = {
      bytes: 0,
      packets: 0,
      packetsLost: 0,
      retransmittedPackets: 0,
      framesDecoded: 0,
      keyFramesDecoded: 0,
      framesDropped: 0,
      freezes: 0,
      freezeTime: 0,
      nacks: 0,
      plis: 0,
      width: 0,
      height: 0,
    };
    const sent: SentEncoding[] = [];
    for (const connection of window.instrument.connections) {
      if (connection.connectionState === "closed") continue;
      for (const report of (await connection.getStats()).values()) {
        if (report.kind !== "video") continue;
        if (report.type === "inbound-rtp") {
          received.bytes += report.bytesReceived + (report.headerBytesReceived ?? 0);
          received.packets += report.packetsReceived;
          received.packetsLost += report.packetsLost;
          received.retransmittedPackets += report.retransmittedPacketsReceived ?? 0;
          received.framesDecoded += report.framesDecoded ?? 0;
          received.keyFramesDecoded += report.keyFramesDecoded ?? 0;
          received.framesDropped += report.framesDropped ?? 0;
          received.freezes += report.freezeCount ?? 0;
          received.freezeTime += report.totalFreezesDuration ?? 0;
          received.nacks += report.nackCount ?? 0;
          received.plis += report.pliCount ?? 0;
          if ((report.frameWidth ?? 0) > received.width)
            [received.width, received.height] = [report.frameWidth, report.frameHeight];
        }
        if (report.type === "outbound-rtp" && report.packetsSent > 0) {
          sent.push({
            rid: report.rid ?? "",
            bytes: report.bytesSent + (report.headerBytesSent ?? 0),
            packets: report.packetsSent,
            frames: report.framesEncoded ?? 0,
            width: report.frameWidth ?? 0,
            height: report.frameHeight ?? 0,
            framesPerSecond: report.framesPerSecond ?? 0,
            limitedBy: report.qualityLimitationReason ?? "none",
            nacks: report.nackCount ?? 0,
            plis: report.pliCount ?? 0,
          });
        }
      }
    }
    return { received, sent: sent.sort((a, b) => a.width - b.width) };
  }

  function clicked(selector: string): Promise<number> {
    return new Promise((resolve) => {
      const listener = ({ target, timeStamp }: Event) => {
        if (!(target instanceof Element) || !target.closest(selector)) return;
        document.removeEventListener("click", listener, { capture: true });
        resolve(performance.timeOrigin + timeStamp);
      };
      document.addEventListener("click", listener, { capture: true });
    });
  }

  async function firstPicture(): Promise<number> {
    while (!playing(false).some((element) => frames(element) > 0))
      await new Promise((resolve) => setTimeout(resolve, 4));
    return performance.timeOrigin + performance.now();
  }

  window.videoInstrument = {
    seen: () => moving(false),
    ownSeen: () => moving(true),
    stats,
    clicked,
    firstPicture,
    endScreen() {
      for (const track of screens.splice(0)) {
        track.stop();
        track.dispatchEvent(new Event("ended")); // `stop()` does not fire this event
      }
    },
  };
}
