import type { Page } from "puppeteer-core";
import type { Counters, Flow, Stream } from "./probe.ts";

/** What one page sent and received between two points in time. */
export class Interval {
  private constructor(
    private readonly before: Stream[],
    private readonly after: Stream[],
    readonly seconds: number,
  ) {}

  /** Starts an interval. The returned function ends it, and may be called again for a longer one. */
  static async start(page: Page): Promise<() => Promise<Interval>> {
    const read = () => page.evaluate(() => window.probe.streams());
    const [before, begin] = [await read(), performance.now()];
    return async () => new Interval(before, await read(), (performance.now() - begin) / 1000);
  }

  /** The growth of a counter over all streams, or NaN if the browser does not report it. */
  sum(flow: Flow, name: string): number {
    const streams = this.after.filter((stream) => stream.flow === flow);
    if (streams.length > 0 && streams.every(({ counters }) => counters[name] === undefined)) return NaN;
    return streams.reduce((sum, stream) => sum + this.growth(stream, name), 0);
  }

  /** The growth of a counter in each stream in which it grew. */
  each(flow: Flow, name: string): number[] {
    return this.growing(flow, name).map((stream) => this.growth(stream, name));
  }

  /** The final values of the streams in which a counter grew. */
  active(flow: Flow, name: string): Counters[] {
    return this.growing(flow, name).map(({ counters }) => counters);
  }

  /** Includes RTP headers, padding and retransmissions. */
  kilobitsPerSecond(flow: Flow): number {
    const verb = flow.endsWith("in") ? "Received" : "Sent";
    const bytes = (this.sum(flow, `bytes${verb}`) || 0) + (this.sum(flow, `headerBytes${verb}`) || 0);
    return (8 * bytes) / 1000 / this.seconds;
  }

  private growing(flow: Flow, name: string): Stream[] {
    return this.after.filter((stream) => stream.flow === flow && this.growth(stream, name) > 0);
  }

  private growth({ id, counters }: Stream, name: string): number {
    return (counters[name] ?? 0) - (this.before.find((stream) => stream.id === id)?.counters[name] ?? 0);
  }
}
