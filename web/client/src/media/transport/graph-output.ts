import { keepInDocument, takeElement } from "./audio-element.js";

/** Where a Web Audio graph plays, on a selectable device. */
export interface GraphOutput {
  readonly node: AudioNode;
  /** Whether the output itself lets audio through. */
  readonly playing: boolean;
  /** Retries playback. */
  resume(): void;
  /** Rejects if the device is not permitted or no longer exists. */
  setSinkId(id: string): Promise<void>;
  close(): void;
}

type Routable = { setSinkId?: (id: string) => Promise<void> };

/**
 * Plays directly where a context can select its device, and otherwise through an element. Chromium's elements resample
 * a local stream by up to 10 % for many seconds after each gap, which changes the pitch (`AudioShifter::Pull`).
 */
export function graphOutput(context: AudioContext & Routable, speaker: string, changed: () => void): GraphOutput {
  if (!context.setSinkId) return elementOutput(context, takeElement(speaker), changed);
  return {
    node: context.destination,
    playing: true,
    resume: () => undefined,
    // The Web Audio API names the default device with the empty string.
    setSinkId: async (id) => context.setSinkId?.(id === "default" ? "" : id),
    close: () => undefined,
  };
}

function elementOutput(context: AudioContext, element: HTMLAudioElement, changed: () => void): GraphOutput {
  const node = new MediaStreamAudioDestinationNode(context);
  const remove = keepInDocument(element);
  element.dataset["hubbubAmplified"] = "";
  element.srcObject = node.stream;
  element.addEventListener("playing", changed);
  element.addEventListener("pause", changed);
  return {
    node,
    get playing() {
      return !element.paused;
    },
    resume() {
      if (element.paused) void element.play().catch(() => undefined);
    },
    setSinkId: async (id) => (element as Routable).setSinkId?.(id),
    close() {
      element.removeEventListener("playing", changed);
      element.removeEventListener("pause", changed);
      remove();
    },
  };
}
