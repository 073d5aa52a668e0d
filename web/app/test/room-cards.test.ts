import { HubbubError, hasRoomKey, parseRoomLink, secretIn } from "@hubbub/client";
import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { findingOf, Lookups, maxAgeMs } from "../src/chat/room-card/lookups";
import { markdown } from "../src/text/markdown";
import { roomAddressOf, roomCardsIn } from "../src/text/room-address";

const origin = "https://voice.example.org";
const code = "bcdefhijkmnBCDEFHIJKLMN";
const key = "Zk3_pQ7x-Lm9aB2cVt8RhQ";
const tokenOf = (claims: object) => `a.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.c`;
const invitation = tokenOf({ hubbub: { room: "tea" } });

test.each([
  ["/r/tea", { room: "tea" }],
  ["/r/%E8%8C%B6/", { room: "茶" }],
  [`/r/tea#token=${code}`, { room: "tea", token: code }],
  [`/r/tea#token=${invitation}`, { room: "tea", token: invitation }],
  [`/r/other#token=${invitation}`, undefined],
  [`/r/tea#token=${tokenOf({ sub: "ada", hubbub: { room: "tea" } })}`, undefined],
  [`/r/tea#k=${key}`, undefined],
  [`/r/tea#k=${key}&token=${code}`, undefined],
  [`/r/tea%23k=${key}`, undefined],
  [`/r/tea?k=${key}`, undefined],
  ["/r/tea#post=12", undefined],
  ["/r/", undefined],
  [".evil.example/r/tea", undefined],
  [":8443/r/tea", undefined],
])("the card for %s", (rest, address) => {
  expect(roomAddressOf(origin + rest, origin)).toEqual(address);
});

test("a message has at most three cards, and none for a spoiler, code or a label", () => {
  const roomsOf = (text: string) =>
    [...roomCardsIn(markdown(text.replaceAll("@", `${origin}/r/`), []), origin).values()].map(({ room }) => room);
  expect(roomsOf("**@a**\n> @b\n- @c\n\n@d")).toEqual(["a", "b", "c"]);
  expect(roomsOf("||@a|| `@b` [here](@c) @d.")).toEqual(["d"]);
});

test("an invite code is taken for neither a room key nor a sign-in", () => {
  const letter = fc.constantFrom(..."abcdefhijklmnopqrstuvxyzBCDEFGHIJKLMNOPRSTUVWXYZ");
  const codes = fc.string({ unit: letter, minLength: 23, maxLength: 23 });
  const property = fc.property(codes, (token) => {
    const link = `${origin}/r/tea#token=${token}`;
    expect([hasRoomKey(`${link} now`), secretIn(link)]).toEqual([false, undefined]);
    expect(parseRoomLink(link)).toMatchObject({ key: undefined, token });
    expect(parseRoomLink(`${origin}/r/tea#k=${key}&token=${token}`)).toMatchObject({ key, token });
  });
  fc.assert(property, { numRuns: 1_000, seed: 1 });
});

test("lookups are shared, and limited until they are old", async () => {
  const preview = vi.fn((room: string) => Promise.resolve({ room, participants: 0, people: [] }));
  const lookups = new Lookups({ preview });
  const stateOf = async (room: string, now: number) => (await lookups.find({ room }, now)).state;
  const states = await Promise.all(Array.from({ length: 100 }, (_, i) => stateOf(`room-${i % 50}`, 0)));
  expect(preview).toHaveBeenCalledTimes(12);
  expect(states.filter((state) => state === "open")).toHaveLength(24);
  expect([await stateOf("room-49", maxAgeMs - 1), await stateOf("room-49", maxAgeMs)]).toEqual(["unknown", "open"]);
});

test.each([
  [new HubbubError(401, "unauthorized", ""), "invalid"],
  [new HubbubError(403, "forbidden", "", { banned: true }), "forbidden"],
  [new HubbubError(403, "forbidden", "", { locked: true }), "locked"],
  [new HubbubError(507, "room_full", ""), "full"],
  [new HubbubError(503, "unavailable", ""), "unknown"],
])("a refusal has a plain state (case %#)", (error, state) => {
  expect(findingOf(error)).toEqual({ state });
});
