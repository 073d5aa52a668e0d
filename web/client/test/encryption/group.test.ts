import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Message } from "../../src/core/protocol.js";
import { encode } from "../../src/encryption/crypto/bytes.js";
import { EncryptedChat } from "../../src/encryption/encrypted-chat.js";
import { GroupAgreement } from "../../src/encryption/group-agreement.js";
import { Keyring } from "../../src/encryption/keyring.js";
import { generateRoomKey } from "../../src/encryption/room-key.js";
import { FakeRoom, Side } from "./fake-room.js";

vi.setConfig({ testTimeout: 60_000 });

const key = generateRoomKey();
let room: FakeRoom;

beforeEach(() => {
  vi.useFakeTimers();
  room = new FakeRoom();
});
afterEach(() => vi.useRealTimers());

async function join(user: string): Promise<Side<GroupAgreement>> {
  const side = new Side<GroupAgreement>(user, room);
  side.agreement = new GroupAgreement(await Keyring.create(key, "tea"), side, side.handlers);
  await room.join(side);
  return side;
}

/** WebCrypto runs in real time. Each poll advances the fake clock by its interval. */
const until = (condition: () => boolean, interval = 1) => vi.waitUntil(condition, { interval, timeout: 50_000 });

async function inSync(...sides: Side[]): Promise<void> {
  await until(
    () =>
      sides.every(
        ({ keys, secret }) =>
          keys.sending?.epoch === room.keys?.epoch && secret !== undefined && secret === sides[0]!.secret,
      ),
    20,
  );
}

async function meet(...users: string[]): Promise<Side<GroupAgreement>[]> {
  const sides = [];
  for (const user of users) {
    sides.push(await join(user));
    await inSync(...sides);
  }
  return sides;
}

async function advance(milliseconds: number, ...sides: Side<GroupAgreement>[]): Promise<void> {
  await Promise.all(sides.map(({ agreement }) => agreement.settled()));
  await vi.advanceTimersByTimeAsync(milliseconds); // also lets real I/O complete
  await Promise.all(sides.map(({ agreement }) => agreement.settled()));
}

