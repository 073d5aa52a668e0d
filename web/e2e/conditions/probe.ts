import { PAGE_BITS, PAGE_TIME } from "./sources.ts";

/** The numeric members of an inbound-rtp or outbound-rtp report (webrtc-stats), and `cpuLimited` in seconds. */
export type Counters = Partial<Record<string, number>>;

export type Flow = "audio in" | "audio out" | "video in" | "video out";

export interface Stream {
  id: string;
  flow: Flow;
  counters: Counters;
}

/** Measurement API of a page, at `window.probe`. */
export interface Probe {
  /** Every RTP stream that the page has had. Those of a closed connection keep their last values. */
  streams(): Promise<Stream[]>;
  /** Starts reading page numbers from the video elements. */
  readPages(): void;
  /** The delay in milliseconds with which each page was first displayed, by page number. */
  readonly pages: Partial<Record<number, number>>;
  /** Polls a counter every `step` seconds, and returns the lengths of the periods in which it stood still. */
  stalls(flow: Flow, counter: string, seconds: number, step: number): Promise<number[]>;
  /** Reports the page as hidden to its scripts. A headless browser has no hidden tabs. */
  hide(): void;
}

declare global {
  interface Window {
    probe: Probe;
  }
}

/** Init script that must run after `instrumentScript`. Works in Chromium and Firefox. */
export const PROBE = `(${install.toString()})(${PAGE_TIME}, ${PAGE_BITS});`;

/** Serialized into the page, so it must not reference outer scope. */
function install(pageTime: number, bits: number): void {
  type Report = RTCRtpStreamStats & { qualityLimitationDurations?: { cpu: number } };
  const known = new Map<string, Stream>();
  const pages: Probe["pages"] = {};

  async function streams(): Promise<Stream[]> {
    for (const [i, connection] of window.instrument.connections.entries()) {
      if (connection.connectionState === "closed") continue;
      (await connection.getStats()).forEach((report: Report) => {
        if (report.type !== "inbound-rtp" && report.type !== "outbound-rtp") return;
        const id = `${i} ${report.id}`;
        const flow = `${report.kind} ${report.type === "inbound-rtp" ? "in" : "out"}` as Flow;
        const numbers = Object.entries({ ...report, cpuLimited: report.qualityLimitationDurations?.cpu }).filter(
          (entry): entry is [string, number] => typeof entry[1] === "number",
        );
        known.set(id, { id, flow, counters: Object.fromEntries(numbers) });
      });
    }
    return [...known.values()];
  }

  function readPages(): void {
    const canvas = Object.assign(document.createElement("canvas"), { width: 2 * bits, height: 1 });
    const cells = canvas.getContext("2d", { willReadFrequently: true })!;
    cells.imageSmoothingEnabled = false;
    const read = (video: HTMLVideoElement) => {
      const now = Date.now();
      video.requestVideoFrameCallback(() => read(video));
      if (video.videoWidth === 0) return;
      cells.drawImage(video, 0, 0, video.videoWidth, video.videoHeight / 20, 0, 0, 2 * bits, 1);
      const { data } = cells.getImageData(0, 0, 2 * bits, 1);
      let code = 0;
      for (let bit = 0; bit < bits; bit++) {
        const contrast = data[4 * (bits + bit)]! - data[4 * bit]!;
        if (Math.abs(contrast) < 128) return;
        if (contrast > 0) code |= 1 << bit;
      }
      const current = Math.floor(now / pageTime);
      const number = current - ((current - code) % 2 ** bits);
      pages[number] ??= now - number * pageTime;
    };
    const followed = new WeakSet<HTMLVideoElement>();
    setInterval(() => {
      for (const video of document.querySelectorAll("video")) {
        if (!followed.has(video)) read(video);
        followed.add(video);
      }
    }, 200);
  }

  async function stalls(flow: Flow, counter: string, seconds: number, step: number): Promise<number[]> {
    const lengths = [0];
    let [last, time] = [NaN, performance.now()];
    for (const end = time + 1000 * seconds; time < end; await new Promise((done) => setTimeout(done, 1000 * step))) {
      const matching = (await streams()).filter((stream) => stream.flow === flow);
      const total = matching.reduce((sum, { counters }) => sum + (counters[counter] ?? 0), 0);
      const now = performance.now();
      lengths.push(total === last ? lengths.pop()! + (now - time) / 1000 : 0);
      [last, time] = [total, now];
    }
    return lengths.filter((length) => length > 0);
  }

  function hide(): void {
    Object.defineProperties(document, { hidden: { value: true }, visibilityState: { value: "hidden" } });
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  }

  window.probe = { streams, readPages, pages, stalls, hide };
}
