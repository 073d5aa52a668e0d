import { beforeEach, describe, expect, it } from "vitest";
import { ChatLog } from "../src/messaging/chat-log.js";
import type { Message } from "../src/core/protocol.js";

let requested: (number | undefined)[];
let stored: Message[];
let emitted: number[];
let answers: "at once" | "fail" | Promise<void>;

function message(seq: number, text = `m${seq}`): Message {
  return { id: `id-${text}`, seq, participant: "p", user: { id: "u", name: "U" }, text, time: seq };
}

function chatlog(): ChatLog {
  return new ChatLog({
    history: async ({ after, before = Infinity }) => {
      requested.push(after);
      if (answers === "fail") throw new Error("away");
      if (answers !== "at once") await answers;
      const found = stored.filter((m) => m.seq > (after ?? 0) && m.seq < before);
      return after === undefined ? found.slice(-200) : found.slice(0, 200);
    },
    message: (m) => emitted.push(m.seq),
    changed: () => undefined,
  });
}

const settled = () => new Promise<void>((resolve) => setTimeout(resolve, 0));

async function joined(last: number): Promise<ChatLog> {
  stored = Array.from({ length: last }, (_, i) => message(i + 1));
  const log = chatlog();
  log.catchUp();
  await settled();
  return log;
}

const seqs = (log: ChatLog) => log.messages.map((m) => m.seq);

beforeEach(() => {
  requested = [];
  emitted = [];
  stored = [];
  answers = "at once";
});

describe("ChatLog", () => {
  it("loads the history without emitting it as new", async () => {
    const log = await joined(3);
    expect(seqs(log)).toEqual([1, 2, 3]);
    expect(emitted).toEqual([]);
    log.receive(message(4));
    expect(emitted).toEqual([4]);
  });

  it("emits messages that arrive during the initial load", async () => {
    let open!: () => void;
    answers = new Promise((resolve) => (open = resolve));
    stored = [message(1), message(2), message(3)];
    const log = chatlog();
    log.catchUp();
    log.receive(message(3));
    open();
    await settled();
    expect(seqs(log)).toEqual([1, 2, 3]);
    expect(emitted).toEqual([3]);
  });

  it("fills a gap before showing later messages", async () => {
    const log = await joined(1);
    stored.push(message(2), message(3), message(4));
    log.receive(message(4));
    expect(seqs(log)).toEqual([1]);
    await settled();
    expect(requested).toEqual([undefined, 0]);
    expect(emitted).toEqual([2, 3, 4]);
  });

  it("deduplicates messages", async () => {
    const log = await joined(1);
    log.receive(message(2));
    log.receive(message(2));
    log.receive(message(1));
    expect(seqs(log)).toEqual([1, 2]);
  });

  it("fetches missed messages in as many pages as needed", async () => {
    const log = await joined(1);
    stored = Array.from({ length: 450 }, (_, i) => message(i + 1));
    log.receive(message(450));
    await settled();
    expect(emitted).toHaveLength(449);
    expect(requested).toEqual([undefined, 0, 199, 398]);
  });

  it("skips messages that the server no longer has", async () => {
    const log = await joined(1);
    stored = [message(8), message(9)];
    log.receive(message(9));
    await settled();
    expect(seqs(log)).toEqual([1, 8, 9]);
  });

  it("shows received messages when the history is unavailable", async () => {
    const log = await joined(1);
    answers = "fail";
    log.receive(message(5));
    await settled();
    expect(seqs(log)).toEqual([1, 5]);
  });

  it("restarts the sequence in a recreated room, and retains its messages", async () => {
    const log = await joined(3);
    stored = [message(1, "new")];
    log.restart();
    log.catchUp();
    await settled();
    expect(log.messages.map((m) => m.text)).toEqual(["m1", "m2", "m3", "new"]);
    expect(emitted).toEqual([1]);
  });

  it("retains its messages if the room has no history", async () => {
    const log = await joined(2);
    stored = [];
    log.catchUp();
    await settled();
    log.receive(message(3));
    await settled();
    expect([seqs(log), emitted]).toEqual([[1, 2, 3], [3]]);
  });

  it("repeats nothing if a recreated room has the same history", async () => {
    const log = await joined(450);
    log.restart();
    log.catchUp();
    await settled();
    expect([seqs(log), emitted]).toEqual([stored.slice(50).map((m) => m.seq), []]);
  });

  it("prepends older messages once", async () => {
    stored = [message(3), message(4)];
    const log = chatlog();
    log.catchUp();
    await settled();
    log.prepend([message(1), message(2), message(3)]);
    log.prepend([message(1)]);
    expect(seqs(log)).toEqual([1, 2, 3, 4]);
  });
});

it.each(["fails", "succeeds"])("shows each message once if one arrives during a fetch that %s", async (outcome) => {
  const log = await joined(5);
  let respond = (): void => undefined;
  answers = new Promise((resolve, reject) => (respond = outcome === "fails" ? () => reject(new Error()) : resolve));
  log.catchUp();
  stored.push(message(6));
  log.receive(message(6));
  answers = "at once";
  respond();
  await settled();
  stored.push(message(7));
  log.receive(message(7));
  await settled();
  expect(seqs(log)).toEqual([1, 2, 3, 4, 5, 6, 7]);
  expect(emitted).toEqual([6, 7]);
});
