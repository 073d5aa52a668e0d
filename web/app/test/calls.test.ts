import { describe, expect, test, vi } from "vitest";
import { duration } from "../src/text/duration";
import { suspendedCall, takeCall, type SuspendedCall } from "../src/state/app/suspended";
import { changesUser, readToken, takeToken } from "../src/text/access-token";

test.each([
  [0, "00:00"],
  [999, "00:00"],
  [61_500, "01:01"],
  [3_599_999, "59:59"],
  [3_600_000, "1:00:00"],
  [-5, "00:00"],
])("%i ms are %s", (ms, text) => expect(duration(ms)).toBe(text));

/** As much of the browser's storage as is used. */
function storage(): Storage {
  const items = new Map<string, string>();
  return {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  } as unknown as Storage;
}

const kept: SuspendedCall = {
  call: "c1",
  resume: "r",
  name: "Ann",
  since: 1_000,
  at: 5_000,
  back: "",
  muted: false,
  camera: true,
};

test("a suspended call is restored once", () => {
  const tab = storage();
  suspendedCall.save(kept, tab);
  expect(suspendedCall.take(tab, 6_000)).toEqual(kept);
  expect(suspendedCall.take(tab, 6_000)).toBeUndefined();
});

test("an expired suspended call is ignored", () => {
  const tab = storage();
  suspendedCall.save(kept, tab);
  expect(suspendedCall.take(tab, 5_000 + 120_000)).toBeUndefined();
});

test("invalid suspended state is ignored", () => {
  const tab = storage();
  tab.setItem("hubbub.call", "{");
  expect(suspendedCall.take(tab)).toBeUndefined();
});

test("a token is taken from the link and kept in the tab", () => {
  const tab = storage();
  const at = (hash: string) => ({ hash, pathname: "/r/tea", search: "" }) as Location;
  const shown: string[] = [];
  vi.stubGlobal("history", { replaceState: (_: unknown, __: string, url: string) => shown.push(url) });
  expect(takeToken(at("#token=a.b.c"), tab)).toBe("a.b.c");
  expect(shown).toEqual(["/r/tea"]);
  expect(takeToken(at(""), tab)).toBe("a.b.c");
  expect(takeToken(at("#elsewhere"), storage())).toBeUndefined();
  expect([takeToken(at("#token="), tab), takeToken(at(""), tab)]).toEqual([undefined, undefined]);
  const code = "abcdefghijkLMNOPQRSTUVW";
  for (const end of [".", ").", "。"]) expect(takeToken(at(`#token=${code}${end}`), tab)).toBe(code);
});

test("another user's token, or an empty one, changes the user", () => {
  const tab = storage();
  const token = (sub: string, exp: number) => `a.${btoa(JSON.stringify({ sub, exp }))}.c`;
  tab.setItem("hubbub.token", token("ivy", 1));
  const hashes = ["", `#token=${token("ivy", 2)}`, `#token=${token("jon", 2)}`, "#token="];
  expect(hashes.map((hash) => changesUser({ hash } as Location, tab))).toEqual([false, false, true, true]);
});

describe("token claims", () => {
  const token = (claims: object) => `e30.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.c2ln`;
  test.each([
    ["a name and any room", token({ name: "Zoë 王", hubbub: { room: "*" } }), { name: "Zoë 王" }],
    ["an invitation", token({ hubbub: { room: "茶" } }), { room: "茶" }],
    ["no claims", token({}), {}],
    ["no token at all", "nonsense", {}],
    ["other types", token({ name: 7, hubbub: { room: [] } }), {}],
  ])("%s", (_, text, said) => expect(readToken(text)).toEqual(said));
});

test("returns to a group call only as long as to a room", () => {
  const tab = storage();
  const takenAfter = (call: SuspendedCall, away: number) => {
    suspendedCall.save(call, tab);
    return takeCall(tab, call.at + away) !== undefined;
  };
  const ofGroup = { ...kept, group: { room: "call:chat:1" } };
  expect([takenAfter(ofGroup, 2_000), takenAfter(ofGroup, 40_000), takenAfter(kept, 40_000)]).toEqual([
    true,
    false,
    true,
  ]);
});
