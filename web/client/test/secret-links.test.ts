import { expect, test, vi } from "vitest";
import { KeyGuard } from "../src/keylink/guard.js";
import { secretIn } from "../src/keylink/secret-links.js";

const tokenOf = (claims: object) => `eyJhbGciOiJIUzI1NiJ9.${btoa(JSON.stringify(claims)).replaceAll("=", "")}.c2ln`;
const pairing = "https://voice.example/#ptt=hbr_dS1hZGE.n4Wc8YtE1uHs6DjKf0Xo";
const device = "hbd_n4Wc8YtE1uHs6DjKf0Xob7Gi2Mr";

test.each([
  [`try this: ${pairing}`, "pairing"],
  [pairing.replace("_", "\\_"), "pairing"],
  [`https://mail.example/?to=${encodeURIComponent(pairing)}`, "pairing"],
  [device, "sign_in"],
  [`<hubbub-room token="${tokenOf({ sub: "ada" })}">`, "sign_in"],
  [`use ${tokenOf({ sub: "ada" })}.`, "sign_in"],
  [`https://voice.example/r/tea#token=${tokenOf({ sub: "ada" })}`, "sign_in"],
  [`https://voice.example/r/tea#token=${tokenOf({ hubbub: { room: "tea" } })}`, undefined],
  ["https://shop.example/?token=abc.def", undefined],
  ["tokens begin with hbr_ or hbd_", undefined],
])("%s holds the secret %s", (text, kind) => {
  expect(secretIn(text)).toBe(kind);
});

test("a request with a secret at any depth goes on only with consent", async () => {
  const request = { room: "tea", poll: { options: ["no", pairing] } };
  const refuse = vi.fn(() => false);
  await expect(new KeyGuard(undefined, refuse).review("post", request)).rejects.toMatchObject({ reason: "key_link" });
  expect(refuse.mock.calls).toEqual([[{ action: "post", texts: [pairing] }]]);
  await expect(new KeyGuard(undefined, () => true).review("post", request)).resolves.toEqual(request);
});

test("nothing is asked by default, nor about the user's own credential", () => {
  expect(new KeyGuard().review("post", { text: pairing })).toBeUndefined();
  expect(new KeyGuard(undefined, () => false).review("authenticate", { token: device })).toBeUndefined();
  expect(new KeyGuard(undefined, () => false).review("sign_up", { resume: tokenOf({ sub: "gus" }) })).toBeUndefined();
});
