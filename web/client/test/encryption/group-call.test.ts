import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Caption } from "../../src/core/protocol.js";
import type { FrameKeys } from "../../src/encryption/frames/messages.js";
import type { EncryptionOptions } from "../../src/encryption/options.js";
import { RoomEncryption } from "../../src/encryption/room-encryption.js";
import { FakeRoom, Side } from "./fake-room.js";
import { settler, supportEncryption, Workers } from "./sending-fakes.js";

vi.setConfig({ testTimeout: 60_000 });

let room: FakeRoom;
let settle: ReturnType<typeof settler>;
let everybody: Party[];
/** Called whenever any party's frame keys have changed. */
let onkeys: () => void;

/** One participant's whole encryption, with a fake worker. */
class Party extends Side<RoomEncryption> {
  readonly states: string[] = [];

  constructor(user: string, options: EncryptionOptions, canEncrypt: boolean) {
    super(user, room);
    const workers = new Workers();
    supportEncryption(canEncrypt);
    const encryptionWorker = () => {
      const worker = workers.create();
      worker.postMessage = ({ keys }: { keys?: FrameKeys }) => {
        this.keys = keys ?? { epochs: [] };
        onkeys();
      };
      return worker;
    };
    this.agreement = new RoomEncryption("call:c1", { encryption: "ask", encryptionWorker, ...options }, undefined, {
      ...this.handlers,
      changed: ({ state }) => this.states.push(state),
    });
  }

  get summary(): string {
    const { state, fallback } = this.agreement.status;
    return fallback ? `${state}, ${fallback}` : state;
  }
}

async function join(user: string, options: EncryptionOptions = { groupCall: true }, canEncrypt = true): Promise<Party> {
  const party = new Party(user, options, canEncrypt);
  await settle();
  await room.join(party);
  everybody.push(party);
  await settle(600);
  await settle(600);
  return party;
}

const summaries = () => everybody.map(({ summary }) => summary);
const codes = () => new Set(everybody.map(({ agreement }) => agreement.status.code));

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("localStorage", undefined);
  settle = settler();
  room = new FakeRoom();
  everybody = [];
  onkeys = () => {};
});

afterEach(() => {
  for (const { agreement } of everybody) agreement.close();
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

describe("a call that grows", () => {
  it.each([
    ["both are notified", true],
    ["only one is notified", false],
  ])("never leaves its two parties without a key if %s", async (_, both) => {
    const [ada, ben] = [await join("ada", {}), await join("ben", {})];
    expect([...codes()]).toEqual([expect.stringMatching(/^\d{6}$/)]);
    const pairSecret = ada.secret;
    const sentWith = new Set<string | undefined>();
    onkeys = () => void sentWith.add(ada.secret).add(ben.secret);
    ada.states.length = ben.states.length = 0;

    ada.agreement.grow();
    if (both) ben.agreement.grow();
    await settle(600);
    await settle(600);
    expect(ada.secret).not.toBe(pairSecret);
    const cem = await join("cem");

    expect([...sentWith].filter((secret) => !ada.knows(secret) || !ben.knows(secret))).toEqual([]);
    expect(new Set([...ada.states, ...ben.states])).toEqual(new Set(["on"]));
    expect(everybody.every((one) => everybody.every((other) => one.hears(other)))).toBe(true);
    expect(cem.knows(pairSecret), "the newcomer gets no earlier key").toBe(false);
    expect([...codes()]).toEqual([expect.stringMatching(/^\d{30}$/)]);
    await settle(11_000);
    expect(ada.knows(pairSecret)).toBe(false);
  });

  it("is recognized by a page that has reloaded", async () => {
    await join("ada");
    const ben = await join("ben", {});
    expect([ben.agreement.isGroupCall, summaries(), codes().size]).toEqual([true, ["on", "on"], 1]);
  });

  it("stays unencrypted without asking again", async () => {
    const [ada, ben] = [await join("ada", {}, false), await join("ben", {})];
    expect(summaries()).toEqual(["off", "off"]);
    ada.states.length = ben.states.length = 0;
    for (const { agreement } of everybody) agreement.grow();
    await join("cem");
    expect(summaries()).toEqual(["off", "off", "off"]);
    expect([...ada.states, ...ben.states].filter((state) => state !== "off")).toEqual([]);
  });
});

describe("a group call", () => {
  it("shows different codes if the server puts its own key in a participant's place", async () => {
    const [ada] = [await join("ada"), await join("ben")];
    const real = room;
    const before = ada.agreement.status.code;
    room = new FakeRoom();
    await join("ada");
    const ben = await join("ben");
    expect(real.participants.map(({ name }) => name)).toEqual(room.participants.map(({ name }) => name));
    expect(ben.agreement.status.code).not.toBe(before);
  });

  it("stays encrypted until everybody has agreed to let in somebody who cannot encrypt", async () => {
    const [ada, ben] = [await join("ada"), await join("ben")];
    const cem = await join("cem", { groupCall: true }, false);
    expect(summaries()).toEqual(["on, ask", "on, ask", "failed, peer_deciding"]);
    expect([ada.agreement.status.withoutKey, cem.agreement.gate.isUndecipherable]).toEqual([["cem"], true]);

    ada.agreement.allowUnencrypted();
    await settle(600);
    expect(summaries()).toEqual(["on, peer_deciding", "on, ask", "failed, peer_deciding"]);
    expect(ada.hears(ben) && ben.hears(ada)).toBe(true);

    ben.agreement.allowUnencrypted();
    await settle(600);
    expect(summaries()).toEqual(["off", "off", "off"]);
    await join("dee");
    expect(summaries()).toEqual(["off", "off", "off", "off"]);

    room.leave("cem");
    everybody.splice(2, 1);
    for (let i = 0; i < 5; i++) await settle(1_000);
    expect([summaries(), codes().size]).toEqual([["on", "on", "on"], 1]);
    await join("eli", { groupCall: true }, false);
    expect(summaries().slice(0, 3), "consent has ended").toEqual(["on, ask", "on, ask", "on, ask"]);
  });

  it("sends nothing unencrypted because of flags that the server has forged", async () => {
    const ada = await join("ada");
    room.put("ghost", "FQ"); // cannot encrypt, agrees, and sends unencrypted
    await settle(600);
    expect([ada.summary, ada.agreement.gate.isOpen]).toEqual(["failed, ask", false]);
  });

  it("stays encrypted if one participant refuses anything else", async () => {
    const ada = await join("ada");
    await join("ben", { groupCall: true, refuseUnencrypted: true });
    await join("cem", { groupCall: true }, false);
    ada.agreement.allowUnencrypted();
    await settle(600);
    expect(summaries()).toEqual(["on, peer_refused", "on, refused", "failed, peer_refused"]);
  });

  it("encrypts captions for its participants, under their speaker's key", async () => {
    const [ada, , cem] = [await join("ada"), await join("ben"), await join("cem")];
    const text = await ada.agreement.callCaptions!.seal("hello");
    const open = (participant: string) => cem.agreement.callCaptions!.open({ participant, text } as Caption);
    expect(text).not.toContain("hello");
    expect(await open("ben")).toBeUndefined();
    expect((await open("ada"))?.text).toBe("hello");
  });
});
