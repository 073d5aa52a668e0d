import { HubbubError, PasskeyError } from "@hubbub/client";
import { describe, expect, test } from "vitest";
import { centered, sideOf, clampCrop } from "../src/account/crop";
import { deviceName } from "../src/account/device-name";
import { isLogin, secretIn, toLogin } from "../src/account/secret";
import { en } from "../src/i18n/en";
import { FormRequest, errorMessage } from "../src/state/app/form-request.svelte";

const words = en.account.problem;

test.each([
  ["/join", "#s3cret", "s3cret"],
  ["/join/", "#s3cret", "s3cret"],
  ["/join", "#s3cret.", "s3cret"],
  ["/join", "#s3cret%E3%80%82", "s3cret"],
  ["/join", "#s3cret?from=singlemessage", "s3cret"],
  ["/join", "", ""],
  ["/r/join", "#s3cret", ""],
  ["/", "#token=x", ""],
])("%s%s has the secret %j", (pathname, hash, secret) => expect(secretIn({ pathname, hash })).toBe(secret));

test.each([
  ["Mira Halloran", "mira.halloran"],
  ["王小明", "王小明"],
  ["  Zoë  ", "zoë"],
  ["O’Neill, J.", "oneill.j"],
  ["🦊", ""],
  ["a".repeat(40), "a".repeat(32)],
])("the name %j suggests the username %j", (name, login) => {
  expect(toLogin(name)).toBe(login);
  if (login) expect(isLogin(login)).toBe(true);
});

test.each([
  ["a", false],
  ["ab", true],
  ["a b", false],
  ["a@b", false],
  ["x".repeat(33), false],
])("%j as a username: %s", (login, right) => expect(isLogin(login)).toBe(right));

test.each([
  [
    "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/143.0.0.0 Safari/537.36",
    "Chrome, Linux",
  ],
  [
    "Mozilla/5.0 (iPhone; CPU iPhone OS 19_0 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/19.0 Mobile/15E148 Safari/604.1",
    "Safari, iPhone",
  ],
  ["curl/8", "?"],
])("%s is called %s", (userAgent, name) => expect(deviceName(userAgent)).toBe(name));

describe("avatar crop", () => {
  const tall = { width: 600, height: 1000 };

  test("starts centered at the largest size", () => {
    expect([centered(tall), sideOf(tall, 1)]).toEqual([{ x: 300, y: 500, zoom: 1 }, 600]);
  });

  test.each([
    [
      { x: -50, y: 5_000, zoom: 1 },
      { x: 300, y: 700, zoom: 1 },
    ],
    [
      { x: 0, y: 0, zoom: 2 },
      { x: 150, y: 150, zoom: 2 },
    ],
    [
      { x: 300, y: 500, zoom: 99 },
      { x: 300, y: 500, zoom: 4 },
    ],
    [
      { x: 300, y: 500, zoom: 0.1 },
      { x: 300, y: 500, zoom: 1 },
    ],
  ])("%j leaves no empty corner: %j", (wanted, placed) => expect(clampCrop(tall, wanted)).toEqual(placed));
});

describe("request errors are localized", () => {
  const refused = (reason: string, data = {}) => new HubbubError(400, reason, "the login has 1 character", data);

  test.each([
    [refused("rate_limited", { retryAfter: 4_200 }), words.wait(5)],
    [refused("unreachable"), words.unreachable],
    [refused("forbidden", { state: "waiting" }), words.waiting],
    [refused("invalid"), "the login has 1 character"],
    [refused("strange"), words.failed],
    [new PasskeyError("known"), words.passkeyKnown],
    [new PasskeyError("cancelled"), ""],
    [new TypeError("a mistake of ours"), words.failed],
  ])("%s", (error, said) => expect(errorMessage(error, words)).toBe(said));

  test("a form can override the message for a reason", () => {
    expect(errorMessage(refused("forbidden"), words, { forbidden: words.wrongCurrent })).toBe(words.wrongCurrent);
  });
});

test("a form allows one request in flight", async () => {
  const attempt = new FormRequest(() => words);
  let done = () => {};
  const first = attempt.run(() => new Promise<void>((resolve) => (done = resolve)));
  expect([attempt.busy, await attempt.run(async () => {})]).toEqual([true, false]);
  done();
  expect([await first, attempt.busy, attempt.problem]).toEqual([true, false, ""]);
  expect([await attempt.run(() => Promise.reject(new Error())), attempt.problem]).toEqual([false, words.failed]);
});
