import { describe, expect, it, vi } from "vitest";
import vectors from "../../../../docs/protocol/encryption-vectors.json";
import type { Source } from "../../src/core/protocol.js";
import { decode, encode, type Bytes } from "../../src/encryption/crypto/bytes.js";
import { deriveCallKeys } from "../../src/encryption/call-agreement.js";
import { FrameCipher } from "../../src/encryption/frames/frame-cipher.js";
import { decodeHeader, encodeHeader, SFrameKey } from "../../src/encryption/frames/sframe.js";
import { SlotState } from "../../src/encryption/frames/slot-binding.js";
import { hashName, openDeclaration, sealDeclaration } from "../../src/encryption/declaration.js";
import { DECLARATION_WAIT, MemberNames } from "../../src/encryption/member-names.js";
import { participant } from "../fakes/server.js";
import { Keyring, type Member, type Purpose } from "../../src/encryption/keyring.js";
import { openCaption, openText, sealChat, sealWhisper } from "../../src/encryption/message-cipher.js";
import type { KeyPair } from "../../src/encryption/crypto/primitives.js";
import { generateRoomKey, isRoomKey } from "../../src/encryption/room-key.js";

const asAda = { id: "ada", name: vectors.declarations[0]!.name };
const hex = (text: string): Bytes => Uint8Array.from(text.match(/../gu) ?? [], (byte) => parseInt(byte, 16));

describe("SFrame with the vectors of RFC 9605, appendix C", () => {
  it.each([
    [0, 0, "00"],
    [0, 1, "01"],
    [0, 0xff, "08ff"],
    [0, 0x100, "090100"],
    [0, 0xffffff, "0affffff"],
    [0, 0xffffffffffff, "0dffffffffffff"],
    [1, 0xff, "18ff"],
    [0xff, 0, "80ff"],
    [0x100, 0x10000, "9a0100010000"],
    [0x100000000, 1, "c10100000000"],
    [0x123, 0x4567, "9901234567"],
  ])("encodes key ID %i and counter %i", (keyId, counter, header) => {
    expect(encodeHeader(keyId, counter)).toEqual(hex(header));
    expect(decodeHeader(hex(header))).toEqual({ keyId, counter, length: header.length / 2 });
  });

  it.each(["", "99012345", "0fffffffffffffffff"])("rejects the truncated or oversized header %j", (header) => {
    expect(decodeHeader(hex(header))).toBeUndefined();
  });

  it("encrypts and decrypts with cipher suite 4", async () => {
    const key = await SFrameKey.derive(hex("000102030405060708090a0b0c0d0e0f"), 0x123);
    const [metadata, plaintext] = [
      hex("4945544620534672616d65205747"),
      hex("64726166742d696574662d736672616d652d656e63"),
    ];
    const ciphertext = hex("9901234567b7412c2513a1b66dbb48841bbaf17f598751176ad847681a69c6d0b091c07018ce4adb34eb");
    expect(await key.encrypt(0x4567, metadata, plaintext)).toEqual(ciphertext);
    expect(await key.decrypt(decodeHeader(ciphertext)!, metadata, ciphertext)).toEqual(plaintext);
    expect(await key.decrypt(decodeHeader(ciphertext)!, metadata.subarray(1), ciphertext)).toBeUndefined();
  });
});

async function pairOf({ privateKey: d, publicKey }: { privateKey: string; publicKey: string }): Promise<KeyPair> {
  const point = decode(publicKey);
  const jwk = { kty: "EC", crv: "P-256", d, x: encode(point.subarray(1, 33)), y: encode(point.subarray(33)) };
  return {
    publicKey: point,
    privateKey: await crypto.subtle.importKey("jwk", jwk, { name: "ECDH", namedCurve: "P-256" }, false, ["deriveBits"]),
  };
}

async function keyrings(): Promise<[Keyring, Keyring, Keyring]> {
  const pairs = [...(await Promise.all(vectors.members.map(pairOf))), undefined];
  return (await Promise.all(pairs.map((pair) => Keyring.create(vectors.roomKey, vectors.room, pair)))) as [
    Keyring,
    Keyring,
    Keyring,
  ];
}

function membersFor(keyring: Keyring): Promise<Member[]> {
  return Promise.all(
    vectors.members.map(async ({ user, keyPackage }) => (await keyring.verify(user, decode(keyPackage)))!),
  );
}

