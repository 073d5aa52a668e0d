import type { VoiceClient } from "../app/voice-client";

/** The browser's Translator API (https://webmachinelearning.github.io/translation-api/). */
interface BrowserTranslator {
  create(pair: {
    sourceLanguage: string;
    targetLanguage: string;
  }): Promise<{ translate(text: string): Promise<string>; destroy(): void }>;
  availability(pair: {
    sourceLanguage: string;
    targetLanguage: string;
  }): Promise<"unavailable" | "downloadable" | "downloading" | "available">;
}
interface BrowserDetector {
  create(): Promise<{
    detect(text: string): Promise<readonly { detectedLanguage: string; confidence: number }[]>;
    destroy(): void;
  }>;
}
type WithTranslator = typeof globalThis & { Translator?: BrowserTranslator; LanguageDetector?: BrowserDetector };

export interface Translated {
  readonly text: string;
  /** The source language; empty if unknown. */
  readonly from: string;
}

export type Server = Pick<VoiceClient, "home" | "translate">;

/** Whether the browser or the server can translate. */
export function canTranslate(server: Server): boolean {
  const { Translator, LanguageDetector } = globalThis as WithTranslator;
  return (Translator !== undefined && LanguageDetector !== undefined) || server.home?.translates === true;
}

/**
 * Translates on the device if possible, for privacy, or else on the server. Call from a user gesture, since the browser
 * may need to download a model. Resolves to null if the text is already in the target language.
 */
export async function translate(server: Server, text: string, to: string): Promise<Translated | null> {
  const own = await onDevice(text, to).catch(() => undefined); // the model download may fail
  if (own !== undefined) return own;
  if (!server.home?.translates) throw new Error("no translator available");
  const translated = await server.translate(text, to);
  return isSame(translated.from, to) ? null : translated;
}

/** Resolves to undefined if the browser cannot translate the text. */
async function onDevice(text: string, to: string): Promise<Translated | null | undefined> {
  const { Translator, LanguageDetector } = globalThis as WithTranslator;
  if (!Translator || !LanguageDetector) return undefined;
  const detector = await LanguageDetector.create();
  const [best] = await detector.detect(text).finally(() => detector.destroy());
  if (!best || best.detectedLanguage === "und") return undefined;
  if (isSame(best.detectedLanguage, to)) return null;
  const pair = { sourceLanguage: best.detectedLanguage, targetLanguage: to };
  if ((await Translator.availability(pair)) === "unavailable") return undefined;
  const translator = await Translator.create(pair);
  return { text: await translator.translate(text).finally(() => translator.destroy()), from: best.detectedLanguage };
}

function isSame(a: string, b: string): boolean {
  return a.split("-")[0] === b.split("-")[0];
}
