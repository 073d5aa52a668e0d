import fc from "fast-check";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { Message } from "../src/core/protocol.js";
import { PAGE } from "../src/core/chat-limits.js";
import { ChatLog, type HistoryRange } from "../src/messaging/chat-log.js";
import { RoomTimeline } from "../src/messaging/room-timeline.js";
import { fakeBrowser } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, settle } from "./fakes/server.js";
import { cases } from "./properties.js";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

type Side = 0 | 1;

function pageOf(history: readonly Message[], { after, before = Infinity }: HistoryRange): Message[] {
  const found = history.filter(({ seq }) => seq > (after ?? 0) && seq < before);
  return after === undefined ? found.slice(-PAGE) : found.slice(0, PAGE);
}

function message(id: string, seq: number, text = id, time = seq): Message {
  return { id, seq, participant: "p", user: { id: "u", name: "U" }, text, time };
}

/** A room on the two sides of a network, and one client. What the server sends to it arrives in order, but late. */
class Cluster {
  readonly emitted: string[] = [];
  readonly log = new ChatLog({
    history: (range) => new Promise((resolve, reject) => this.#requests.push({ range, resolve, reject })),
    message: ({ text }) => this.emitted.push(text),
    changed: () => {
      expect(new Set(this.log.messages.map(({ id }) => id)).size).toBe(this.log.messages.length);
    },
  });
  /** The same array while there is no partition. */
  #sides: [Message[], Message[]];
  #side: Side = 0;
  #merges = 0;
  #mergesSeen = 0;
  #texts = 0;
  #requests: { range: HistoryRange; resolve: (found: Message[]) => void; reject: (error: Error) => void }[] = [];
  #inFlight: { arrive: () => void; fail?: (error: Error) => void }[] = [];

  constructor() {
    const history: Message[] = [];
    this.#sides = [history, history];
  }

  get history(): readonly Message[] {
    return this.#sides[this.#side];
  }

  /** With two sides, the sender has resent it. */
  send(sides: readonly Side[], notify = true): void {
    const time = ++this.#texts;
    for (const history of new Set(sides.map((side) => this.#sides[side]))) {
      const sent = message(`${time}-${this.#sides.indexOf(history)}`, history.length + 1, `t${time}`, time);
      history.push(sent);
      if (notify && history === this.history) this.#inFlight.push({ arrive: () => this.log.receive(sent) });
    }
  }

  split(): void {
    this.#sides[1] = [...this.#sides[1]];
  }

  merge(winner: Side): void {
    const [history, other] = [this.#sides[winner], this.#sides[winner ? 0 : 1]];
    if (history === other) return;
    const texts = new Set(history.map(({ text }) => text));
    const adopted = other.filter(({ text }) => !texts.has(text)).map((m, i) => ({ ...m, seq: history.length + i + 1 }));
    history.push(...adopted);
    this.#sides = [history, history];
    const merges = ++this.#merges;
    for (const m of adopted) this.#inFlight.push({ arrive: () => this.log.receive(m) });
    this.#inFlight.push({ arrive: () => this.#snapshot(merges) });
  }

  reconnect(side: Side): void {
    const lost = new Error("connection lost");
    for (const { fail } of this.#inFlight.splice(0)) fail?.(lost);
    for (const { reject } of this.#requests.splice(0)) reject(lost);
    this.#side = side;
    this.#snapshot(this.#merges);
  }

  /** Lets the server respond, and some of what it has sent arrive. */
  async deliver(count: number): Promise<void> {
    await this.#respond();
    for (const { arrive } of this.#inFlight.splice(0, count)) arrive();
    await this.#respond();
  }

  async settle(): Promise<void> {
    do await this.deliver(Infinity);
    while (this.#inFlight.length > 0);
  }

  async #respond(): Promise<void> {
    await settle();
    for (const { range, resolve, reject } of this.#requests.splice(0)) {
      const found = pageOf(this.history, range);
      this.#inFlight.push({ arrive: () => resolve(found), fail: reject });
    }
  }

  #snapshot(merges: number): void {
    if (merges !== this.#mergesSeen) this.log.invalidate();
    this.#mergesSeen = merges;
    this.log.catchUp();
  }
}

const side = fc.constantFrom<Side>(0, 1);
const step = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(fc.constant("send" as const), side) },
  { weight: 3, arbitrary: fc.tuple(fc.constant("deliver" as const), fc.integer({ min: 1, max: 4 })) },
  { weight: 2, arbitrary: fc.tuple(fc.constant("split" as const)) },
  fc.tuple(fc.constant("resend" as const)),
  fc.tuple(fc.constant("flood" as const), side),
  fc.tuple(fc.constant("merge" as const), side),
  fc.tuple(fc.constant("reconnect" as const), side),
  fc.tuple(fc.constant("settle" as const)),
);

it("ends with the server's history, and emits each message once, after any partitions and reconnects", async () => {
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 1, max: 3 }), fc.array(step, { size: "medium" }), async (old, steps) => {
      const cluster = new Cluster();
      for (let i = 0; i < old; i++) cluster.send([0], false);
      cluster.reconnect(0);
      await cluster.settle();
      const resent = new Set<string>();
      let floods = 0;
      for (const step of [...steps, ["settle"], ["merge", 0], ["settle"]] as typeof steps) {
        if (step[0] === "send") cluster.send([step[1]]);
        else if (step[0] === "deliver") await cluster.deliver(step[1]);
        else if (step[0] === "split") cluster.split();
        else if (step[0] === "merge") cluster.merge(step[1]);
        else if (step[0] === "reconnect") cluster.reconnect(step[1]);
        else if (step[0] === "resend") {
          cluster.send([0, 1]);
          resent.add(cluster.history.at(-1)!.text);
        } else if (step[0] === "settle") {
          await cluster.settle();
          expect(cluster.log.messages).toEqual(cluster.history);
        } else if (floods++ === 0) {
          for (let i = 0; i <= PAGE; i++) cluster.send([step[1]], false);
          cluster.send([step[1]]);
        }
      }
      // The second ID of a resent message looks new if it arrives before the history shows that the first is gone.
      const once = cluster.emitted.filter((text, i) => !resent.has(text) || cluster.emitted.indexOf(text) === i);
      const texts = cluster.history.slice(old).map(({ text }) => text);
      expect(once.sort()).toEqual(texts.sort());
    }),
    { numRuns: cases(300) },
  );
}, 60_000);

it("drops the other side's last message after a second reconnect during the catch-up", async () => {
  const cluster = new Cluster();
  cluster.send([0], false);
  cluster.reconnect(0);
  await cluster.settle();
  cluster.reconnect(1);
  cluster.split();
  cluster.send([1]);
  await cluster.deliver(1);
  expect(cluster.log.messages).toHaveLength(2);
  cluster.reconnect(0);
  await cluster.settle();
  expect(cluster.log.messages).toEqual(cluster.history);
});

it("replaces a room's messages when `merges` changes", async () => {
  fakeBrowser();
  const server = new FakeServer();
  let history: Message[] = [];
  server.answers["history"] = ({ params }) => ({ result: { messages: pageOf(history, params) } });
  const { room } = await enter();
  await settle();
  const timeline = new RoomTimeline(room);
  const emitted: string[] = [];
  room.on("message", ({ text }) => emitted.push(text));
  for (const m of [message("c1", 1), message("first ID", 2, "resent"), message("last", 3)]) {
    server.connection.notify("chat", m);
  }

  // The last message keeps its place, so only `merges` reveals the change.
  history = [message("a1", 1), message("second ID", 2, "resent"), message("last", 3)];
  server.room = { ...server.room, version: 3, merges: 1 };
  server.connection.notify("room_updated", { room: server.room, version: 3 });
  await settle();
  expect(room.messages).toEqual(history);

  history.push(message("c1", 4));
  server.connection.notify("chat", message("c1", 4));
  expect(emitted).toEqual(["c1", "resent", "last", "a1"]);
  expect(timeline.posts.map(({ text, seq }) => `${seq} ${text}`)).toEqual(["1 a1", "2 resent", "3 last", "4 c1"]);
});

it.each([0, 1])("sends an unsaved message again that its node has lost, after %i others", async (others) => {
  fakeBrowser();
  const server = new FakeServer();
  let history = [message("old", 1)].slice(0, others);
  const nonces: unknown[] = [];
  server.answers["history"] = ({ params }) => ({ result: { messages: pageOf(history, params) } });
  server.answers["chat"] = ({ params }) => {
    const sent = message(`ID ${nonces.push(params["nonce"])}`, history.length + 1, String(params["text"]));
    history.push(sent);
    return { result: { ...sent, ...(nonces.length === 1 && { unsaved: true }) } };
  };
  const { room } = await enter();
  await settle();
  await room.chat("hello");

  history = history.slice(0, others);
  server.room = { ...server.room, version: 3, merges: 1 };
  server.connection.notify("room_updated", { room: server.room, version: 3 });
  await settle();
  expect(nonces).toEqual([nonces[0], nonces[0]]);
  expect(room.messages.map(({ id }) => id)).toEqual(history.map(({ id }) => id));
});
