import { describe, expect, it, vi } from "vitest";
import { concat, decode, encode, randomBytes } from "../../src/encryption/crypto/bytes.js";
import { CallAgreement } from "../../src/encryption/call-agreement.js";
import { generateKeyPair } from "../../src/encryption/crypto/primitives.js";
import { FakeRoom, Side } from "./fake-room.js";

vi.setConfig({ testTimeout: 60_000 });

async function join(
  room: FakeRoom,
  user: string,
  { required = false, ready = true } = {},
): Promise<Side & { downgrades: number }> {
  const side = Object.assign(new Side(user, room), { downgrades: 0 });
  side.agreement = new CallAgreement("call:1", required, side, {
    ...side.handlers,
    ready: Promise.resolve(ready),
    downgrade: () => side.downgrades++,
  });
  await room.join(side);
  return side;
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

  it("goes on unencrypted on both sides if one cannot encrypt", async () => {
    const room = new FakeRoom();
    const sides = await Promise.all([join(room, "ada"), join(room, "ben", { ready: false })]);
    await until(() => room.participants.every(({ keyPackage }) => keyPackage === undefined));
    expect(sides.map(({ status, downgrades, secret }) => [status.state, downgrades, secret])).toEqual([
      ["off", 1, undefined],
      ["off", 1, undefined],
    ]);
  });

  it.each(["it is required", "the call has been encrypted"])("stays silent instead if %s", async (why) => {
    const room = new FakeRoom();
    const ada = await join(room, "ada", { required: why === "it is required" });
    if (why !== "it is required") await agreed(ada, await join(room, "ben"));
    room.leave("ben");
    room.put("ben", undefined);
    await until(() => ada.status.state === "failed");
    expect([ada.status.withoutKey, ada.downgrades, ada.secret]).toEqual([["ben"], 0, undefined]);
  });
});
