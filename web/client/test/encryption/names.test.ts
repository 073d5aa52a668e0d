import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Credentials } from "../../src/core/credentials.js";
import type { Caption, Message, Participant } from "../../src/core/protocol.js";
import { encode, utf8 } from "../../src/encryption/crypto/bytes.js";
import { EncryptedChat } from "../../src/encryption/encrypted-chat.js";
import type { FrameKeys } from "../../src/encryption/frames/messages.js";
import type { FrameWorker } from "../../src/encryption/frames/frame-worker.js";
import { GroupAgreement } from "../../src/encryption/group-agreement.js";
import { Keyring } from "../../src/encryption/keyring.js";
import { OwnName } from "../../src/encryption/own-name.js";
import { generateRoomKey } from "../../src/encryption/room-key.js";
import { WhisperKeys } from "../../src/encryption/whisper-keys.js";
import { FakeRoom, seeded, Side } from "./fake-room.js";
import { OlderClient } from "./older-client.js";

vi.setConfig({ testTimeout: 60_000 });

type Client = Side<GroupAgreement>;
const key = generateRoomKey();
let room: FakeRoom;

beforeEach(() => {
  vi.useFakeTimers();
  room = new FakeRoom();
});
afterEach(() => vi.useRealTimers());

/** WebCrypto runs in real time. Each poll advances the fake clock by its interval. */
const until = (condition: () => boolean) => vi.waitUntil(condition, { interval: 20, timeout: 50_000 });

async function meet<const T extends string[]>(...users: T): Promise<{ [K in keyof T]: Client }> {
  const sides: Client[] = [];
  for (const user of users) {
    const side = new Side<GroupAgreement>(user, room);
    side.agreement = new GroupAgreement(await Keyring.create(key, "tea"), side, side.handlers);
    await room.join(side);
    sides.push(side);
  }
  await agree(...sides);
  return sides as { [K in keyof T]: Client };
}

async function agree(...sides: Client[]): Promise<void> {
  await Promise.all(sides.map(({ agreement }) => agreement.settled()));
  await until(() => sides.every(({ status }) => status.code !== undefined && status.code === sides[0]!.status.code));
}

/** Makes the server lie to one client about the participants with these IDs. */
async function lie(to: Client, changes: Record<string, Partial<Participant>>): Promise<void> {
  to.alter = (participants) => participants.map((one) => ({ ...one, ...changes[one.id] }));
  to.agreement.roomChanged();
  await to.agreement.settled();
}

const listed = (user: string) => room.participants.find(({ id }) => id === user)!;
const shown = ({ agreement, handlers }: Client) => handlers.room().participants.map((p) => agreement.names.shown(p));
const message = (seq: number, id: string, name: string, text: string): Message => ({
  id: `m${seq}`,
  seq,
  participant: id,
  user: { id, name },
  text,
  time: seq,
});

function whispersOf({ agreement }: Client): { keys: WhisperKeys; frames: FrameKeys[] } {
  const frames: FrameKeys[] = [];
  const worker = { createContext: () => ({ setKeys: (keys: FrameKeys) => frames.push(keys), close() {} }) };
  return { keys: new WhisperKeys(agreement, worker as unknown as FrameWorker), frames };
}

