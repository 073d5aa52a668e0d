import { untrack } from "svelte";
import type { Navigation } from "./navigation.svelte";
import type { Tabs } from "./tabs.svelte";

/**
 * For the life of the page, mutes the joined room or call while another tab records, and calls `onshared` when a
 * screen share starts.
 */
export function followSession(navigation: Navigation, tabs: Tabs, onshared: () => void): void {
  tabs.oninterrupted = () => navigation.session?.voice.silence();
  $effect.root(() => {
    const heldBack = $derived(tabs.heldBack ? navigation.session?.voice : undefined);
    $effect(() => {
      const voice = heldBack;
      return untrack(() => voice?.holdBack());
    });
    $effect(() => {
      if (navigation.session?.video.screen) untrack(onshared);
    });
  });
}
