import type { Participant, WatchedVideo } from "@hubbub/client";
import { SvelteMap } from "svelte/reactivity";
import type { BlockFilter } from "../app/block-filter.svelte";
import type { Preferences } from "../app/preferences.svelte";

type VideoSource = WatchedVideo["source"];

/** Which remote videos the user wants: all or none by preference, with exceptions for this room. */
export class VideoChoices {
  /** Called when a participant's screen was stopped or resumed, and its audio with it. */
  onscreenchange: (person: Participant) => void = () => {};

  readonly #preferences: Pick<Preferences, "incomingVideo">;
  readonly #blockFilter: BlockFilter;
  /** By user, since the participant id changes on rejoining. */
  readonly #exceptions = { camera: new SvelteMap<string, boolean>(), screen: new SvelteMap<string, boolean>() };

  constructor(preferences: Pick<Preferences, "incomingVideo">, blockFilter: BlockFilter) {
    this.#preferences = preferences;
    this.#blockFilter = blockFilter;
  }

  /** Whether the video is on, and the user could choose to watch it. */
  isOffered(person: Participant, source: VideoSource): boolean {
    return person[source] && !this.#blockFilter.has(person.user);
  }

  watches({ user }: Participant, source: VideoSource): boolean {
    if (this.#blockFilter.has(user)) return false;
    return this.#exceptions[source].get(user) ?? this.#preferences.incomingVideo;
  }

  /** Whether the user stopped this person's screen. Turning off incoming video leaves a screen's audio on. */
  stoppedScreen({ user }: Participant): boolean {
    return this.#exceptions.screen.get(user) === false;
  }

  set(person: Participant, source: VideoSource, watches: boolean): void {
    this.#exceptions[source].set(person.user, watches);
    if (source === "screen") this.onscreenchange(person);
  }

  /** Turning incoming video off includes the videos that were chosen one by one. */
  setIncoming(on: boolean): void {
    this.#preferences.incomingVideo = on;
    for (const exceptions of Object.values(this.#exceptions))
      for (const [user, watches] of exceptions) if (watches) exceptions.delete(user);
  }
}
