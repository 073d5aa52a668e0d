import type { Participant } from "@hubbub/client";
import { observeDisplay, type Display } from "./display";
import { watchOrder, type View } from "./watch-order";
import type { VoiceRoom } from "../app/voice-client";
import type { VideoChoices } from "./video-choices.svelte";

/** A video that goes out of sight is received for this long, so that a quick tab switch costs no keyframe. */
const graceMs = 3_000;
/** Lets the layout settle, since one change mounts and resizes many tiles. */
const settleMs = 40;
/** Speakers change places at most this often, since each change may switch layers. */
const reorderMs = 2_000;

export interface WatchingOptions {
  readonly room: Pick<VoiceRoom, "watch" | "participants">;
  readonly choices: Pick<VideoChoices, "watches">;
  /** Everyone in the room. */
  readonly people: () => readonly Participant[];
  /** Ids, latest first. */
  readonly recentSpeakers: () => readonly string[];
  /** Whether the room has video slots from the start. */
  readonly hasVideo: boolean;
}

/** What an element shows. `zoom` is the video's height relative to the element's, above 1 where it is cropped. */
export type Target = Pick<View, "participant" | "source"> & { readonly large?: boolean; readonly zoom?: number };

/** Sends the server the list of videos that are on display. */
export class Watching {
  readonly #options: WatchingOptions;
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing renders it
  readonly #views = new Map<symbol, View>();
  /** Everyone who has spoken, latest first, as of the last reordering. */
  #speakers: readonly string[] = [];
  #hasVideo: boolean;
  #settling: ReturnType<typeof setTimeout> | undefined;
  #reordered: ReturnType<typeof setTimeout> | undefined;
  #closed = false;
  readonly #stop: () => void;

  constructor(options: WatchingOptions) {
    this.#options = options;
    this.#hasVideo = options.hasVideo;
    this.#stop = $effect.root(() => {
      $effect(() => {
        options.recentSpeakers();
        for (const person of options.people())
          for (const source of ["camera", "screen"] as const) options.choices.watches(person, source);
        this.update();
      });
    });
  }

  /** An attachment for the element that shows the video, or will once it arrives. */
  attach(target: Target): (element: HTMLElement) => () => void {
    return (element) => {
      const report = this.add(target);
      const stop = observeDisplay(element, report);
      return () => {
        stop();
        report({ height: 0, visible: false });
      };
    };
  }

  /** Adds a view, and returns the function that reports its display. It counts from when it is first visible. */
  add({ participant, source, large = false, zoom = 1 }: Target): (display: Display) => void {
    const key = Symbol();
    let grace: ReturnType<typeof setTimeout> | undefined;
    return ({ height, visible }) => {
      const before = this.#views.get(key);
      if (visible) {
        clearTimeout(grace);
        this.#views.set(key, { participant, source, large, height: height * zoom, visible });
      } else if (before?.visible) {
        this.#views.set(key, { ...before, visible });
        grace = setTimeout(() => {
          this.#views.delete(key);
          this.update();
        }, graceMs);
      }
      this.update();
    };
  }

  /** Derives the list again, shortly. */
  update(): void {
    if (this.#closed) return;
    this.#settling ??= setTimeout(() => {
      this.#settling = undefined;
      this.#send();
    }, settleMs);
  }

  close(): void {
    this.#closed = true;
    this.#stop();
    clearTimeout(this.#settling);
    clearTimeout(this.#reordered);
  }

  #send(): void {
    const { room, choices, people } = this.#options;
    // A voice room needs no list.
    this.#hasVideo ||= people().some(({ camera, screen }) => camera || screen);
    if (!this.#hasVideo) return;
    this.#reorder();
    const views = [...this.#views.values()].filter(({ participant, source }) => {
      const person = room.participants.get(participant);
      return person !== undefined && choices.watches(person, source);
    });
    const isOn = ({ participant, source }: View) => room.participants.get(participant)?.[source] === true;
    room.watch(watchOrder(views, this.#speakers, isOn));
  }

  #reorder(): void {
    if (this.#reordered !== undefined) return;
    const { room, recentSpeakers } = this.#options;
    const recent = recentSpeakers();
    if (recent.every((id, i) => id === this.#speakers[i])) return;
    const earlier = this.#speakers.filter((id) => !recent.includes(id) && room.participants.has(id));
    this.#speakers = [...recent, ...earlier];
    this.#reordered = setTimeout(() => {
      this.#reordered = undefined;
      this.update();
    }, reorderMs);
  }
}