describe("the key schedule with the vectors of docs/protocol", () => {
  it("derives the key ID, member IDs and key packages", async () => {
    const all = await keyrings();
    for (const [i, { user, memberId, keyPackage }] of vectors.members.entries()) {
      expect([all[i]!.keyId, all[i]!.id, encode(await all[i]!.keyPackage(user))]).toEqual([
        vectors.keyId,
        memberId,
        keyPackage,
      ]);
    }
  });

  it("rejects a key package of another user, key or room", async () => {
    const keyPackage = decode(vectors.members[0]!.keyPackage);
    expect(await (await keyrings())[1].verify("ben", keyPackage)).toBeUndefined();
    expect(await (await Keyring.create(generateRoomKey(), vectors.room)).verify("ada", keyPackage)).toBeUndefined();
    expect(await (await Keyring.create(vectors.roomKey, "other")).verify("ada", keyPackage)).toBeUndefined();
  });

  it.each(vectors.commitsByAda)(
    "opens a commit for $purpose, and only as that",
    async ({ purpose, epoch, secret, commit }) => {
      const [ada, ben, outsider] = await keyrings();
      const open = async (keyring: Keyring, as = purpose, number = epoch) =>
        keyring.openCommit(as as Purpose, number, commit, await membersFor(keyring));
      expect(await open(ada)).toMatchObject({ secret: decode(secret), index: 0 });
      expect(await open(ben)).toMatchObject({ secret: decode(secret), index: 1 });
      expect([await open(outsider), await open(ben, "text whisper"), await open(ben, purpose, epoch + 256)]).toEqual([
        undefined,
        undefined,
        undefined,
      ]);
    },
  );

  it("opens chat for everyone and a whisper for its recipient", async () => {
    const [ada, ben, third] = await keyrings();
    const { chatByAda: chat, whisperByAdaToBen: whisper } = vectors;
    for (const sealed of [chat.sealed, await sealChat(ada, asAda, chat.text)]) {
      expect(await openText(third, "ada", sealed)).toMatchObject({ text: chat.text, whisper: false });
      expect(await openText(third, "ben", sealed)).toBeUndefined();
    }
    for (const sealed of [whisper.sealed, await sealWhisper(ada, asAda, (await membersFor(ada))[1]!, whisper.text)]) {
      expect(await openText(ben, "ada", sealed)).toMatchObject({ text: whisper.text, whisper: true });
      expect(await openText(third, "ada", sealed)).toBeUndefined();
    }
    for (const forged of ["Hello", "e2ee1:", "e2ee1:!", chat.sealed.slice(0, -2)])
      expect(await openText(ben, "ada", forged)).toBeUndefined();
  });

  it("makes and opens declarations", async () => {
    const all = await keyrings();
    const members = await membersFor(all[2]);
    for (const [i, { user, name, capabilities, sequence, declaration }] of vectors.declarations.entries()) {
      const declared = { capabilities, sequence, nameHash: await hashName(name) };
      expect(await sealDeclaration(all[i]!, user, declared)).toBe(declaration);
      expect(await openDeclaration(all[2], members[i]!, declaration)).toEqual(declared);
      expect(await openDeclaration(all[2], members[1 - i]!, declaration)).toBeUndefined();
    }
  });

  it.each([
    ["bothDeclared", 2],
    ["benUndeclared", 1],
  ] as const)("derives the room's code: %s", async (which, declared) => {
    const [ada] = await keyrings();
    const members = await membersFor(ada);
    const participants = vectors.declarations.map(({ user, name, declaration }, i) =>
      participant(user, { user, name, attributes: i < declared ? { e2ee: declaration } : {} }),
    );
    const names = new MemberNames();
    const examine = () => names.examine(ada, participants, new Map(members.map((member) => [member.user, member])));
    await examine();
    const later = vi.spyOn(performance, "now").mockReturnValue(performance.now() + DECLARATION_WAIT);
    const examined = await examine();
    later.mockRestore();
    const epoch = (await ada.openCommit("room", 259, vectors.commitsByAda[0]!.commit, members))!;
    expect(await ada.code(epoch, (await examined.hash(epoch.memberIds))!)).toBe(vectors.codesOfEpoch259[which]);
  });

  it("finds the name in the nonce of a message, and none in an older client's", async () => {
    const [, ben] = await keyrings();
    const chat = await openText(ben, "ada", vectors.namedChatByAda.sealed);
    const caption = await openCaption(ben, "ada", vectors.namedCaptionByAda.sealed);
    expect([chat?.text, caption?.text]).toEqual([vectors.namedChatByAda.text, vectors.namedCaptionByAda.text]);
    for (const { isFrom } of [chat!, caption!])
      expect([await isFrom!(asAda.name), await isFrom!("Ben")]).toEqual([true, false]);
    expect((await openText(ben, "ada", vectors.chatByAda.sealed))!.isFrom).toBeUndefined();
  });

  it.each(vectors.framesByBenInEpoch259)(
    "encrypts and decrypts $name",
    async ({ source, counter, plaintext, ciphertext }) => {
      const cipher = new FrameCipher({ [source]: counter });
      cipher.setKeys({
        epochs: [{ number: 259, secret: decode(vectors.commitsByAda[0]!.secret) }],
        sending: { epoch: 259, index: 1 },
      });
      expect(await cipher.encrypt(source as Source, decode(plaintext))).toEqual(decode(ciphertext));
      const isVideo = source === "camera" || source === "screen";
      const origin = { connection: 1, slot: new SlotState() };
      origin.slot.set({ sender: "ben", source });
      cipher.setKeys({ epochs: [{ number: 259, secret: decode(vectors.commitsByAda[0]!.secret) }] });
      expect(
        await (isVideo
          ? cipher.decryptVideo(origin, decode(ciphertext))
          : cipher.decryptOpus(origin, decode(ciphertext))),
      ).toEqual(decode(plaintext));
    },
  );

  it("derives a call's secret and code on both sides", async () => {
    const [ada, ben] = (await Promise.all(vectors.members.map(pairOf))) as [KeyPair, KeyPair];
    const { room, secret, code, indexOfAda } = vectors.call;
    expect(await deriveCallKeys(room, ada, ben.publicKey)).toEqual({ secret: decode(secret), code, index: indexOfAda });
    expect(await deriveCallKeys(room, ben, ada.publicKey)).toEqual({
      secret: decode(secret),
      code,
      index: 1 - indexOfAda,
    });
  });

  it("recognizes room keys", () => {
    expect(generateRoomKey()).toMatch(/^[\w-]{22}$/u);
    const key = vectors.roomKey;
    expect([key, key.slice(1), `${key}A`, `${key.slice(1)}.`, ""].map(isRoomKey)).toEqual([
      true,
      false,
      false,
      false,
      false,
    ]);
  });
});
