import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Captions, type CaptionsParts } from "../src/captions/captions.js";
import { canCaptionOnDevice, type Recognition } from "../src/captions/recognition.js";
import type { RequestFn } from "../src/connection/rpc-types.js";
import type { Caption, CaptionStatus } from "../src/core/protocol.js";
import { EncryptedChat } from "../src/encryption/encrypted-chat.js";
import type { GroupAgreement } from "../src/encryption/group-agreement.js";
import { Keyring } from "../src/encryption/keyring.js";
import { MemberNames } from "../src/encryption/member-names.js";
import { openText, sealChat } from "../src/encryption/message-cipher.js";
import { generateRoomKey } from "../src/encryption/room-key.js";

const ada = { id: "ada", name: "Ada" };
const caption = (id: string, text: string, more: Partial<Caption> = {}): Caption => ({
  id,
  text,
  participant: "p",
  user: ada,
  final: true,
  time: 0,
  ...more,
});

let started: FakeRecognition[];

class FakeRecognition implements Recognition {
  static available = vi.fn(async () => "downloadable");
  static install = vi.fn(async () => true);
  lang = "";
  continuous = false;
  interimResults = false;
  onresult: Recognition["onresult"] = null;
  onerror: Recognition["onerror"] = null;
  onend: Recognition["onend"] = null;
  track: MediaStreamTrack | undefined;
  stop = vi.fn();
  #local = false;

  get processLocally(): boolean {
    return this.#local;
  }
  set processLocally(local: boolean) {
    this.#local = local;
  }
  start(track: MediaStreamTrack): void {
    this.track = track;
    started.push(this);
  }
  hear(transcript: string, isFinal: boolean): void {
    this.onresult?.({ resultIndex: 0, results: [Object.assign([{ transcript }], { isFinal })] });
  }
}

function setUp(cipher?: CaptionsParts["cipher"]) {
  const request = vi.fn(async (_method: string, _params: Record<string, unknown>) => ({}));
  const microphone = { clone: () => ({ stop: vi.fn() }) } as unknown as MediaStreamTrack;
  const room: { status?: CaptionStatus; voice: MediaStreamTrack | null } = { voice: microphone };
  const captions = new Captions({
    request: request as unknown as RequestFn,
    hasEngine: () => false,
    status: () => room.status,
    settings: () => ({ language: "", vocabulary: "" }),
    speakers: () => [],
    audibleVoice: () => room.voice,
    cipher,
  });
  const change = (to: Partial<typeof room>) => {
    Object.assign(room, to);
    captions.sync();
  };
  const sent = () => request.mock.calls.filter(([method]) => method === "send_caption").map(([, params]) => params);
  return { captions, request, change, sent };
}

