/** A browser and a server in which tests see what leaves each RTCPeerConnection. */
import { vi } from "vitest";
import type { Participant } from "../../src/core/protocol.js";
import type { FrameKeys, KeysMessage, TransformOptions } from "../../src/encryption/frames/messages.js";
import type { Sending } from "../../src/encryption/sending.js";
import { FakePeerConnection, type FakeSender } from "../fakes/browser.js";
import { FakeServer, participant } from "../fakes/server.js";

/** How the worker's script responds. `slow` waits for `Workers.set`, and `throws` is a constructor that does. */
export type Loading = "works" | "fails" | "slow" | "throws";

class FakeWorker {
  onmessage: ((event: { data: string }) => void) | null = null;
  onerror: (() => void) | null = null;
  state: "loading" | "running" | "dead" = "loading";
  readonly keys = new Map<number, FrameKeys | undefined>();

  postMessage({ context, keys }: KeysMessage): void {
    this.keys.set(context, keys);
  }

  terminate(): void {
    this.state = "dead";
  }

  load(loading: Loading): void {
    if (this.state !== "loading" || loading === "slow") return;
    this.state = loading === "works" ? "running" : "dead";
    if (loading === "works") this.onmessage?.({ data: "ready" });
    else this.onerror?.();
  }
}

export class Workers {
  readonly made: FakeWorker[] = [];
  #loading: Loading;

  constructor(loading: Loading = "works") {
    this.#loading = loading;
  }

  readonly create = (): Worker => {
    if (this.#loading === "throws") throw new Error("refused by the Content Security Policy");
    const worker = new FakeWorker();
    this.made.push(worker);
    setTimeout(() => worker.load(this.#loading));
    return worker as unknown as Worker;
  };

  set(loading: Loading): void {
    this.#loading = loading;
    for (const worker of this.made) worker.load(loading);
  }
}

class FakeTransform {
  constructor(
    readonly worker: FakeWorker,
    readonly options: TransformOptions,
  ) {
    if (worker.state === "dead") throw new Error("the worker has ended"); // as in Firefox
  }
}

export function supportEncryption(supported: boolean): void {
  vi.stubGlobal("RTCRtpScriptTransform", supported ? FakeTransform : undefined);
  vi.stubGlobal("Worker", FakeWorker);
}

export function sentBy(sender: FakeSender): Sending {
  const { transform } = sender as { transform?: FakeTransform };
  if (!sender.track) return "nothing";
  if (!transform) return "plaintext";
  const { worker, options } = transform;
  return worker.state === "running" && worker.keys.get(options.context)?.sending ? "ciphertext" : "nothing";
}

/** What each sender that sends anything sends, over all open connections. */
export function leaving(): Sending[] {
  const senders = FakePeerConnection.open.flatMap(({ transceivers }) => transceivers.map(({ sender }) => sender));
  return senders.map(sentBy).filter((sent) => sent !== "nothing");
}

/** Whether any slot plays what the server sends without decrypting it. */
export function playsPlaintext(): boolean {
  return FakePeerConnection.open
    .flatMap(({ transceivers }) => transceivers)
    .some(
      ({ currentDirection, receiver }) =>
        currentDirection === "recvonly" && !("transform" in receiver) && receiver.track.enabled,
    );
}

export function fakeStorage(): void {
  const items = new Map<string, string>();
  vi.stubGlobal("localStorage", { getItem: (key: string) => items.get(key) ?? null, setItem: items.set.bind(items) });
}

/**
 * Returns a function that advances fake time and then runs until nothing is left to do. WebCrypto answers on real
 * threads, so its calls are counted. Undo with `vi.restoreAllMocks`.
 */
export function settler(): (milliseconds?: number) => Promise<void> {
  const running = new Set<Promise<unknown>>();
  const subtle = crypto.subtle as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>;
  const names = ["decrypt", "deriveBits", "deriveKey", "digest", "encrypt", "exportKey", "generateKey", "importKey"];
  for (const name of [...names, "sign", "verify"]) {
    const original = subtle[name]!.bind(subtle);
    vi.spyOn(subtle, name).mockImplementation((...args) => {
      const result = original(...args);
      const done: Promise<unknown> = result.catch(() => undefined).then(() => running.delete(done));
      running.add(done);
      return result;
    });
  }
  return async (milliseconds = 0) => {
    await vi.advanceTimersByTimeAsync(milliseconds);
    for (let idle = 0; idle < 2; idle++) {
      const answered = FakePeerConnection.made.filter((peer) => peer.answers > 0 && peer.connectionState === "new");
      if (running.size > 0 || answered.length > 0) idle = -1;
      for (const peer of answered) peer.become("connected");
      await Promise.all(running);
      await vi.advanceTimersByTimeAsync(0);
    }
  };
}

/** A server with the client under test and one other participant, whom the test plays. */
export class RelayServer extends FakeServer {
  /** Called after each change of the participants. */
  onchange: () => void = () => undefined;

  constructor(name: string) {
    super();
    this.room = { ...this.room, name, ...(!name.startsWith("call:") && { encrypted: true }) };
    this.answers["join"] = (request) => {
      this.#change(request.params, false);
      return { result: this.joined(request) };
    };
    this.answers["update"] = ({ params }) => {
      this.#change(params, true);
      return { result: { participant: this.self } };
    };
    this.answers["rotate_keys"] = ({ params }) => {
      const keys = params as { epoch: number; commit: string };
      this.room = { ...this.room, keys };
      this.#publish("room_updated", { room: { keys } });
      return { result: {} };
    };
    const aside = { id: "a1", from: { id: "u-ann", name: "Ann" }, to: ["u-ben"], people: [] };
    this.answers["aside"] = () => ({ result: { answer: "answer", aside } });
    this.answers["join_aside"] = () => ({ result: { answer: "answer" } });
  }

  /** Sets the other participant's key package. */
  showPeer(keyPackage: string | undefined): void {
    const peer = participant("ben", keyPackage ? { keyPackage } : {});
    const isNew = this.room.participants.length === 1;
    this.room = { ...this.room, participants: [this.self, peer] };
    this.#publish(isNew ? "participant_joined" : "participant_updated", { participant: peer });
  }

  /** Another node takes over. It has not heard of the other participant yet. */
  failOver(): void {
    this.resumable = false;
    this.self = { ...this.self, id: `${this.self.id}+` };
    this.room = { ...this.room, participants: [this.self] };
    this.connection.close(1006);
  }

  #change(params: Record<string, unknown>, isUpdate: boolean): void {
    const { keyPackage: before, ...self } = this.self;
    const { keyPackage = isUpdate ? before : "", attributes = self.attributes } = params as Partial<Participant>;
    this.self = { ...self, attributes, ...(keyPackage && { keyPackage }) };
    this.room = { ...this.room, participants: [this.self, ...this.room.participants.slice(1)] };
    this.#publish("participant_updated", { participant: this.self });
  }

  #publish(method: string, params: object): void {
    this.room = { ...this.room, version: this.room.version + 1 };
    this.connections.at(-1)?.notify(method, { ...params, version: this.room.version });
    this.onchange();
  }
}
