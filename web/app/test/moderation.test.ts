import { Emitter, HubbubError, Reports, type UserReport } from "@hubbub/client";
import { describe, expect, test, vi } from "vitest";
import { Ban, type BanOrder } from "../src/moderation/ban";
import { sendReport } from "../src/moderation/send-report";
import type { VoiceClient } from "../src/state/app/voice-client";
import { ReportQueue, wholeServer } from "../src/state/home/report-queue.svelte";
import { inLargestUnit } from "../src/text/duration";

const notFound = new HubbubError(404, "not_found", "");

describe("a ban", () => {
  function setUp(account: boolean) {
    const calls: string[] = [];
    const step = (name: string) => vi.fn(() => Promise.resolve(calls.push(name)));
    const api = {
      accounts: { people: () => Promise.resolve([{ account }]) },
      lastingRooms: { setRole: step("set role") },
      moderator: {
        banFromRoom: step("moderate"),
        banFromServer: step("ban user"),
        banAccounts: step("disable"),
        purgeUsers: step("purge"),
      },
      phone: { replacePin: step("pin") },
    };
    return { calls, api, client: api as unknown as VoiceClient };
  }
  const room = { name: "tea", joined: false, persistent: true };
  const order: BanOrder = {
    users: [{ id: "u", name: "Cy" }],
    scope: "server",
    room,
    purgeMs: 1000,
    replacePin: false,
    address: true,
    reason: "",
  };

  test.each([
    [true, "disable"],
    [false, "ban user"],
  ])("from the server (account: %s) deletes messages in all rooms", async (account, first) => {
    const { calls, api, client } = setUp(account);
    vi.useFakeTimers({ now: 5000 });
    await new Ban().run(client, order);
    expect(calls).toEqual([first, "purge"]);
    expect(api.moderator.purgeUsers).toHaveBeenCalledWith(["u"], 4000, undefined);
  });

  test("from a room reaches a user who is not in voice", async () => {
    const { calls, api, client } = setUp(true);
    api.moderator.banFromRoom.mockRejectedValue(notFound);
    await new Ban().run(client, { ...order, scope: "room" });
    expect(calls).toEqual(["set role", "purge"]);
    expect(api.moderator.purgeUsers).toHaveBeenCalledWith(["u"], expect.any(Number), "tea");
  });

  test("that is refused deletes nothing", async () => {
    const { calls, api, client } = setUp(true);
    api.moderator.banFromRoom.mockRejectedValue(new HubbubError(403, "forbidden", "outranked"));
    await expect(new Ban().run(client, { ...order, scope: "room" })).rejects.toThrow("outranked");
    expect(calls).toEqual([]);
  });

  test("continues with the step that failed", async () => {
    const { calls, api, client } = setUp(true);
    api.moderator.purgeUsers.mockRejectedValueOnce(new Error("unavailable"));
    const ban = new Ban();
    await expect(ban.run(client, { ...order, replacePin: true })).rejects.toThrow();
    await ban.run(client, { ...order, replacePin: true });
    expect(calls).toEqual(["disable", "pin", "purge"]);
  });
});

test("a report of a message that the server lacks becomes one of its author", async () => {
  const send = vi.fn<Reports["send"]>().mockRejectedValueOnce(notFound).mockResolvedValue("1");
  expect(await sendReport({ send }, "u", { conversation: "7", seq: 3 }, "Spam")).toBe(false);
  expect(send).toHaveBeenLastCalledWith({ conversation: "7", user: "u" }, "Spam");
  send.mockRejectedValue(notFound);
  await expect(sendReport({ send }, "u", { conversation: "7" }, "Spam")).rejects.toBe(notFound);
});

describe("the queue of reports", () => {
  function follow(scopes: string[], stored: Partial<UserReport>[]) {
    vi.useFakeTimers();
    const request = vi.fn((_: string, { room, before }: { room?: string; before?: string }) => {
      const all = stored.filter((report) => room === undefined || report.room === room);
      const from = all.findIndex(({ id }) => id === before) + 1;
      const next = all[from + 2] && all[from + 1]!.id;
      return Promise.resolve({ reports: all.slice(from, from + 2), open: all.length, next });
    });
    const reports = new Reports(request as never);
    const client = Object.assign(new (class extends Emitter<Record<string, never>> {})(), { reports });
    const queue = new ReportQueue();
    return { queue, reports, request, stop: queue.follow(client, scopes) };
  }
  const ids = (queue: ReportQueue) => queue.reports.map(({ id }) => id);

  test("merges a host's rooms, and reloads only the one that changed", async () => {
    const stored = [
      { id: "2", time: 2, room: "den" },
      { id: "1", time: 1, room: "tea" },
    ];
    const { queue, reports, request, stop } = follow(["tea", "den"], stored);
    await vi.runAllTimersAsync();
    stored.unshift({ id: "3", time: 3, room: "tea" });
    reports.receive("reports_changed", { report: "3", state: "open", room: "tea" });
    await vi.runAllTimersAsync();
    expect([ids(queue), queue.open, request.mock.calls.length]).toEqual([["3", "2", "1"], 3, 3]);
    stop();
    expect(queue.open).toBe(0);
  });

  test("counts reports that are not loaded, and keeps older pages on a change", async () => {
    const stored = [3, 2, 1].map((time) => ({ id: String(time), time }));
    const { queue, reports } = follow([wholeServer], stored);
    await vi.runAllTimersAsync();
    expect([ids(queue), queue.open, queue.hasMore]).toEqual([["3", "2"], 3, true]);
    queue.loadMore();
    reports.receive("reports_changed", { report: "9", state: "resolved", room: "tea" });
    await vi.runAllTimersAsync();
    expect([ids(queue), queue.hasMore]).toEqual([["3", "2", "1"], false]);
  });
});

test("periods are named in their largest whole unit", () => {
  expect([5, 90, 120, 21_600, 259_200].map((seconds) => inLargestUnit(seconds, "en"))).toEqual([
    "5 seconds",
    "90 seconds",
    "2 minutes",
    "6 hours",
    "3 days",
  ]);
});
