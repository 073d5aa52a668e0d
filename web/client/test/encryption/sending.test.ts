/** A real `Client` sends four sources through failures, and what leaves is compared with what its status says. */
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { cases } from "../properties.js";
import { Client } from "../../src/client.js";
import type { RequestFn } from "../../src/connection/rpc-types.js";
import { CallAgreement } from "../../src/encryption/call-agreement.js";
import { encode, randomBytes } from "../../src/encryption/crypto/bytes.js";
import { Keyring } from "../../src/encryption/keyring.js";
import type { EncryptionOptions } from "../../src/encryption/options.js";
import { generateRoomKey } from "../../src/encryption/room-key.js";
import { sendingOf } from "../../src/encryption/sending.js";
import type { Room } from "../../src/room.js";
import { fakeBrowser, fakeCamera, FakeMediaStream, FakeSender, FakeTrack } from "../fakes/browser.js";
import {
  fakeStorage,
  leaving,
  playsPlaintext,
  RelayServer,
  sentBy,
  settler,
  supportEncryption,
  Workers,
  type Loading,
} from "./sending-fakes.js";

const CALL = "call:1";
const SOURCES = 4;
const [CANNOT, REQUIRES, AGREES] = [1, 2, 4];

/** What the peer shows: a real key exchange, nothing, a byte of flags, or an invalid key. */
type PeerStep = "encrypts" | "none" | "garbage" | number;
/** Which memory the next page has: both, only `localStorage`, or only what the program passes. */
type Reload = "same tab" | "other tab" | "storage blocked";

let settle: (milliseconds?: number) => Promise<void>;
let world: World;

/** One user's pages in one room, and an independent record of what the user has seen and chosen. */
class World {
  readonly server: RelayServer;
  readonly workers: Workers;
  readonly violations: string[] = [];
  client!: Client;
  room!: Room;
  readonly #options: EncryptionOptions;
  #peer: CallAgreement | undefined;
  #supported = true;
  #refuses = false;
  #peerOffered = false;
  #wasOn = false;
  #consented = false;

  constructor(name: string, options: EncryptionOptions, loading: Loading = "works") {
    fakeBrowser();
    fakeStorage();
    this.server = new RelayServer(name);
    this.server.onchange = () => this.#peer?.roomChanged();
    this.workers = new Workers(loading);
    this.#options = options;
  }

  get mayBePlain(): boolean {
    const neverOffered = !this.#supported || !this.#peerOffered || this.#options.encryption === undefined;
    return this.#options.key === undefined && !this.#refuses && (this.#consented || (neverOffered && !this.#wasOn));
  }

