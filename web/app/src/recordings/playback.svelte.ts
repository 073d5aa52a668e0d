import type { ConversationTimeline } from "@hubbub/client";
import { createContext } from "svelte";
import { SvelteSet } from "svelte/reactivity";
import type { MultitrackPlayer } from "./multitrack-player.svelte";

/** A recording that was played, with the post that it is in. */
export interface Played {
  /** The id of its file. */
  readonly id: string;
  readonly timeline: ConversationTimeline | undefined;
  readonly seq: number | undefined;
  readonly talk: MultitrackPlayer;
}

/** How many recordings keep their position. */
const remembered = 20;

/** The page's player of recordings. It plays one at a time, and outlives the messages that show them. */
export class Playback {
  /** What plays, or was paused last. */
  current = $state.raw<Played>();
  /** The recordings whose messages are on the page. */
  readonly shown = new SvelteSet<string>();
  /** A line that a search has found, until its recording shows it. `start` is in milliseconds. */
  found = $state.raw<{ readonly id: string; readonly start: number }>();
  /** The least recently played first. */
  readonly #played = new Map<string, Played>();

  /** Returns a recording that was played before, at its position. */
  find(id: string): MultitrackPlayer | undefined {
    return this.#played.get(id)?.talk;
  }

  /** Plays a recording in place of any other. Call it in a click. */
  play(next: Played): void {
    if (this.current?.talk !== next.talk) this.stop();
    this.#played.delete(next.id);
    this.#played.set(next.id, next);
    if (this.#played.size > remembered) this.#played.delete(this.#played.keys().next().value!);
    this.current = next;
    next.talk.play();
  }

  /** Releases the audio. The position is kept. */
  stop(): void {
    this.current?.talk.close();
    this.current = undefined;
  }

  /** Stops and forgets the recordings that match; all by default. */
  forget(matches: (played: Played) => boolean = () => true): void {
    if (this.current && matches(this.current)) this.stop();
    for (const played of this.#played.values()) if (matches(played)) this.#played.delete(played.id);
  }
}

export const [usePlayback, providePlayback] = createContext<Playback>();
