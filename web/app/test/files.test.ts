import type { PostFile } from "@hubbub/client";
import { expect, test } from "vitest";
import { fromBase64, resample, toBytes } from "../src/audio/waveform";
import { wave } from "../src/audio/wave";
import { mosaic, ratioOf } from "../src/files/mosaic";
import { filesIn } from "../src/files/transfer";
import { fitted, clampView, zoomed } from "../src/files/zoom";
import { en } from "../src/i18n/en";
import { extension, describeFiles, fileSize } from "../src/text/files";
import { toUploadError } from "../src/files/uploads/tray.svelte";

const file = (kind: PostFile["kind"], more: Partial<PostFile> = {}): PostFile => ({
  id: "1",
  name: "plan.pdf",
  type: "",
  size: 1,
  kind,
  ...more,
});

test("attachment summaries", () => {
  const words = (...files: PostFile[]) => describeFiles(files, en.files);
  expect(words(file("image"))).toBe("Image");
  expect(words(file("file"), file("image"), file("image"), file("voice", { duration: 67_000 }))).toBe(
    "2 images, plan.pdf, Voice message (01:07)",
  );
});

test.each([
  [0, "0 bytes"],
  [42, "42 bytes"],
  [1_000, "1 kB"],
  [1_482_000, "1.5 MB"],
  [15_400_000, "15 MB"],
  [2e12, "2,000 GB"],
])("%i bytes are %s", (bytes, text) => {
  expect(fileSize(bytes, "en")).toBe(text);
});

test("file extensions", () => {
  expect(["a.pdf", "a.tar.gz", "README", "notes.markdown", "..", "表.文档"].map(extension)).toEqual([
    "PDF",
    "GZ",
    "",
    "",
    "",
    "文档",
  ]);
});

const landscape = { width: 1200, height: 800 };
const portrait = { width: 900, height: 1200 };
test.each([
  ["two beside each other", [portrait, landscape], [2]],
  ["four", [landscape, landscape, landscape, landscape], [2, 2]],
  [
    "two panoramas above each other",
    [
      { width: 4000, height: 900 },
      { width: 4000, height: 900 },
    ],
    [1, 1],
  ],
])("images are laid out in rows: %s", (_, pictures, rows) => {
  expect(mosaic(pictures).map((row) => row.length)).toEqual(rows);
});

test("any ten images keep their order and a bounded height", () => {
  for (let seed = 1; seed < 40; seed++) {
    const pictures = Array.from({ length: 1 + (seed % 10) }, (_, i) => ({
      width: 100 + ((seed * (i + 3) * 97) % 900),
      height: 100 + ((seed * (i + 7) * 53) % 900),
    }));
    const rows = mosaic(pictures);
    expect(rows.flat().map(({ item }) => item)).toEqual(pictures);
    const height = rows.reduce((sum, row) => sum + 1 / row.reduce((width, { ratio }) => width + ratio, 0), 0);
    if (pictures.length > 1) expect(height).toBeLessThan(1.5);
  }
  expect(ratioOf({})).toBeCloseTo(4 / 3);
});

test("zoom keeps the point under the pointer and clamps the pan", () => {
  const [picture, window] = [
    { width: 800, height: 600 },
    { width: 800, height: 600 },
  ];
  const near = zoomed(fitted, 2, { x: 100, y: -50 }, picture, window);
  expect(near).toEqual({ scale: 2, x: -100, y: 50 });
  expect(clampView({ ...near, x: 5000 }, picture, window).x).toBe(400);
  const again = zoomed(near, 0.1, { x: 0, y: 0 }, picture, window);
  expect([again.scale, Math.abs(again.x), Math.abs(again.y)]).toEqual([1, 0, 0]);
});

test("a waveform has up to 100 levels and is normalized", () => {
  expect(resample([1, 5, 2, 0], 2)).toEqual([5, 2]);
  expect(resample([1, 2], 4)).toEqual([1, 1, 2, 2]);
  const bytes = toBytes(Array.from({ length: 1000 }, (_, i) => (i === 500 ? 0.5 : 0.25)));
  expect([bytes.length, Math.max(...bytes)]).toEqual([100, 128]);
  const levels = fromBase64(btoa(String.fromCharCode(...bytes)));
  expect([levels[50], levels[0]]).toEqual([1, 0.5]);
  expect([fromBase64("%"), toBytes([])]).toEqual([[], new Uint8Array()]);
});

test("samples as a WAVE file", async () => {
  const file = new DataView(await wave(Float32Array.of(0, 1, -2), 24_000).arrayBuffer());
  expect([file.byteLength, file.getUint32(4, true), file.getUint32(24, true), file.getUint32(40, true)]).toEqual([
    50, 42, 24_000, 6,
  ]);
  expect([44, 46, 48].map((at) => file.getInt16(at, true))).toEqual([0, 32767, -32767]);
});

test("pasted images are renamed, and folders are distinguished from empty files", () => {
  const entry = (name: string, isDirectory: boolean) => ({
    kind: "file",
    webkitGetAsEntry: () => ({ name, isDirectory }),
  });
  const pasted = {
    files: ["image.png", "sea.jpg", "holidays", ".gitkeep"].map((name) => new File([], name)),
    items: [{ kind: "string" }, entry("holidays", true), entry(".gitkeep", false)],
  } as unknown as DataTransfer;
  const { files, folders } = filesIn(pasted, new Date(2026, 4, 3, 14, 5, 6));
  expect([files.map(({ name }) => name), folders]).toEqual([["2026-05-03 14.05.06.png", "sea.jpg", ".gitkeep"], 1]);
});

test.each([
  [413, "too_large", "too_many_pixels"],
  [413, "protocol", "proxy_limit"],
  [415, "invalid", "uncleaned"],
  [507, "storage_full", "full"],
  [0, "unreadable", "unreadable"],
  [0, "timeout", "unreachable"],
  [400, "invalid", "failed"],
] as const)("%i %s maps to %s", (code, reason, refusal) =>
  expect(toUploadError({ code, reason, data: {} })).toBe(refusal),
);

test("a full disk is not blamed on the user", () =>
  expect(toUploadError({ code: 507, reason: "storage_full", data: { serverFull: true } })).toBe("server_full"));