  async open(supported = true, more: EncryptionOptions = {}): Promise<void> {
    supportEncryption((this.#supported = supported));
    this.client = new Client({ url: "https://voice.example", name: "Ann" });
    const joining = this.client.join(this.server.room.name, {
      ...this.#options,
      ...more,
      refuseUnencrypted: this.#refuses,
      encryptionWorker: this.workers.create,
      microphone: new FakeTrack() as unknown as MediaStreamTrack,
      video: 1,
      slots: 1,
    });
    const room = (this.room = await joining);
    const observe = () => {
      this.#peerOffered ||= room.participants.get("ben")?.keyPackage !== undefined;
      if (room.encryption.state === "on") [this.#wasOn, this.#consented] = [true, false];
    };
    observe();
    room.on("participants", observe);
    room.on("encryption", observe);
    const screen = new FakeMediaStream([new FakeTrack("screen", "video"), new FakeTrack("screen")]);
    await room.setCamera(fakeCamera() as unknown as MediaStreamTrack);
    await room.shareScreen(screen as unknown as MediaStream);
    await settle();
  }

  async reload(how: Reload, supported = true): Promise<void> {
    const memory = this.room.encryptionMemory;
    this.client.suspend();
    if (how === "storage blocked") fakeStorage();
    await this.open(supported, how !== "other tab" && memory ? { encryptionMemory: memory } : {});
    // As it would have been, had it been writable.
    if (how === "storage blocked")
      localStorage.setItem("hubbub.call-encryption", JSON.stringify([[CALL, this.room.encryptionMemory]]));
  }

  async peer(step: PeerStep): Promise<void> {
    this.#peer?.close();
    this.#peer = undefined;
    const { server } = this;
    if (step === "none") return server.showPeer(undefined);
    if (step !== "encrypts") return server.showPeer(encode(step === "garbage" ? randomBytes(40) : Uint8Array.of(step)));
    const peer = new CallAgreement(CALL, undefined, {
      room: () => ({ selfId: "ben", participants: server.room.participants, keys: undefined }),
      request: ((_: string, { keyPackage }: { keyPackage: string }) => {
        if (peer === this.#peer) server.showPeer(keyPackage);
        return Promise.resolve();
      }) as unknown as RequestFn,
      status: () => undefined,
    });
    peer.show("exchange", true);
    const { keyPackage } = await peer.joinParams();
    this.#peer = peer;
    server.showPeer(keyPackage);
  }

  allow(): void {
    this.#consented ||= this.room.encryption.fallback === "ask";
    this.room.allowUnencrypted();
  }

  refuse(refuses: boolean): void {
    this.#refuses = refuses;
    this.#consented &&= !refuses;
    this.room.setRefuseUnencrypted(refuses);
  }

  /** Checks what holds whenever the client is idle. */
  check(): void {
    const shown = sendingOf(this.room.encryption);
    const sent = leaving();
    expect([this.violations, this.room.mediaProblem]).toEqual([[], undefined]);
    expect(sent.filter((kind) => kind !== shown)).toEqual([]);
    // A connection cannot be replaced without signaling.
    if (shown !== "nothing" && this.client.state === "connected") expect(sent).toHaveLength(SOURCES);
    if (shown === "plaintext") expect(this.mayBePlain, "plaintext without consent").toBe(true);
    else expect(playsPlaintext(), "plays plaintext").toBe(false);
    if (this.room.encryption.state === "failed") expect(this.room.encryption.cause).toBeDefined();
    // Earlier releases fall back without asking when they see no key package.
    if (this.#wasOn) expect(this.server.self.keyPackage).toBeDefined();
  }

  async expect(status: object, milliseconds = 0): Promise<void> {
    await settle(milliseconds);
    expect(this.room.encryption).toMatchObject(status);
    this.check();
  }

  async close(): Promise<void> {
    this.#peer?.close();
    await this.client.close();
    await settle();
    vi.clearAllTimers();
  }
}

function start(...options: ConstructorParameters<typeof World>): World {
  return (world = new World(...options));
}

beforeEach(() => {
  vi.useFakeTimers();
  settle = settler();
  // Plaintext must not leave even for a moment between two checks.
  vi.spyOn(FakeSender.prototype, "replaceTrack").mockImplementation(function (this: FakeSender, track) {
    this.track = track;
    if (sentBy(this) === "plaintext" && !world.mayBePlain) world.violations.push(`${track?.label} sent in plaintext`);
    return Promise.resolve();
  });
});

afterEach(async () => {
  await world.close();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

// These take minutes on a busy machine, and one that times out goes on using `world` during the next.
describe("in any sequence of failures, reloads and choices", { timeout: 600_000 }, () => {
  const loading = fc.constantFrom<Loading>("works", "works", "fails", "slow", "throws");
  const peer = fc.oneof(fc.constantFrom<PeerStep>("encrypts", "encrypts", "none", "none", "garbage"), fc.nat(15));
  const reload = fc.constantFrom<Reload>("same tab", "other tab", "storage blocked");
  const tagged = <T extends string, V>(type: T, value: fc.Arbitrary<V>) => value.map((value) => ({ type, value }));
  const failure = fc.oneof(
    tagged("worker", loading),
    tagged("wait", fc.constantFrom(200, 4_000, 16_000)),
    tagged("drop", fc.constantFrom("resume", "failover")),
    tagged("reload", fc.tuple(reload, loading, fc.constantFrom(true, true, true, false))),
  );
  const choice = fc.oneof(tagged("allow", fc.constant(true)), tagged("refuse", fc.constantFrom(true, false, false)));
  // A fallback and a recovery take several steps, which would rarely meet by chance.
  const turn = fc.oneof(tagged("peer", fc.constant<PeerStep>("encrypts")), tagged("fall back", fc.constant(true)));
  const callStep = fc.oneof(failure, tagged("peer", peer), choice, turn);
  type Step = typeof callStep extends fc.Arbitrary<infer T> ? T : never;

  async function run(steps: readonly Step[]): Promise<void> {
    const { server, workers } = world;
    const isCall = server.room.name === CALL;
    for (const { type, value } of steps) {
      if (type === "worker") workers.set(value);
      else if (type === "peer") await world.peer(value);
      else if (type === "fall back") {
        await world.peer("none");
        await settle();
        world.check();
        world.allow();
      } else if (type === "allow") world.allow();
      else if (type === "refuse") world.refuse(value);
      else if (type === "drop" && value === "resume") server.connection.close(1006);
      else if (type === "drop") server.failOver();
      else if (type === "reload") {
        workers.set(value[1]);
        await world.reload(value[0], value[2] || !isCall);
      }
      await settle(type === "wait" ? value : 0);
      world.check();
    }
  }

  /** Once nothing fails, encryption returns without any action of the user. */
  async function heal(): Promise<void> {
    world.workers.set("works");
    await settle(30_000);
    if (world.room.encryption.cause === "browser") await world.reload("same tab");
    if (world.server.room.name === CALL) await world.peer("encrypts");
    await world.expect({ state: "on" }, 2_000);
  }

  it.each([
    ["asks", { encryption: "ask" }, 150],
    ["leaves it to the SDK", {}, 50],
  ] as const)("a call that %s sends what it shows, and plaintext only if it may", async (_, options, numRuns) => {
    const steps = fc.array(callStep, { maxLength: 14, size: "max" });
    const property = fc.asyncProperty(loading, peer, steps, async (first, shown, rest) => {
      await start(CALL, options, first).open();
      await run([{ type: "peer", value: shown }, ...rest]);
      await heal();
    });
    await fc.assert(
      property.afterEach(() => world.close()),
      { numRuns: cases(numRuns) },
    );
  });

  it("an encrypted room sends what it shows, and never plaintext", async () => {
    const steps = fc.array(fc.oneof(failure, failure, choice), { maxLength: 8, size: "max" });
    const property = fc.asyncProperty(loading, steps, async (first, rest) => {
      await start("plans", { key: generateRoomKey() }, first).open();
      await run(rest);
      await heal();
    });
    await fc.assert(
      property.afterEach(() => world.close()),
      { numRuns: cases(30) },
    );
  });
});

describe("a call", () => {
  async function encrypted(options: EncryptionOptions = { encryption: "ask" }): Promise<void> {
    await start(CALL, options).open();
    await world.peer("encrypts");
    await world.expect({ state: "on" });
  }

  it.each(["same tab", "other tab", "storage blocked"] as const)("asks after a reload (%s)", async (how) => {
    await encrypted({});
    world.workers.set("fails");
    await world.reload(how);
    await world.expect({ state: "failed", cause: "worker", fallback: "ask" }, 2_000);
    world.allow();
    await world.expect({ state: "failed", cause: "worker", fallback: "peer_deciding" });
    await world.peer(AGREES);
    await world.expect({ state: "off", cause: "worker" });
    await world.reload(how);
    await world.expect({ state: "off", cause: "worker" }, 2_000);
  });

  it("asks on another device, whose browser cannot encrypt", async () => {
    await encrypted();
    fakeStorage();
    await world.reload("other tab", false);
    await world.expect({ state: "failed", cause: "browser", fallback: "ask" });
  });

  it("is encrypted although the first request for the worker fails", async () => {
    await start(CALL, { encryption: "ask" }, "fails").open();
    await world.peer("encrypts");
    await world.expect({ state: "pending" });
    world.workers.set("works");
    await world.expect({ state: "on" }, 200);
  });

  it("needs new consent once it has been encrypted again", async () => {
    await encrypted();
    for (let i = 0; i < 2; i++) {
      world.allow(); // nobody asked
      await world.peer(CANNOT);
      await world.expect({ state: "failed", cause: "peer_failed", fallback: "peer_deciding" });
      await world.peer("none");
      await world.expect({ state: "failed", cause: "peer_withdrew", fallback: "ask", withoutKey: ["ben"] });
      world.allow();
      await world.expect({ state: "off", cause: "peer_withdrew" });
      await world.peer("encrypts");
      await world.expect({ state: "on" });
    }
  });

  it("works with a peer who never offered encryption, until the user refuses that", async () => {
    await start(CALL, { encryption: "ask" }).open();
    await world.peer("none");
    await world.expect({ state: "off", cause: "peer_unsupported" });
    world.refuse(true);
    await world.expect({ state: "failed", cause: "peer_unsupported", fallback: "refused" });
    expect(world.server.self.keyPackage).toBe(encode(Uint8Array.of(REQUIRES)));
  });

  it("works in a browser that cannot encrypt, until the peer refuses that", async () => {
    await start(CALL, { encryption: "ask" }).open(false);
    await world.peer("encrypts");
    await world.expect({ state: "off", cause: "browser" });
    await world.peer(REQUIRES);
    await world.expect({ state: "failed", cause: "browser", fallback: "peer_refused" });
  });

  it("sends no unencrypted voice whisper while it is encrypted", async () => {
    await start(CALL, { encryption: "ask" }).open();
    await world.peer("none");
    await settle();
    const aside = await world.client.asides.begin(["u-ben"]);
    await settle();
    await aside.speak();
    await world.peer("encrypts");
    await settle();
    expect([world.room.encryption.state, aside.speaking, leaving().includes("plaintext")]).toEqual([
      "on",
      false,
      false,
    ]);
    await expect(aside.speak()).rejects.toMatchObject({ reason: "unheard" });
  });
});

describe("an encrypted room", () => {
  it("is silent while its worker is overdue, and recovers when it starts", async () => {
    await start("plans", { key: generateRoomKey() }, "slow").open();
    await world.expect({ state: "pending" });
    await world.expect({ state: "failed", cause: "worker" }, 17_000);
    world.workers.set("works");
    await world.expect({ state: "on" });
    expect(world.workers.made).toHaveLength(1);
  });

  it("keeps its connection when video is added while the worker fails", async () => {
    await start("plans", { key: generateRoomKey() }, "fails").open();
    await settle(2_000);
    await world.room.showVideo(4);
    await world.expect({ state: "failed", cause: "worker" });
    world.workers.set("works");
    await world.expect({ state: "on" }, 5_000);
  });

  it("holds a voice whisper back until another worker has started", async () => {
    const key = generateRoomKey();
    await start("plans", { key }, "fails").open();
    world.server.showPeer(encode(await (await Keyring.create(key, "plans")).keyPackage("u-ben")));
    await settle(5_000);
    const beginning = world.client.asides.begin(["u-ben"]);
    await settle(5_000);
    const aside = await beginning;
    await settle();
    await expect(aside.speak()).rejects.toMatchObject({ reason: "unheard" });
    expect(leaving()).toEqual([]);
    world.workers.set("works");
    await settle(11_000);
    await aside.speak();
    expect(leaving()).toEqual(Array(SOURCES).fill("ciphertext")); // the whisper in place of the microphone
  });
});
