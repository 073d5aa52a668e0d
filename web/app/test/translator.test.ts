import { afterEach, expect, it, vi } from "vitest";
import { canTranslate, translate } from "../src/state/room/translator";

const server = { home: undefined, translate: vi.fn(async () => ({ text: "from the server", from: "de" })) };
const withServer = { ...server, home: { translates: true } } as never;

/** A browser that translates from these languages. */
function browser(detected: string, ...known: string[]) {
  vi.stubGlobal("LanguageDetector", {
    create: async () => ({ detect: async () => [{ detectedLanguage: detected, confidence: 1 }], destroy() {} }),
  });
  vi.stubGlobal("Translator", {
    availability: async ({ sourceLanguage }: { sourceLanguage: string }) =>
      known.includes(sourceLanguage) ? "available" : "unavailable",
    create: async () => ({ translate: async (text: string) => `${text}, on the device`, destroy() {} }),
  });
}

afterEach(() => {
  vi.unstubAllGlobals();
  server.translate.mockClear();
});

it("offers nothing where neither the browser nor the server translates", () => {
  expect(canTranslate(server)).toBe(false);
  expect(canTranslate(withServer)).toBe(true);
  browser("de", "de");
  expect(canTranslate(server)).toBe(true);
});

it("translates on the device before it asks the server", async () => {
  browser("de", "de");
  expect(await translate(withServer, "Hallo", "en")).toEqual({ text: "Hallo, on the device", from: "de" });
  expect(server.translate).not.toHaveBeenCalled();
  browser("de");
  expect(await translate(withServer, "Hallo", "en")).toEqual({ text: "from the server", from: "de" });
  await expect(translate(server, "Hallo", "en")).rejects.toThrow();
});

it("says when a text is in the reader's language already", async () => {
  browser("en", "en");
  expect(await translate(withServer, "Hello", "en")).toBeNull();
  vi.unstubAllGlobals();
  expect(await translate(withServer, "Hallo", "de")).toBeNull();
});
