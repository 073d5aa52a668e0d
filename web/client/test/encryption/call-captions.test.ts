import { expect, test } from "vitest";
import type { Caption } from "../../src/core/protocol.js";
import { CallCaptions, deriveCaptionKeys } from "../../src/encryption/call-captions.js";
import { decode, randomBytes } from "../../src/encryption/crypto/bytes.js";
import type { Sending } from "../../src/encryption/sending.js";
import { participant } from "../fakes/server.js";

const secret = randomBytes(16);
const participants = [participant("ada"), participant("ben")];

async function side(selfId: "ada" | "ben", sending: Sending = "ciphertext", shared = secret): Promise<CallCaptions> {
  const keys = await deriveCaptionKeys(shared, selfId === "ada" ? 0 : 1);
  return new CallCaptions({
    sending: () => sending,
    keys: () => keys,
    room: () => ({ selfId, participants, keys: undefined }),
  });
}

function from(speaker: string, text: string): Caption {
  return { id: "1", participant: speaker, user: { id: "forged", name: "Forged" }, text, final: true, time: 0 };
}

test("both sides read a caption once, under its speaker's name", async () => {
  const [ada, ben] = [await side("ada"), await side("ben")];
  const sealed = await ada.seal("你好");
  const user = { id: participants[0]!.user, name: participants[0]!.name };
  for (const reader of [ada, ben]) {
    expect(await reader.open(from("ben", sealed))).toBeUndefined();
    expect(await reader.open(from("ada", sealed))).toMatchObject({ text: "你好", user, by: user });
    expect(await reader.open(from("ada", sealed))).toBeUndefined();
  }
});

test("it reads a caption that Node's crypto module sealed by the specification", async () => {
  const ada = await side("ada", "ciphertext", decode("CYuSvR37p8flR8vRyXyfNQ"));
  const sealed = "e2ee1:_sqpJ_2AbrTStEJAkTh-7L1yszeF-ZlNNUTTZdi5zHmA";
  expect(await ada.open(from("ben", sealed))).toMatchObject({ text: "hello" });
});

test("an encrypted call shows no plain text, and none of another key", async () => {
  const ben = await side("ben");
  const earlier = await (await side("ada", "ciphertext", randomBytes(16))).seal("old");
  for (const text of ["from the server", earlier]) expect(await ben.open(from("ada", text))).toBeUndefined();
});

test("captions are plain only while media is, and stop when it stops", async () => {
  const [plain, silent] = [await side("ben", "plaintext"), await side("ben", "nothing")];
  const sealed = await (await side("ada")).seal("hello");
  expect(await plain.seal("hello")).toBe("hello");
  expect([await plain.open(from("ada", "hello")), await plain.open(from("ada", sealed))]).toEqual([
    from("ada", "hello"),
    undefined,
  ]);
  await expect(silent.seal("hello")).rejects.toThrow("no encryption keys");
  for (const text of ["hello", sealed]) expect(await silent.open(from("ada", text))).toBeUndefined();
});
