import { afterEach, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import { Credentials, type Token } from "../src/element/credentials.js";
import { FakeServer, settle } from "./fakes/server.js";

const jwt = (claims: object) =>
  `e30.${btoa(String.fromCharCode(...new TextEncoder().encode(JSON.stringify(claims))))}.signature`;
const [ada, adaLater, ben] = [jwt({ sub: "阿达", exp: 1 }), jwt({ sub: "阿达", exp: 2 }), jwt({ sub: "ben" })];
const [invitation, invitationLater] = [jwt({ exp: 1 }), jwt({ exp: 2 })];

afterEach(() => void vi.useRealTimers());

it.each<[string, Token, Token, boolean]>([
  ["a refreshed token", ada, adaLater, true],
  ["a function of the same user", ada, async () => adaLater, true],
  ["a newer invitation", invitation, invitationLater, true],
  ["an invitation for a guest", undefined, invitation, true],
  ["another user's token", ada, ben, false],
  ["another user's function", async () => ada, async () => ben, false],
  ["no token", ada, undefined, false],
  ["a function that returns nothing", ada, async () => "", false],
  ["a withdrawn invitation", invitation, undefined, false],
  ["an invitation in place of a user", ada, invitation, false],
  ["a user in place of a guest", undefined, ada, false],
  ["another device token", "hbd_1111111111", "hbd_2222222222", false],
])("%s continues the session or not", async (_, first, second, continues) => {
  const credentials = new Credentials(undefined, vi.fn());
  expect(await Promise.all([credentials.adopt(first), credentials.adopt(second)])).toEqual([true, continues]);
});

it("never passes another user's token to the client, and does not treat an error page as an account switch", async () => {
  const userChanged = vi.fn();
  const credentials = new Credentials(undefined, userChanged);
  const results = [ada, adaLater, "<h1>Bad Gateway</h1>", ben];
  await credentials.adopt(async () => results.shift()!, { prefetch: true });
  const next = credentials.token as () => Promise<string>;
  expect([await next(), await next()]).toEqual([ada, adaLater]);
  await expect(next()).rejects.toThrow("no valid token");
  expect(userChanged).not.toHaveBeenCalled();
  await expect(next()).rejects.toThrow("another user");
  expect(userChanged).toHaveBeenCalledOnce();
});

it("setToken renews the session in place, and later connections use the new token", async () => {
  vi.useFakeTimers();
  const server = new FakeServer();
  server.answers["renew"] = () => ({ result: { resume: "renewed" } });
  const client = new Client({ url: "https://voice.example", token: ada });
  await client.connect();
  client.setToken(adaLater);
  await settle();
  expect([server.connections.length, server.connection.last("renew")?.params]).toEqual([1, { token: adaLater }]);
  server.connection.close(1006);
  await vi.advanceTimersByTimeAsync(2_000);
  expect([server.connections.length, server.connection.last("connect")?.params]).toMatchObject([
    2,
    { token: adaLater, resume: "renewed" },
  ]);
  await client.close();
});
