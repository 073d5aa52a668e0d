import type { Devices } from "@hubbub/client/internal/voice";
import type { Page } from "../app/page.svelte";
import type { VoiceRoom } from "../app/voice-client";
import type { Navigation } from "./navigation.svelte";

/** Lends the page's devices to a seat. They stay open from room to room, and `App` closes them once no seat uses them. */
export function seatDevices({ microphone }: Page, navigation: Navigation): Devices<VoiceRoom> {
  return {
    preview: microphone,
    async openMicrophone(room) {
      const track = await microphone.ready();
      // The room shows `microphone.error`.
      if (!track) throw new Error("the microphone did not open");
      await room.setMicrophone(track);
    },
    openCamera: async () => navigation.session?.video.cameraOn(),
  };
}
