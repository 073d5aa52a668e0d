import type { PostFile, Upload } from "@hubbub/client";
import { beforeEach, expect, test, vi } from "vitest";
import { SentMediaCache } from "../src/files/uploads/sent-media-cache";
import { maxPendingFiles, type Uploader } from "../src/files/uploads/tray.svelte";
import { Trays } from "../src/files/uploads/trays";

/** Uploads as the client makes them, each of which the test can let fail. */
class FakeUpload {
  state: Upload["state"] = "sending";
  progress = 0;
  error: Upload["error"];
  file = { id: "" };
  #changed = () => {};

  constructor(readonly blob: Blob) {}

  on(_: "change", listener: () => void): () => void {
    this.#changed = listener;
    return () => {};
  }

  cancel(): void {
    this.state = "cancelled";
  }

  finish(file: PostFile): void {
    Object.assign(this, { state: "done", file });
    this.#changed();
  }

  refuse(): void {
    Object.assign(this, { state: "failed", error: { code: 507, reason: "storage_full", data: {} } });
    this.#changed();
  }
}

let uploads: FakeUpload[];
const files: Uploader = {
  most: 1000,
  uploaded: (file) => ({ file, state: "done" }) as Upload,
  upload: (blob) => {
    uploads.push(new FakeUpload(blob as Blob));
    return uploads.at(-1) as unknown as Upload;
  },
};
const chosen = (count: number, size = 1) =>
  Array.from({ length: count }, (_, i) => new File(["x".repeat(size)], `${i}.txt`));
/** The tray of a conversation as Ada has it. */
const of = (trays: Trays, conversation: string) => trays.of(conversation, "ada", files);
const names = (taken: readonly Upload[]) =>
  taken.map((upload) => ((upload as unknown as FakeUpload).blob as File).name);

beforeEach(() => {
  uploads = [];
});

test("attachments stay with their conversation until sent once", () => {
  const trays = new Trays();
  of(trays, "den").add(chosen(2), files);
  expect(names(of(trays, "attic").take())).toEqual([]);
  expect(names(of(trays, "den").take())).toEqual(["0.txt", "1.txt"]);
  expect([of(trays, "den").items, names(of(trays, "den").take())]).toEqual([[], []]);
});

test("a message takes ten files, and the others stay for the next ones", () => {
  const tray = of(new Trays(), "den");
  expect(tray.add(chosen(23), files)).toBe(0);
  expect([tray.take(), tray.take(), tray.take(), tray.take()].map(({ length }) => length)).toEqual([10, 10, 3, 0]);
});

test("files beyond the pending limit are dropped and reported", () => {
  const tray = of(new Trays(), "den");
  expect([tray.add(chosen(maxPendingFiles - 1), files), tray.add(chosen(3), files), uploads.length]).toEqual([
    0,
    2,
    maxPendingFiles,
  ]);
});

test("empty files are accepted, and rejected ones keep their error without blocking others", () => {
  const tray = of(new Trays(), "den");
  tray.add([new File([], ".gitkeep"), ...chosen(1, 1001), ...chosen(2)], files);
  uploads[1]!.refuse();
  expect(tray.ready.map(({ name }) => name)).toEqual([".gitkeep", "1.txt"]);
  expect(names(tray.take())).toEqual([".gitkeep", "1.txt"]);
  expect(tray.items.map(({ error: refusal }) => refusal)).toEqual(["too_large", "full"]);
  tray.remove(tray.items[1]!);
  expect([uploads[1]!.state, tray.items.length]).toEqual(["cancelled", 1]);
});

test("a reload restores the same user's completed uploads", () => {
  const storage = new Map<string, string>();
  vi.stubGlobal("sessionStorage", {
    getItem: (key: string) => storage.get(key) ?? null,
    setItem: (key: string, value: string) => storage.set(key, value),
    removeItem: (key: string) => storage.delete(key),
  });
  const [first, plan] = [
    new Trays(),
    { id: "1", name: "plan.txt", type: "text/plain", size: 11, kind: "file" } satisfies PostFile,
  ];
  of(first, "den").add(chosen(2), files);
  uploads[0]!.finish(plan);
  first.save();
  const second = new Trays();
  expect([
    of(second, "attic").items.length,
    second
      .of("den", "ada", files)
      .take()
      .map(({ file }) => file),
  ]).toEqual([0, [plan]]);
  expect(of(new Trays(), "den").items, "it is there once").toEqual([]);
  first.save();
  expect(new Trays().of("den", "eve", files).items).toEqual([]);
  vi.unstubAllGlobals();
});

test("recently sent images are served from a bounded cache", () => {
  const revoke = vi.spyOn(URL, "revokeObjectURL").mockImplementation(() => {});
  const own = new SentMediaCache();
  const sent = Array.from({ length: 61 }, (_, i) => ({ file: { id: `id-${i}` } }) as unknown as Upload);
  for (const [i, upload] of sent.entries()) own.add(upload, `blob:${i}`);
  expect([own.of("id-0"), own.of(sent[1]!), own.of("id-60"), own.of("")]).toEqual([
    undefined,
    "blob:1",
    "blob:60",
    undefined,
  ]);
  expect(revoke.mock.calls).toEqual([["blob:0"]]);
});