beforeEach(() => {
  started = [];
  vi.stubGlobal("SpeechRecognition", FakeRecognition);
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

test("lines are replaced by id and bounded, and the choice is repeated after a rejoin", async () => {
  const { captions, request } = setUp();
  await captions.setEnabled(true);
  captions.receive(caption("a", "good", { final: false }));
  captions.receive(caption("b", "hello"));
  captions.receive(caption("a", "good morning"));
  expect(captions.lines.map(({ text }) => text)).toEqual(["good morning", "hello"]);
  for (let i = 0; i < 300; i++) captions.receive(caption(`${i}`, "more"));
  expect(captions.lines).toHaveLength(200);
  request.mockRejectedValueOnce(new Error("refused"));
  captions.rejoined();
  expect(request).toHaveBeenLastCalledWith("captions", { enabled: true }, { repeat: true });
  await vi.waitFor(() => expect(captions.enabled).toBe(false));
});

test("an encrypted room shows only what the speaker has encrypted as a caption", async () => {
  const keyring = await Keyring.create(generateRoomKey(), "tea");
  const chat = new EncryptedChat({ keyring, names: new MemberNames(), ownName: ada.name } as GroupAgreement);
  const { captions, sent } = setUp({
    seal: (text) => chat.sealCaption("ada", text),
    open: (sealed) => chat.openCaption(sealed),
  });
  await captions.setEnabled(true);
  await captions.send("secret");
  const sealed = String(sent()[0]!["text"]);
  expect(sealed).toMatch(/^e2ee1:/u);
  expect(await openText(keyring, "ada", sealed)).toBeUndefined();
  captions.receive(caption("1", "from the server"));
  captions.receive(caption("2", await sealChat(keyring, ada, "a message")));
  captions.receive(caption("3", sealed, { user: { id: "ben", name: "Ben" } }));
  captions.receive(caption("4", sealed));
  await vi.waitFor(() => expect(captions.lines).toEqual([caption("4", "secret", { by: ada })]));
});

test("a browser that might use a cloud service is never asked", async () => {
  const start = vi.fn();
  vi.stubGlobal(
    "SpeechRecognition",
    class {
      start = start;
    },
  );
  const { captions, change } = setUp();
  change({ status: { transcribing: false } });
  await captions.captionOnDevice("en-US");
  expect([canCaptionOnDevice(), captions.device, start.mock.calls]).toEqual([false, "unavailable", []]);
});

test("on-device recognition runs only while it is wanted and the room hears the microphone", async () => {
  const { captions, change, sent } = setUp();
  await captions.captionOnDevice("en-US");
  expect(FakeRecognition.install).toHaveBeenCalledWith({ langs: ["en-US"], processLocally: true });
  change({ status: { transcribing: true } });
  expect(started).toEqual([]);

  change({ status: { transcribing: false } });
  const recognition = started[0]!;
  expect([recognition.processLocally, recognition.lang]).toEqual([true, "en-US"]);
  recognition.hear("good", false);
  recognition.hear("good morning", false);
  change({ voice: null }); // muted, or whispering
  expect(recognition.track!.stop).toHaveBeenCalled();
  recognition.onend!();
  await vi.waitFor(() =>
    expect(sent().map(({ text, partial }) => [text, partial])).toEqual([
      ["good", true],
      ["good morning", false],
    ]),
  );
  expect(sent()[0]!["id"]).toBe(sent()[1]!["id"]);
  expect(started).toHaveLength(1);
});

test("a long utterance continues in another caption, and loses no word", async () => {
  const { captions, change, sent } = setUp();
  change({ status: { transcribing: false } });
  await captions.captionOnDevice("en-US");
  const words = Array.from({ length: 100 }, (_, i) => `word${i}`);
  started[0]!.hear(words.slice(0, 90).join(" "), false);
  await vi.waitFor(() => expect(sent()).toHaveLength(2));
  started[0]!.hear(words.join(" "), true);
  await vi.waitFor(() => expect(sent().map(({ partial }) => partial)).toEqual([false, true, false]));
  const shown = new Map(sent().map(({ id, text }) => [id, String(text)]));
  expect([...shown.values()].join(" ")).toBe(words.join(" "));
  expect([...shown.values()].map(({ length }) => length <= 500)).toEqual([true, true]);
});

test("an utterance that the recognizer breaks off is marked as incomplete", async () => {
  const { captions, change, sent } = setUp();
  change({ status: { transcribing: false } });
  await captions.captionOnDevice("en-US");
  started[0]!.hear("the code is", false);
  started[0]!.onerror!({ error: "aborted" });
  started[0]!.onend!();
  await vi.waitFor(() => expect(sent().at(-1)).toMatchObject({ text: "the code is […]", partial: false }));
  captions.close();
});

test("recognition restarts when the browser ends it, and is given up after repeated errors", async () => {
  const { captions, change } = setUp();
  change({ status: { transcribing: false } });
  await captions.captionOnDevice("en-US");
  vi.useFakeTimers();
  for (const error of ["no-speech", "no-speech", "audio-capture", "audio-capture", "audio-capture"]) {
    expect(captions.device).toBe("on");
    started.at(-1)!.onerror!({ error });
    started.at(-1)!.onend!();
    vi.runAllTimers();
  }
  expect([captions.device, started.length]).toEqual(["unavailable", 5]);
});

test("a refusal lasts until the room is transcribed, while a used-up quota expires", async () => {
  vi.useFakeTimers();
  const { captions, change } = setUp();
  await captions.setEnabled(true);
  captions.setProblem("failed", "quota");
  expect(captions.cause).toBe("quota");
  vi.advanceTimersByTime(60_000);
  expect(captions.cause).toBeUndefined();
  captions.setProblem("failed", "not_allowed");
  change({ status: { transcribing: false } as CaptionStatus });
  vi.advanceTimersByTime(60_000);
  expect(captions.cause).toBe("not_allowed");
  change({ status: { transcribing: true } as CaptionStatus });
  expect([captions.problem, captions.cause]).toEqual([undefined, undefined]);
});
