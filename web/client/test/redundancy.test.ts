import { afterEach, describe, expect, it, vi } from "vitest";
import type { ConnectionCipher } from "../src/encryption/frames/frame-worker.js";
import { Monitor } from "../src/media/monitor.js";
import { Peer } from "../src/media/peer.js";
import { RedundancyPolicy } from "../src/media/redundancy.js";
import { fakeBrowser, FakePeerConnection } from "./fakes/browser.js";

interface Second {
  /** Of 50 packets. */
  lost?: number;
  roundTrip?: number;
  packetSize?: number;
}

/** A microphone under a policy, after five clean seconds. */
class Uplink {
  on = false;
  readonly #policy = new RedundancyPolicy();
  readonly #total = { packetsSent: 0, bytesSent: 0, packetsLost: 0 };

  constructor() {
    this.run(5, () => ({}));
  }

  /** Returns the state after each second: `R` with RED, `-` without. */
  run(seconds: number, conditions: (on: boolean, second: number) => Second): string {
    return Array.from({ length: seconds }, (_, second) => {
      const { lost = 0, roundTrip = 40, packetSize = 80 } = conditions(this.on, second);
      this.#total.packetsSent += 50;
      this.#total.bytesSent += 50 * packetSize * (this.on ? 2 : 1);
      this.#total.packetsLost += lost;
      this.on = this.#policy.update({ ...this.#total, roundTrip });
      return this.on ? "R" : "-";
    }).join("");
  }
}

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("the redundancy policy", () => {
  it("starts after 2 s at 14% loss, and stops 20 s after it", () => {
    const uplink = new Uplink();
    expect(uplink.run(60, () => ({ lost: 7 }))).toMatch(/^-R+$/);
    expect(uplink.run(60, () => ({}))).toMatch(/^R{15,20}-+$/);
  });

  it("neither starts nor stops at 2% loss", () => {
    const uplink = new Uplink();
    expect(uplink.run(60, () => ({ lost: 1 }))).toMatch(/^-+$/);
    expect(uplink.run(5, () => ({ lost: 2 }))).toMatch(/R$/);
    expect(uplink.run(60, () => ({ lost: 1 }))).toMatch(/^R+$/);
  });

  it("ignores a single outage", () => {
    expect(new Uplink().run(10, (_, second) => ({ lost: second === 0 ? 45 : 0 }))).toMatch(/^-+$/);
  });

  it("does not start behind a full queue", () => {
    expect(new Uplink().run(60, () => ({ lost: 7, roundTrip: 340 }))).toMatch(/^-+$/);
  });

  it("stays on through jitter", () => {
    expect(new Uplink().run(60, (_, i) => ({ lost: 7, roundTrip: i % 3 === 2 ? 200 : 60 }))).toMatch(/^-R+$/);
  });

  it.each([
    ["fills a queue", (on: boolean) => ({ lost: 4, roundTrip: on ? 340 : 40 })],
    ["exceeds a rate limit", (on: boolean) => ({ lost: on ? 20 : 4 })],
  ])("stops when it %s, and retries ever more rarely", (_, conditions) => {
    expect(new Uplink().run(80, conditions)).toMatch(/^-RRR-{10}RRR-{20}RRR-{40}$/);
  });

  it("resumes if the added loss was not its own", () => {
    const uplink = new Uplink();
    uplink.run(10, () => ({ lost: 3 }));
    expect(uplink.run(60, () => ({ lost: 15 }))).toMatch(/^RR---R+$/);
  });

  it("doubles music at 128 kbit/s, but not at 256", () => {
    const uplink = new Uplink();
    expect(uplink.run(10, () => ({ lost: 7, packetSize: 320 }))).toMatch(/^-R+$/);
    expect(uplink.run(30, () => ({ lost: 7, packetSize: 640 }))).toMatch(/^-+$/);
  });
});

describe("a connection with a lossy uplink", () => {
  const section = (mid: number, types: string) =>
    `m=audio 9 UDP/TLS/RTP/SAVPF ${types}\r\na=mid:${mid}\r\na=rtpmap:111 opus/48000/2\r\n` +
    (types.includes("63") ? "a=rtpmap:63 red/48000/2\r\n" : "");
  const PLAIN = section(0, "111 63") + section(1, "111 63");
  const RED = section(0, "63 111") + section(1, "111 63");

  /** Returns the answers applied to a connection that loses 14% for five seconds. */
  async function lose(answer: string, before?: (connection: FakePeerConnection) => void, cipher?: ConnectionCipher) {
    vi.useFakeTimers();
    fakeBrowser();
    const peer = new Peer({}, 1, undefined, () => undefined, cipher);
    const connection = FakePeerConnection.last;
    const applied: string[] = [];
    const start = Date.now();
    const getStats = () => {
      const second = Math.floor((Date.now() - start) / 1_000);
      return Promise.resolve(
        new Map<string, object>([
          ["o", { type: "outbound-rtp", packetsSent: 50 * second, bytesSent: 4_000 * second }],
          ["r", { type: "remote-inbound-rtp", timestamp: second, packetsLost: 7 * second, roundTripTime: 0.04 }],
        ]),
      );
    };
    Object.assign(connection.transceivers[0]!.sender, { getStats });
    Object.assign(connection, {
      setRemoteDescription: ({ sdp }: { sdp: string }) => Promise.resolve(applied.push(sdp)),
    });
    await peer.offer();
    await peer.accept(answer);
    connection.become("connected");
    before?.(connection);
    const monitor = new Monitor(peer, { reach: vi.fn(), dead: vi.fn() });
    await vi.advanceTimersByTimeAsync(5_000);
    monitor.close();
    return { peer, applied };
  }

  it("puts RED first on the microphone only, in later answers too, until it is turned off", async () => {
    const { peer, applied } = await lose(PLAIN);
    await peer.negotiate(() => Promise.resolve({ answer: PLAIN }), { iceRestart: true });
    await peer.setRedundancy(false);
    expect(applied).toEqual([PLAIN, RED, RED, PLAIN]);
  });

  it("changes nothing if the server does not accept RED", async () => {
    expect((await lose(section(0, "111") + section(1, "111 63"))).applied).toHaveLength(1);
  });

  it("changes nothing if RED cannot be encrypted", async () => {
    const cipher = {
      encrypt: vi.fn(),
      decrypt: vi.fn(),
      setOccupant: vi.fn(),
      encryptsRed: () => false,
      isStale: () => false,
    };
    expect((await lose(PLAIN, undefined, cipher)).applied).toEqual([PLAIN]);
  });

  it("does not apply the old answer to an unanswered offer", async () => {
    const { peer, applied } = await lose(PLAIN, (connection) => (connection.signalingState = "have-local-offer"));
    expect(applied).toEqual([PLAIN]);
    await peer.negotiate(() => Promise.resolve({ answer: PLAIN }), { iceRestart: true });
    expect(applied).toEqual([PLAIN, RED]);
  });
});
