// The on-device part of the Web Speech API (https://webaudio.github.io/web-speech-api/), which lib.dom.d.ts lacks.

/** @internal */
export interface Recognition {
  lang: string;
  continuous: boolean;
  interimResults: boolean;
  processLocally: boolean;
  onresult:
    | ((event: {
        readonly resultIndex: number;
        readonly results: ArrayLike<ArrayLike<{ readonly transcript: string }> & { readonly isFinal: boolean }>;
      }) => void)
    | null;
  onerror: ((event: { readonly error: string }) => void) | null;
  onend: (() => void) | null;
  start(track: MediaStreamTrack): void;
  stop(): void;
}

/** @internal */
export interface RecognitionClass {
  new (): Recognition;
  readonly prototype: Recognition;
  available(options: {
    langs: string[];
    processLocally: true;
  }): Promise<"unavailable" | "downloadable" | "downloading" | "available">;
  install(options: { langs: string[]; processLocally: true }): Promise<boolean>;
}

/** @internal A browser without `processLocally` would ignore it, and may send the audio to its vendor. */
export function localRecognition(): RecognitionClass | undefined {
  const found = (globalThis as { SpeechRecognition?: RecognitionClass }).SpeechRecognition;
  return found && "processLocally" in found.prototype && typeof found.available === "function" ? found : undefined;
}

/** Whether the browser has on-device speech recognition, for `Captions.captionOnDevice`. */
export function canCaptionOnDevice(): boolean {
  return localRecognition() !== undefined;
}
