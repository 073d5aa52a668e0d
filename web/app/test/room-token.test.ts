import { expect, test, vi } from "vitest";
import { hideInvitation, readToken, renewsToken, takeToken } from "../src/text/access-token";
import { takeTokenForRoom } from "../src/text/room-token";

const tokenOf = (claims: object) => `a.${btoa(JSON.stringify(claims))}.c`;
const invitation = tokenOf({ hubbub: { room: "vault" } });
const code = "bcdefhijkmnBCDEFHIJKLMN";

test.each([
  ["/r/vault", invitation, undefined, true],
  ["/", invitation, undefined, true],
  ["/r/raid", invitation, "vault", false],
  ["/r/raid", invitation, "raid", true],
  ["/r/raid", tokenOf({ name: "Ada", hubbub: { room: "vault" } }), undefined, true],
])("a stored token at %s (case %#)", (path, token, resumed, used) => {
  const url = new URL(path, "http://localhost") as unknown as Location;
  const storage = { getItem: () => token } as unknown as Storage;
  expect(takeTokenForRoom(resumed, url, storage)).toBe(used ? token : undefined);
});

test("an invite code is for the room of its link, also after the address has changed", () => {
  const at = (address: string) => new URL(address, "http://localhost") as unknown as Location;
  const stored = new Map<string, string>();
  const storage = { getItem: stored.get.bind(stored), setItem: stored.set.bind(stored) } as unknown as Storage;
  vi.stubGlobal("history", { replaceState: () => {} });
  expect(takeTokenForRoom(undefined, at(`/r/vault#token=${code}`), storage)).toBe(code);
  expect(takeTokenForRoom(undefined, at("/r/raid"), storage)).toBeUndefined();
  expect(takeTokenForRoom(undefined, at("/"), storage)).toBe(code);
  expect(readToken(code, storage)).toEqual({ room: "vault" });
});

const CHROME = "Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Mobile Safari/537.36";
const WEB_VIEW = "Mozilla/5.0 (Linux; Android 10; K; wv) Version/4.0 Chrome/140.0.0.0 Mobile Safari/537.36";
const IN_IOS_APP = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) AppleWebKit/605.1.15 Mobile/15E148";

test.each([
  ["a computer", "Mozilla/5.0 (Windows NT 10.0)", invitation, [false, false]],
  ["a phone's browser", CHROME, invitation, [true, false]],
  ["an Android app", WEB_VIEW, invitation, [true, true]],
  ["an iOS app", IN_IOS_APP, invitation, [true, true]],
  ["an app, with a user's own token", WEB_VIEW, tokenOf({ sub: "ada" }), [false, false]],
])("in %s, the address keeps the token before and after the microphone works", (_, userAgent, token, kept) => {
  const url = new URL(`/r/vault#token=${encodeURIComponent(token)}`, "http://localhost") as unknown as Location;
  const stored = new Map<string, string>();
  vi.stubGlobal("navigator", { userAgent });
  vi.stubGlobal("history", { replaceState: () => (url.hash = "") });
  vi.stubGlobal("sessionStorage", { getItem: stored.get.bind(stored), setItem: stored.set.bind(stored) });
  expect(takeToken(url)).toBe(token);
  const before = url.hash !== "";
  hideInvitation(url);
  expect([before, url.hash !== ""]).toEqual(kept);
});

const ada = { sub: "ada", name: "Ada", hubbub: { room: "vault" } };

test.each([
  [tokenOf(ada), tokenOf({ ...ada, exp: 2 }), true],
  [invitation, tokenOf({ exp: 2, hubbub: { room: "vault" } }), true],
  [tokenOf(ada), tokenOf({ ...ada, sub: "ben" }), false],
  [tokenOf(ada), tokenOf({ ...ada, hubbub: { room: "raid" } }), false],
  [invitation, code, true],
  [tokenOf(ada), code, false],
  [tokenOf(ada), invitation, false],
  [tokenOf(ada), "", false],
  ["hbd_ada", "hbd_ben", false],
])("only the same user's token renews a session (case %#)", (current, next, renews) => {
  expect(renewsToken(current, { pathname: "/r/vault", hash: `#token=${encodeURIComponent(next)}` })).toBe(renews);
});
