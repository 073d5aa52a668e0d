import type { Chimes } from "../../audio/chimes";
import type { BlockFilter } from "../app/block-filter.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";

/** What the parts of a joined room are built from. */
export interface PartContext {
  readonly page: Page;
  readonly client: VoiceClient;
  readonly room: VoiceRoom;
  readonly blockFilter: BlockFilter;
  readonly inCall: boolean;
  readonly chimes: Chimes;
  /** Reads a sentence to screen readers. */
  readonly announce: (sentence: string) => void;
}