describe("names in an encrypted room", () => {
  it("refuses whispers to members whose names were swapped, and keeps showing their own", async () => {
    const [, , cem] = await meet("ada", "ben", "cem");
    const before = shown(cem);
    await lie(cem, { ada: { name: listed("ben").name }, ben: { name: listed("ada").name } });
    expect([cem.status.unverified, shown(cem)]).toEqual([["ada", "ben"], before]);
    const refusal = { code: 409, data: { encryption: "name_mismatch" } };
    await expect(new EncryptedChat(cem.agreement).sealWhisper("cem", "ben", "psst")).rejects.toMatchObject(refusal);
    await expect(whispersOf(cem).keys.create(["ben"])).rejects.toMatchObject(refusal);
  });

  it("shows no name for a member whose name was wrong from the start", async () => {
    await meet("ada");
    room.patch("ada", { name: "Ben" });
    const [cem] = await meet("cem");
    expect([cem.status.unverified, shown(cem)[0]]).toEqual([["ada"], "?"]);
  });

  it("follows a rename, and not its rollback or a removed or borrowed declaration", async () => {
    const [ada, , cem] = await meet("ada", "ben", "cem");
    const [before, ben] = [listed("ada"), listed("ben")];
    await ada.agreement.update({ attributes: { mood: "calm" } });
    await ada.agreement.update({ name: "Ada L" });
    await agree(ada, cem);
    expect([shown(cem)[0], cem.status.unverified, listed("ada").attributes["mood"]]).toEqual([
      "Ada L",
      undefined,
      "calm",
    ]);
    for (const change of [before, { name: ben.name, attributes: {} }, { name: ben.name, attributes: ben.attributes }]) {
      await lie(cem, { ada: change });
      expect([shown(cem)[0], cem.status.unverified, cem.status.older]).toEqual(["Ada L", ["ada"], undefined]);
    }
  });

  it("refuses a whisper to a user whom the server lists under a second name", async () => {
    const [ada] = await meet("ada", "ben");
    room.put("ghost", undefined);
    room.patch("ghost", { user: "ben", name: "Cem" });
    await expect(new EncryptedChat(ada.agreement).sealWhisper("ada", "ben", "psst")).rejects.toMatchObject({
      code: 409,
    });
    expect(shown(ada)[2]).toBe("?");
  });

  it("refuses a whisper to a picked name whose user ID has passed to somebody else, but not after a rename", async () => {
    const [ada, cem] = await meet("ada", "cem");
    const [chat, picked] = [new EncryptedChat(cem.agreement), listed("ada").name];
    await ada.agreement.update({ name: "Ada L" });
    await expect(chat.sealWhisper("cem", "ada", "psst", picked)).resolves.toMatch(/^e2ee1:/u);
    const [ben] = await meet("ada");
    await ben.agreement.update({ name: "Ben" });
    const [dora] = await meet("dora");
    const refused = new EncryptedChat(dora.agreement).sealWhisper("dora", "ada", "psst", picked);
    await expect(refused).rejects.toMatchObject({ data: { encryption: "name_mismatch" } });
    await expect(chat.sealWhisper("cem", "ada", "psst", "Ada L")).rejects.toMatchObject({ code: 409 });
  });

  it("lets a member have the name of another, or one that is not normalized", async () => {
    const [ada, ben] = await meet("ada", "ben");
    for (const name of [listed("ada").name, " Zoe\u0308  A"]) {
      await ben.agreement.update({ name });
      await agree(ada, ben);
      expect([shown(ada)[1], ada.status.unverified, ben.status.renamedTo]).toEqual([name, undefined, undefined]);
    }
  });

  it("does not vouch for a name from the server until the user accepts it", async () => {
    const [ada, ben] = await meet("ada", "ben");
    room.patch("ben", { name: "Ada" });
    await agree(ada, ben);
    expect([ben.status.renamedTo, ada.status.unverified]).toEqual(["Ada", ["ben"]]);
    await ben.agreement.update({ name: "Ada" });
    await agree(ada, ben);
    expect([ben.status.renamedTo, ada.status.unverified]).toEqual([undefined, undefined]);
  });

  const jwt = (claims: object) => `x.${encode(utf8(JSON.stringify(claims)))}.y`;
  it.each<[string, Partial<Credentials>, string, string]>([
    ["a guest", { name: "Ben" }, "Ada", "Ben"],
    ["a guest, as normalized", { name: " Zoe\u0308 \u00a0A\n" }, "Zoë A", "Zoë A"],
    ["a token with a name", { name: "Guest", token: jwt({ name: "Ben" }) }, "Ada", "Ben"],
    ["a token with a name, whatever else the server says", { token: jwt({ name: "Ben" }), signedIn: true }, "A", "Ben"],
    ["a token without a name", { name: "Ben", token: jwt({}) }, "Ada", "Ben"],
    ["an account", { name: "Guest", signedIn: true }, "Ada", "Ada"],
    ["a bot", { name: "Guest", token: "opaque" }, "Ada", "Ada"],
  ])("vouches for the right name of %s", (_, given, announced, expected) => {
    const own = new OwnName(() => ({ name: undefined, token: undefined, signedIn: false, ...given }));
    expect([own.resolve(announced), own.resolve("Eve")]).toEqual([expected, expected]);
  });

  it("binds a voice whisper's indexes and names to its users, and ends it when a name fails", async () => {
    const [ada, ben] = await meet("ada", "ben", "cem");
    const { commit } = await whispersOf(ada).keys.create(["ben"]);
    const { keys, frames } = whispersOf(ben);
    const opened = await keys.open({ id: "a", commit, from: { id: "ada", name: "Cem" }, to: ["ben"], people: [] });
    expect(opened.from().name).toBe(listed("ada").name);
    expect(frames[0]!.epochs[0]!.senders).toEqual([{ id: ada.agreement.keyring.id, name: "ada" }, null]);
    await lie(ben, { ada: { name: "Cem" } });
    await opened.outdated;
  });

  it.each([1, 2, 3])(
    "never shows or whispers to a wrong name while the server swaps, drops, delays and replays (seed %i)",
    async (seed) => {
      const random = seeded(seed);
      const [ada, ben, cem] = await meet("ada", "ben", "cem");
      const chosen = { ada: [listed("ada").name], ben: [listed("ben").name] };
      const past = [listed("ada"), listed("ben")];
      const pick = () => past[random(past.length)]!;
      const chat = new EncryptedChat(cem.agreement);
      for (let step = 0; step < 40; step++) {
        const user = random(2) ? "ada" : "ben";
        if (random(4) === 0) {
          chosen[user].push(`${user} ${step}`);
          await { ada, ben }[user].agreement.update({ name: `${user} ${step}` });
          past.push(listed(user));
        }
        const honest = random(3) === 0;
        const { name, attributes } = honest ? listed(user) : { ...pick(), ...(random(2) && { name: pick().name }) };
        await lie(cem, { [user]: { name, attributes: honest || random(4) ? attributes : {} } });
        const visible = shown(cem)[user === "ada" ? 0 : 1];
        expect(chosen[user]).toContain(visible);
        const sent = await chat.sealWhisper("cem", user, "psst").then(
          () => true,
          () => false,
        );
        expect(sent).toBe(!cem.status.unverified?.includes(user));
        if (sent) expect(visible).toBe(name);
        if (honest) expect(sent).toBe(true);
      }
    },
  );
});

