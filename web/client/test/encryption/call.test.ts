import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { concat, decode, encode, randomBytes } from "../../src/encryption/crypto/bytes.js";
import { CallAgreement } from "../../src/encryption/call-agreement.js";
import { generateKeyPair } from "../../src/encryption/crypto/primitives.js";
import type { EncryptionOptions } from "../../src/encryption/options.js";
import { RoomEncryption } from "../../src/encryption/room-encryption.js";
import { FakeRoom, Side } from "./fake-room.js";
import { settler, supportEncryption, Workers, type Loading } from "./sending-fakes.js";

vi.setConfig({ testTimeout: 60_000 });

async function join(room: FakeRoom, user: string): Promise<Side> {
  const side = new Side<CallAgreement>(user, room);
  side.agreement = new CallAgreement("call:1", side, side.handlers);
  side.agreement.show("exchange", true);
  await room.join(side);
  return side;
}

/** Joins with the state machine around the key agreement. */
async function enter(room: FakeRoom, user: string, options: EncryptionOptions = {}, loading: Loading = "works") {
  supportEncryption(true);
  const [side, workers] = [new Side<RoomEncryption>(user, room), new Workers(loading)];
  const handlers = { ...side.handlers, changed: side.handlers.status };
  side.agreement = new RoomEncryption("call:1", { ...options, encryptionWorker: workers.create }, undefined, handlers);
  await room.join(side);
  return Object.assign(side, { workers });
}

const until = (condition: () => boolean) => vi.waitUntil(condition, { interval: 1, timeout: 30_000 });
const agreed = (a: Side, b: Side) => until(() => a.status.state === "on" && a.hears(b) && b.hears(a));
const packageOf = (room: FakeRoom, user: string) =>
  decode(room.participants.find(({ id }) => id === user)?.keyPackage ?? "");

describe("the key agreement of a call", () => {
  it("shows both sides one code, and a new secret after each reload", async () => {
    const room = new FakeRoom();
    const ada = await join(room, "ada");
    const secrets = new Set();
    for (let i = 0; i < 3; i++) {
      const ben = await join(room, "ben");
      await agreed(ada, ben);
      expect(ada.status).toEqual({ state: "on", code: ben.status.code, withoutKey: [] });
      expect(ada.status.code).toMatch(/^\d{6}$/u);
      expect(ada.keys.sending!.index + ben.keys.sending!.index).toBe(1);
      secrets.add(ada.secret);
    }
    expect(secrets.size).toBe(3);
  });

  it("settles when both sides reload in the middle of the exchange", async () => {
    const room = new FakeRoom();
    await Promise.all([join(room, "ada"), join(room, "ben")]);
    await join(room, "ben");
    const [ada, ben] = await Promise.all([join(room, "ada"), join(room, "ben")]);
    await agreed(ada, ben);
    expect(ada.status.code).toBe(ben.status.code);
  });

  it("shows different codes if the server swaps the keys for its own", async () => {
    const [left, right] = [new FakeRoom(), new FakeRoom()];
    const [ada, falseBen, falseAda, ben] = await Promise.all([
      join(left, "ada"),
      join(left, "ben"),
      join(right, "ada"),
      join(right, "ben"),
    ]);
    await Promise.all([agreed(ada, falseBen), agreed(ben, falseAda)]);
    expect(ada.hears(ben)).toBe(false);
    expect(ada.status.code).not.toBe(ben.status.code); // but for one run in a million
  });

  it("hides its key until the peer has committed, and rejects a key chosen afterwards", async () => {
    const room = new FakeRoom();
    const ada = await join(room, "ada");
    const hash = packageOf(room, "ada");
    expect(hash).toHaveLength(32);
    const commitment = randomBytes(32);
    room.put("ben", encode(commitment));
    await until(() => packageOf(room, "ada").length > 32);
    room.put("ben", encode(concat(commitment, hash, (await generateKeyPair()).publicKey)));
    await until(() => ada.status.state === "failed");
    expect(ada.secret).toBeUndefined();
  });

  it("reveals each key to one commitment, and only 20 keys", async () => {
    const room = new FakeRoom();
    const ada = await join(room, "ada");
    const revealed = new Set<string>();
    while (ada.status.state !== "failed") {
      const commitment = encode(randomBytes(32));
      room.put("ben", commitment);
      await until(
        () => encode(packageOf(room, "ada").subarray(32, 64)) === commitment || ada.status.state === "failed",
      );
      revealed.add(encode(packageOf(room, "ada").subarray(64)));
    }
    expect(revealed.size).toBe(20);
  });

  it("derives no secret twice if the server hides the peer's key package for a while", async () => {
    const room = new FakeRoom();
    const [ada, ben] = [await join(room, "ada"), await join(room, "ben")];
    await agreed(ada, ben);
    const before = ada.secret;
    room.put("ben", undefined);
    await until(() => ada.secret !== before);
    await agreed(ada, ben);
    expect(ada.secret).not.toBe(before);
  });
});

describe("the two sides of a call", () => {
  let settle: (milliseconds?: number) => Promise<void>;
  beforeEach(() => {
    vi.useFakeTimers();
    settle = settler();
  });
  afterEach(() => {
    vi.restoreAllMocks();
    vi.useRealTimers();
  });
  async function statuses(sides: Side[], milliseconds = 2_000): Promise<string[]> {
    await settle(milliseconds);
    return sides.map(({ status: { state, cause, fallback } }) => [state, cause, fallback].join(" ").trim());
  }

  it("go on unencrypted by default if one cannot encrypt", async () => {
    const room = new FakeRoom();
    const sides = [await enter(room, "ada"), await enter(room, "ben", {}, "fails")];
    expect(await statuses(sides)).toEqual(["off peer_withdrew", "off worker"]);
    expect(packageOf(room, "ben")).toHaveLength(0);
  });

  it("each ask their user, and encrypt again when they can", async () => {
    const room = new FakeRoom();
    const ada = await enter(room, "ada", { encryption: "ask" });
    const ben = await enter(room, "ben", { encryption: "ask" }, "fails");
    expect(await statuses([ada, ben])).toEqual(["failed peer_failed peer_deciding", "failed worker ask"]);
    ben.agreement.allowUnencrypted();
    expect(await statuses([ada, ben])).toEqual(["failed peer_withdrew ask", "failed worker peer_deciding"]);
    ada.agreement.allowUnencrypted();
    expect(await statuses([ada, ben])).toEqual(["off peer_withdrew", "off worker"]);
    ben.workers.set("works");
    expect(await statuses([ada, ben], 10_000)).toEqual(["on", "on"]);
    expect(ada.status.code).toBe(ben.status.code);
  });

  it("both know that one refuses an unencrypted call", async () => {
    const room = new FakeRoom();
    const sides = [await enter(room, "ada", { refuseUnencrypted: true }), await enter(room, "ben", {}, "fails")];
    expect(await statuses(sides)).toEqual(["failed peer_withdrew refused", "failed worker peer_refused"]);
  });

  it.each(["it is required", "the call has been encrypted"])("stay silent instead if %s", async (why) => {
    const room = new FakeRoom();
    const ada = await enter(room, "ada", why === "it is required" ? { encryption: "required" } : {});
    if (why !== "it is required") expect(await statuses([ada, await enter(room, "ben")])).toEqual(["on", "on"]);
    room.leave("ben");
    room.put("ben", undefined);
    await settle();
    expect(ada.status).toMatchObject({ state: "failed", withoutKey: ["ben"] });
    expect([...ada.workers.made[0]!.keys.values()]).toEqual([{ epochs: [] }]);
  });
});