describe("the key agreement of a room", () => {
  it("gives people who join at once one secret and distinct indexes", async () => {
    const sides = await Promise.all(["ada", "ben", "cem", "dora", "eli"].map(join));
    await inSync(...sides);
    expect(new Set(sides.map(({ keys }) => keys.sending!.index)).size).toBe(5);
    await until(() => sides.every(({ status }) => status.code !== undefined));
    const { code } = sides[0]!.status;
    expect(sides.map(({ status }) => status)).toEqual(sides.map(() => ({ state: "on", withoutKey: [], code })));
  });

  it("gives a newcomer no earlier secret", async () => {
    const [ada] = await meet("ada");
    const earlier = ada!.secret;
    const ben = await join("ben");
    await inSync(ada!, ben);
    expect(ben.keys.epochs.map(({ secret }) => secret.join())).not.toContain(earlier);
  });

  it("rotates when someone leaves, while the others keep hearing each other", async () => {
    const [ada, ben, cem] = await meet("ada", "ben", "cem");
    room.leave("cem");
    let gaps = 0;
    while (cem!.hears(ada!) || cem!.hears(ben!)) {
      await advance(10, ada!, ben!);
      if (!ada!.hears(ben!) || !ben!.hears(ada!)) gaps++;
    }
    expect(gaps).toBe(0);
    await advance(10_000, ada!, ben!);
    expect(ada!.hears(cem!)).toBe(false);
  });

  it("lets the next member rotate if the first cannot", async () => {
    const [ada, ben, cem] = await meet("ada", "ben", "cem");
    room.blocked.add("ada");
    room.leave("cem");
    await until(() => !cem!.hears(ada!) && !cem!.hears(ben!), 20);
    expect(room.rotations.at(-1)).toBe("ben");
    await inSync(ada!, ben!);
  });

  it("keeps sending although the 15 earliest members do not rotate", async () => {
    for (let i = 0; i < 16; i++)
      room.put(`u${i}`, encode(await (await Keyring.create(key, "tea")).keyPackage(`u${i}`)));
    const [ada] = await meet("ada");
    const before = ada!.secret;
    room.leave("u15");
    const states = new Set<string>();
    await until(() => (states.add(ada!.status.state), ada!.secret !== before), 50);
    expect([...states, ada!.status.state]).toEqual(["on", "on"]);
  });

  it("starts over as a newcomer with another keyring", async () => {
    const [ada, ben] = await meet("ada", "ben");
    ada!.agreement.setKeyring(await Keyring.create(generateRoomKey(), "tea"));
    expect([ada!.keys, ada!.status.state]).toEqual([{ epochs: [] }, "pending"]);
    ben!.agreement.close();
    room.put("ada", (await ada!.agreement.joinParams("ada")).keyPackage);
    await until(() => ada!.status.code !== undefined, 20);
    expect([ada!.status.withoutKey, ben!.hears(ada!)]).toEqual([["ben"], false]);
  });

  it("stops sending if the server withholds the rotation", async () => {
    const [ada] = await meet("ada", "ben");
    room.blocked.add("ada");
    room.leave("ben");
    await advance(9_000, ada!);
    expect(ada!.status.state).toBe("on");
    await until(() => ada!.secret === undefined, 20);
    expect(ada!.status.state).toBe("pending");
  });

  it("does not go back to a replayed commit that includes a departed member", async () => {
    const [ada, ben] = await meet("ada", "ben");
    const old = room.keys;
    room.leave("ben");
    await until(() => !ben!.hears(ada!), 20);
    room.blocked.add("ada");
    room.keys = old;
    room.changed();
    await advance(2_000, ada!);
    expect(ben!.hears(ada!)).toBe(false);
  });

  it("gives no secret to a participant whom the server adds, and names them", async () => {
    const [ada] = await meet("ada");
    const { epoch } = room.keys!;
    room.put("eve", encode(await (await Keyring.create(generateRoomKey(), "tea")).keyPackage("eve")));
    room.put("copy", room.participants[0]!.keyPackage);
    await advance(5_000, ada!);
    expect(ada!.status).toEqual({ state: "on", withoutKey: ["eve", "copy"], code: expect.any(String) });
    expect(room.keys!.epoch).toBe(epoch);
  });

  it.each([
    ["a reload", () => join("ben")],
    ["an invalid commit", () => void (room.keys = { epoch: room.keys!.epoch + 1, commit: "AAAA" })],
    ["a server restart", () => void (room.keys = undefined)],
  ])("agrees on a new secret after %s", async (_, disturb) => {
    const [ada, ben] = await meet("ada", "ben");
    const before = ada!.secret;
    const now = (await disturb()) ?? ben!;
    room.changed();
    await until(() => ada!.secret !== before, 20);
    await inSync(ada!, now);
  });
});

describe("encrypted chat", () => {
  it("fills a page of history past whispers and forged messages", async () => {
    const [ada, ben, cem] = (await meet("ada", "ben", "cem")).map(({ agreement }) => new EncryptedChat(agreement));
    const texts = [
      await ada!.seal("ada", "one"),
      await ada!.seal("ada", "two"),
      await ada!.sealWhisper("ada", "ben", "psst"),
      "forged",
      await ada!.seal("ada", "three"),
    ];
    const stored = texts.map((text, i): Message => ({
      id: `m${i}`,
      seq: i + 1,
      participant: "ada",
      user: { id: "ada", name: "Ada" },
      text,
      time: i,
    }));
    const page = await cem!.history({ limit: 2 }, ({ before = Infinity, limit = 200 }) =>
      Promise.all(
        stored
          .filter(({ seq }) => seq < before)
          .slice(-limit)
          .map((m) => cem!.open(m)),
      ),
    );
    expect(cem!.visible(page).map(({ text }) => text)).toEqual(["two", "three"]);
    expect(page.map(({ text }) => text)).not.toContain("psst");
    expect(ben!.kindOf(await ben!.open(stored[2]!))).toBe("whisper");
  });

  it("rejects what the server would reject in plaintext, and whispers to outsiders", async () => {
    const chat = new EncryptedChat((await meet("ada"))[0]!.agreement);
    await expect(chat.seal("ada", "")).rejects.toMatchObject({ code: 400 });
    await expect(chat.seal("ada", "😀".repeat(4_001))).rejects.toMatchObject({ code: 413 });
    await expect(chat.sealWhisper("ada", "ben", "psst")).rejects.toMatchObject({ reason: "offline" });
    expect((await chat.sealWhisper("ada", "ada", "😀".repeat(4_000))).length).toBeLessThan(22_000);
  });
});
