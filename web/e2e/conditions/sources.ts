import { speak, speech } from "../src/speech.ts";

/** Milliseconds between page turns. Page n starts at Unix time n × PAGE_TIME, so a viewer can compute its delay. */
export const PAGE_TIME = 5_000;
/** The top of a screen shows the page number's low bits as black and white cells, followed by their complement. */
export const PAGE_BITS = 8;

export interface Camera {
  framesPerSecond: number;
  /** Opacity of the sensor noise, from 0 to 1. */
  noise: number;
}

/** Init script that replaces the microphone with speech. It excludes a camera on the same page. */
export async function speechScript(): Promise<string> {
  return `{
    const ready = (${speak.toString()})(${JSON.stringify(await speech())});
    navigator.mediaDevices.getUserMedia = (wanted) => ready.then(() => navigator.mediaDevices.getUserMedia(wanted));
  }`;
}

/** Init script that replaces the camera with a 720p scene that pans. */
export function cameraScript(camera: Camera): string {
  return `(${installCamera.toString()})(${JSON.stringify(camera)});`;
}

/** Init script that replaces the screen with a camera's scene, or 720p pages of dense text and a pointer at 5 fps. */
export function screenScript(scene: true | Camera): string {
  if (scene !== true) return `(${installCamera.toString()})(${JSON.stringify(scene)}, true);`;
  return `(${installScreen.toString()})(${PAGE_TIME}, ${PAGE_BITS});`;
}

/** Serialized into the page, so it must not reference outer scope. */
function installCamera({ framesPerSecond, noise }: Camera, asScreen = false): void {
  const [WIDTH, HEIGHT, MARGIN] = [1280, 720, 256];
  let seed = 1;
  const random = () => (seed = (seed * 48_271) % 0x7fffffff) / 0x7fffffff;
  const surface = (margin: number) =>
    Object.assign(document.createElement("canvas"), { width: WIDTH + margin, height: HEIGHT + margin }).getContext(
      "2d",
      { alpha: false },
    )!;

  function film(): MediaStreamTrack[] {
    const [frame, scene, grain] = [surface(0), surface(MARGIN), surface(MARGIN)];
    scene.fillStyle = "gray";
    scene.fillRect(0, 0, WIDTH + MARGIN, HEIGHT + MARGIN);
    for (let i = 0; i < 3_000; i++) {
      const size = 4 + 120 * random() ** 3;
      scene.fillStyle = `hsl(${360 * random()} 30% ${30 + 40 * random()}%)`;
      scene.fillRect((WIDTH + MARGIN) * random(), (HEIGHT + MARGIN) * random(), size, size);
    }
    const pixels = grain.createImageData(WIDTH + MARGIN, HEIGHT + MARGIN);
    new Uint32Array(pixels.data.buffer).forEach(
      (_, i, all) => (all[i] = 0xff000000 + 0x010101 * Math.floor(256 * random())),
    );
    grain.putImageData(pixels, 0, 0);
    // Whole-pixel offsets spare the CPU any resampling.
    const offset = (share: number) => -Math.floor(MARGIN * share);
    setInterval(() => {
      const time = performance.now() / 1000;
      frame.globalAlpha = 1;
      frame.drawImage(scene.canvas, offset(0.5 + Math.sin(time / 2) / 2), offset(0.5 + Math.cos(time / 3) / 2));
      frame.globalAlpha = noise;
      frame.drawImage(grain.canvas, offset(random()), offset(random()));
    }, 1000 / framesPerSecond);
    return frame.canvas.captureStream().getVideoTracks();
  }

  if (asScreen) {
    // The client chooses a screen's encoding by the hint that its track has.
    const moving = (track: MediaStreamTrack) => Object.assign(track, { contentHint: "motion" });
    navigator.mediaDevices.getDisplayMedia = () => Promise.resolve(new MediaStream(film().map(moving)));
    return;
  }
  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async ({ audio, video } = {}) =>
    new MediaStream([...(audio ? (await open({ audio })).getTracks() : []), ...(video ? film() : [])]);
}

/** Serialized into the page, so it must not reference outer scope. */
function installScreen(pageTime: number, bits: number): void {
  const [WIDTH, HEIGHT, CODE_HEIGHT, LINE_HEIGHT, FRAME_TIME] = [1280, 720, 36, 18, 200];
  const surface = () =>
    Object.assign(document.createElement("canvas"), { width: WIDTH, height: HEIGHT }).getContext("2d", {
      alpha: false,
    })!;

  function write(page: CanvasRenderingContext2D, number: number): void {
    page.fillStyle = "white";
    page.fillRect(0, 0, WIDTH, HEIGHT);
    page.fillStyle = "black";
    const cell = WIDTH / (2 * bits);
    for (let bit = 0; bit < bits; bit++) {
      page.fillRect(((number >> bit) & 1 ? bit : bits + bit) * cell, 0, cell, CODE_HEIGHT);
    }
    page.font = "14px sans-serif";
    const letters = "eeettaaooiinnsshrdlcumwfgypb      ";
    for (let y = CODE_HEIGHT + LINE_HEIGHT; y < HEIGHT; y += LINE_HEIGHT) {
      const line = Array.from({ length: 170 }, () => letters[Math.floor(letters.length * Math.random())]);
      page.fillText(line.join(""), 20, y);
    }
  }

  navigator.mediaDevices.getDisplayMedia = () => {
    const [frame, page] = [surface(), surface()];
    let written = -1;
    const draw = () => {
      const now = Date.now();
      const number = Math.floor(now / pageTime);
      if (number !== written) write(page, (written = number));
      frame.drawImage(page.canvas, 0, 0);
      frame.fillRect((now / 20) % WIDTH, HEIGHT / 2, 12, 18);
      setTimeout(draw, FRAME_TIME - (Date.now() % FRAME_TIME));
    };
    const stream = frame.canvas.captureStream();
    draw();
    return Promise.resolve(stream);
  };
}
