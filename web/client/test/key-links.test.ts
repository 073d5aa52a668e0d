import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import vectors from "../../../internal/keylink/testdata/vectors.json" with { type: "json" };
import { Client } from "../src/client.js";
import { lookInside } from "../src/connection/http.js";
import type { ClientOptions } from "../src/core/options.js";
import { encode } from "../src/encryption/crypto/bytes.js";
import { resolveJoin } from "../src/encryption/join-link.js";
import { generateRoomKey } from "../src/encryption/room-key.js";
import { hasRoomKey, redactRoomKeys, withoutRoomKeys } from "../src/keylink/find.js";
import { parseRoomLink } from "../src/keylink/room-link.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer } from "./fakes/server.js";
import { cases } from "./properties.js";

const key = "Zk3_pQ7x-Lm9aB2cVt8RhQ";
const address = "https://voice.example/r/plans";
const link = `${address}#k=${key}`;

/** A seeded source of integers below a bound. */
function seeded(seed: number): (below: number) => number {
  return (below) => Math.floor(((seed = (seed * 48_271) % 0x7fffffff) / 0x7fffffff) * below);
}
const randomText = (random: (below: number) => number, length: number) =>
  encode(Uint8Array.from({ length }, () => random(256)));

describe("the recognizer", () => {
  it.each(vectors)("$name", ({ text, stripped, known = [], link }) => {
    expect([hasRoomKey(text, known), withoutRoomKeys(text, known)]).toEqual([stripped !== text, stripped]);
    expect(parseRoomLink(text)).toEqual(link && { ...link, host: link.host || undefined });
    const redacted = redactRoomKeys(text, known);
    expect(hasRoomKey(redacted, known)).toBe(false);
    if (link?.key?.length === 22) expect([stripped, redacted].join()).not.toContain(link.key.slice(8));
  });

  it("repairs and strips links under nested encodings", () => {
    const random = seeded(1);
    const encodings: ((text: string) => string)[] = [
      encodeURIComponent,
      (text) => text.replace(/[&#]/gu, (mark) => (mark === "&" ? "&amp;" : "&#35;")),
      (text) => text.replaceAll("#", "＃").replaceAll("=", "＝").replaceAll("/", "／"),
      (text) => text.replaceAll("k", "k\u200b").replaceAll("_", "\\_"),
      (text) => `https://www.google.com/url?q=${encodeURIComponent(text)}&sa=D`,
      (text) => `see <${text}>.`,
    ];
    for (let i = 0; i < cases(1_000); i++) {
      const key = randomText(random, 16);
      let text = `${address}#k=${key}`;
      for (let depth = random(4); depth > 0; depth--) text = encodings[random(encodings.length)]!(text);
      expect(parseRoomLink(text), text).toMatchObject({ room: "plans", key });
      expect(hasRoomKey(withoutRoomKeys(text, []), [key]), text).toBe(false);
    }
  });

  it("holds back a link from the first character of its key, wherever the line is broken", () => {
    const random = seeded(2);
    for (let i = 0; i < cases(1_000); i++) {
      const typed = `${address}#k=${randomText(random, 16).slice(0, 1 + random(22))}`;
      const at = random(typed.length);
      expect(hasRoomKey(typed, []), typed).toBe(true);
      if (typed.length === link.length)
        expect(hasRoomKey(`${typed.slice(0, at)}\r\n> ${typed.slice(at)}`, []), `${typed} at ${at}`).toBe(true);
    }
  });

  it("passes tokens and ciphertext", () => {
    const random = seeded(3);
    const known = [randomText(random, 16), "planningplanningplanng"];
    const texts = Array.from({ length: cases(4_000) }, (_, i) => {
      return ["", "e2ee1:", "call:", "planning-"][i % 4] + randomText(random, 8 + random(100));
    });
    expect(texts.filter((text) => hasRoomKey(text, known))).toEqual([]);
  });
});

describe("a client", () => {
  let server: FakeServer;
  let client: Client;
  const fetched = vi.fn((_url: string, _init?: RequestInit) => Promise.resolve(new Response("{}")));
  const open = (options: ClientOptions = {}) =>
    (client = new Client({ url: "https://voice.example", name: "Ann", ...options }));
  const sent = () => JSON.stringify([server.connections.map(({ requests }) => requests), fetched.mock.calls]);

  beforeEach(() => {
    fakeBrowser();
    fetched.mockClear();
    vi.stubGlobal("fetch", fetched);
    server = new FakeServer();
  });

  afterEach(async () => {
    await client.close();
    vi.unstubAllGlobals();
  });

  it("refuses a key on every path, and names the option", async () => {
    const room = await open().join("lounge", { slots: 0 });
    const made = generateRoomKey();
    const refusals = await Promise.all(
      [
        room.chat(link),
        room.chat(`the key is ${made}`),
        room.setName(link),
        client.whisper("u-ben", link),
        client.translate(link, "de"),
        client.conversations.search(link),
        client.accounts.signIn(link, "password"),
        client.files.upload(new Blob(["x"]), { name: link }).finished(),
        lookInside(link, undefined, "https://voice.example"),
        lookInside("plans", link, "https://voice.example"),
        new Client({ url: "https://voice.example", name: link }).connect(),
      ].map((request) => request.then(String, (error: Error & { reason: string }) => error.reason + error.message)),
    );
    for (const refusal of refusals) expect(refusal).toMatch(/^key_link.*keyLinks option$/u);
    expect(sent()).toContain("lounge");
    for (const secret of [key, made]) expect(sent()).not.toContain(secret);
  });

  it.each([
    ["send", link],
    ["strip", `${address}#k=KEY`],
    ["cancel", "key_link"],
  ] as const)("follows the decision to %s, and asks each time", async (decision, outcome) => {
    const keyLinks = vi.fn(() => Promise.resolve(decision));
    const room = await open({ keyLinks }).join("lounge", { slots: 0 });
    await room.chat("no key here");
    for (let i = 0; i < 2; i++) {
      const shown = await room.chat(link).catch((error: { reason: string }) => ({ text: error.reason }));
      expect(shown.text).toBe(outcome);
    }
    expect(keyLinks.mock.calls).toEqual(Array(2).fill([{ action: "chat", texts: [link] }]));
    expect(sent().includes(key)).toBe(decision === "send");
  });

  it("sends links when they are allowed", async () => {
    await (await open({ keyLinks: "allow" }).join("lounge", { slots: 0 })).chat(link);
    expect(sent()).toContain(link);
  });

  it("joins a link's room with its key, or not at all", async () => {
    expect(resolveJoin(`plans%23K=${key}`, undefined)).toEqual({ room: "plans", key });
    for (const name of [link.slice(0, -3), `${address}#k=`, `#k=${key}`, `https:voice.examplerplansk${key}`])
      await expect(open({ keyLinks: "allow" }).join(name)).rejects.toMatchObject({ reason: "key_link" });
    expect(server.connections).toEqual([]);
  });
});
