import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Client, mentionsUser } from "../src/index.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer } from "./fakes/server.js";

let server: FakeServer;
let client: Client;

beforeEach(async () => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  client = new Client({ url: "https://voice.example", name: "Ann" });
  await client.connect();
});

afterEach(async () => {
  await client.close();
  vi.useRealTimers();
});

const limited = (retryAfter: number) => ({
  error: { code: 429, message: "wait", data: { reason: "rate_limited", retryAfter } },
});

test("a purge continues until nothing is left", async () => {
  const pages = [{ deleted: 1000, more: true }, { deleted: 7 }];
  server.answers["purge_messages"] = () => ({ result: pages.shift()! });
  expect(await client.moderator.purgeMessages("ben", 1)).toBe(1007);
});

test("a short rate limit is waited out, and a long one is reported", async () => {
  const answers = [limited(1_000), { result: { id: "1" } }, limited(60_000)];
  server.answers["report"] = () => answers.shift()!;
  const sent = client.reports.send({ user: "ben" }, "Spam");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await sent).toBe("1");
  await expect(client.reports.send({ user: "cy" }, "Spam")).rejects.toMatchObject({ retryAfter: 60_000 });
});

test("a message waits out a long rate limit, but not slow mode", async () => {
  const room = await client.join("lounge", { slots: 0 });
  const { error } = limited(60_000);
  const answers = [
    { error },
    { result: { id: "1", time: 1 } },
    { error: { ...error, data: { ...error.data, cooldown: true } } },
    { error: { ...error, message: "slow mode is on: you can send one message every 1m0s" } },
  ];
  server.answers["chat"] = () => answers.shift()!;
  const sent = room.chat("first");
  await vi.advanceTimersByTimeAsync(60_000);
  await sent;
  await expect(room.chat("marked")).rejects.toMatchObject({ retryAfter: 60_000 });
  await expect(room.chat("by v0.1.0")).rejects.toMatchObject({ retryAfter: 60_000 });
});

test("a newcomer's rate is not waited out, which would reorder their messages", async () => {
  const room = await client.join("lounge", { slots: 0 });
  const { error } = limited(1_000);
  server.answers["chat"] = () => ({ error: { ...error, data: { ...error.data, cooldown: true, newcomer: true } } });
  await expect(room.chat("too fast")).rejects.toMatchObject({ retryAfter: 1_000 });
});

test.each([
  [{ mentions: ["group:1"], mentioned: true }, true],
  [{ mentions: ["group:1", "ben"] }, false],
  [{ mentions: ["ann"] }, true],
  [{ mentions: ["*"] }, true],
] as const)("%j mentions Ann: %s", (post, expected) => expect(mentionsUser(post, "ann")).toBe(expected));

test("many accounts are banned and purged in batches", async () => {
  const users = Array.from({ length: 250 }, (_, i) => `u${i}`);
  server.answers["ban_accounts"] = () => ({ result: {} });
  server.answers["purge_users"] = () => ({ result: { deleted: 2 } });
  await client.moderator.banAccounts(users);
  expect(await client.moderator.purgeUsers(users, 1)).toBe(6);
  expect(server.connection.count("ban_accounts")).toBe(10);
});
