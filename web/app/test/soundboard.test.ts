import { HubbubError } from "@hubbub/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Page } from "../src/state/app/page.svelte";
import { Soundboard } from "../src/state/room/soundboard.svelte";
import type { Voice } from "../src/state/room/voice.svelte";
import type { VoiceClient } from "../src/state/app/voice-client";
import { Client, fakePage } from "./fakes";

let client: Client;
let page: Page;
let said: string[];
let board: Soundboard;

beforeEach(async () => {
  vi.useFakeTimers();
  [client, page, said] = [new Client(), fakePage(), []];
  client.sounds.of.mockResolvedValue([{ id: "s1", name: "Kettle", emoji: "🫖", by: "u-ben" }]);
  const voice = { deafened: true } as Voice;
  board = new Soundboard({
    page,
    client: client as unknown as VoiceClient,
    room: "tea",
    voice,
    announce: (sentence) => said.push(sentence),
  });
  await vi.advanceTimersByTimeAsync(0);
});
afterEach(() => {
  board.close();
  vi.useRealTimers();
});

test("played sounds show briefly, and others' are announced", () => {
  const play = (sound: string, id: string) => client.sounds.emit("played", { sound, by: { id, name: id } });
  play("s1", "u-ben");
  play("drum", "u-me");
  expect([...board.played]).toEqual([
    ["u-ben", { name: "u-ben", emoji: "🫖" }],
    ["u-me", { name: "u-me", emoji: "🥁" }],
  ]);
  expect(said).toEqual(["u-ben played Kettle"]);
  vi.advanceTimersByTime(3_000);
  play("pop", "u-ben");
  vi.advanceTimersByTime(3_000);
  expect([...board.played.keys()]).toEqual(["u-ben"]);
  vi.advanceTimersByTime(1_000);
  expect(board.played.size).toBe(0);
});

test("the soundboard follows room changes and reports rate limiting", async () => {
  client.sounds.of.mockResolvedValue([]);
  client.sounds.emit("changed", "garden");
  client.emit("roomSettings", { room: "garden", idle: 0, idleRoom: "", sounds: "off" });
  await vi.advanceTimersByTimeAsync(0);
  expect([board.custom.length, board.allowed]).toEqual([1, "all"]);
  client.sounds.emit("changed", "tea");
  client.emit("roomSettings", { room: "tea", idle: 0, idleRoom: "", sounds: "off" });
  await vi.advanceTimersByTimeAsync(0);
  expect([board.custom.length, board.allowed]).toEqual([0, "off"]);
  client.sounds.play.mockRejectedValue(new HubbubError(429, "rate_limited", "too many requests"));
  await board.play("pop");
  expect(vi.mocked(page.toasts.show).mock.calls).toEqual([["You’re playing sounds too fast. Wait a moment."]]);
});