describe("the verification code of a room", () => {
  it("has 30 digits, and changes with the members", async () => {
    const [ada, ben] = await meet("ada", "ben", "cem");
    const { code } = ada.status;
    expect(code).toMatch(/^\d{30}$/u);
    room.leave("cem");
    await agree(ada, ben);
    expect(ada.status.code).not.toBe(code);
  });

  it("differs for a member who is shown another name, list or secret", async () => {
    const [ada, ben] = await meet("ada", "ben", "cem");
    const { code } = ben.status;
    await lie(ada, { cem: { name: "Eve" } });
    expect(ada.status.code).not.toBe(code);
    room.blocked.add("ada");
    await lie(ada, { cem: { keyPackage: "" } });
    expect(ada.status.code).toBeUndefined();
    await lie(ada, {});
    expect(ada.status.code).toBe(code);

    const { keyring, members } = ada.agreement;
    const { epoch } = room.keys!;
    const codes = [];
    for (let i = 0; i < 2; i++) {
      room.keys = { epoch, commit: await keyring.commit("room", epoch, members) };
      await lie(ada, {});
      codes.push(ada.status.code);
    }
    expect(new Set([code, ...codes, undefined]).size).toBe(4);
  });
});

describe("messages and captions", () => {
  it("keep the name of a sender who has left", async () => {
    const [ada, ben] = await meet("ada", "ben");
    const [sender, reader] = [new EncryptedChat(ada.agreement), new EncryptedChat(ben.agreement)];
    const { name } = listed("ada");
    const [one, two] = [await sender.seal("ada", "yes"), await sender.seal("ada", "yes")];
    room.leave("ada");
    await ben.agreement.settled();
    expect(await reader.open(message(1, "ada", name, one))).toEqual(message(1, "ada", name, "yes"));
    expect(await reader.open(message(2, "ada", "Cem", two))).toEqual({
      ...message(2, "ada", "?", "yes"),
      nameCheck: "failed",
    });
  });

  it("are shown once, however often the server sends them", async () => {
    const [ada, ben] = await meet("ada", "ben");
    const [sender, reader] = [new EncryptedChat(ada.agreement), new EncryptedChat(ben.agreement)];
    const { name } = listed("ada");
    const sealed = await sender.seal("ada", "yes");
    const opened = await Promise.all([1, 1, 2].map((seq) => reader.open(message(seq, "ada", name, sealed))));
    expect(opened.map((one) => reader.kindOf(one))).toEqual(["chat", "chat", "unreadable"]);

    reader.renumber();
    const moved = await Promise.all([3, 1].map((seq) => reader.open(message(seq, "ada", name, sealed))));
    expect(moved.map((one) => reader.kindOf(one))).toEqual(["chat", "unreadable"]);
    expect(moved[0]).toMatchObject({ id: "m1", time: 1, seq: 3, text: "yes" });

    const text = await sender.sealCaption("ada", "yes");
    const caption = { id: "c", participant: "ada", user: { id: "ada", name: "Cem" }, text } as Caption;
    expect(await reader.openCaption(caption)).toMatchObject({ text: "yes", user: { name } });
    expect(await reader.openCaption(caption)).toBeUndefined();
  });
});

describe("beside a client of v0.0.3", () => {
  it("shares keys and messages in both directions, and reports it", async () => {
    const older = await OlderClient.create(key, "tea", "old");
    room.put("old", older.keyPackage);
    const [ada] = await meet("ada");
    const { keyPackage = "", name } = listed("ada");
    expect(ada.status.older).toEqual(["old"]);
    expect(ada.agreement.can(ada.agreement.members[0]!, 0xff)).toBe(false);
    expect((await older.openCommit(room.keys!, "ada", keyPackage)).join()).toBe(ada.secret);

    const { secret, keys } = await older.commit(room.keys!.epoch + 1, "ada", keyPackage);
    room.keys = keys;
    room.changed();
    await until(() => ada.secret === secret.join());

    const chat = new EncryptedChat(ada.agreement);
    expect(await older.open("ada", await chat.seal("ada", "hi"))).toEqual({ kind: 0, text: "hi" });
    expect(await older.open("ada", await chat.sealCaption("ada", "hi"))).toEqual({ kind: 2, text: "hi" });
    expect(await older.open("ada", await chat.sealWhisper("ada", "old", "psst"))).toEqual({ kind: 1, text: "psst" });
    expect(await chat.open(message(1, "old", name, await older.sealChat("hi")))).toMatchObject({
      text: "hi",
      nameCheck: "older",
    });
  });

  it("reports a member whose declaration the server removes, whose code then differs", async () => {
    const [ada] = await meet("ada");
    const ben = new Side<GroupAgreement>("ben", room);
    ben.alter = (participants) => participants.map((one) => (one.id === "ada" ? { ...one, attributes: {} } : one));
    ben.agreement = new GroupAgreement(await Keyring.create(key, "tea"), ben, ben.handlers);
    await room.join(ben);
    await until(() => ben.status.code !== undefined);
    expect([ben.status.older, ben.secret]).toEqual([["ada"], ada.secret]);
    expect(ben.status.code).not.toBe(ada.status.code);
  });
});
