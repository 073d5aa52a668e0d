import type { Chimes } from "../../audio/chimes";
import type { Announcer } from "../app/announcer.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";
import type { LargeRoomLayout } from "./large-room-layout.svelte";

/** What the announcements read of a `Session`. */
interface Audience {
  readonly inCall: boolean;
  readonly mayModerate: boolean;
  readonly layout: LargeRoomLayout;
  readonly announcer: Announcer;
}

/** Announces what other participants do, to screen readers and with chimes. Returns the functions that stop it. */
export function announceRosterChanges(page: Page, client: VoiceClient, room: VoiceRoom, chimes: Chimes, session: Audience): (() => void)[] {
  const { announcer, layout } = session;
  // Joins and leaves are not announced in calls or large rooms.
  const isQuiet = () => session.inCall || layout.active;
  return [
    room.on("participantJoined", (person) => {
      if (isQuiet()) return;
      announcer.announce(page.language.t.room.joined(person.name));
      if (page.preferences.sounds) chimes.joined();
    }),
    room.on("participantLeft", (person, reason) => {
      if (isQuiet() || person.user === client.user?.id) return;
      const t = page.language.t.room;
      const sentence = reason === "left" ? t.left : reason === "timeout" ? t.timedOut : t.wasRemoved;
      announcer.announce(sentence(person.name));
      if (page.preferences.sounds) chimes.left();
    }),
    room.on("participantUpdated", (person, before) => {
      if (person.id === room.self.id) return;
      const { t } = page.language;
      if (before.role === "listener" && person.role !== "listener" && layout.active) announcer.announce(t.hall.cameUp(person.name));
      // In large rooms, raised hands are announced only to moderators.
      if (person.hand && !before.hand && (!layout.active || session.mayModerate)) announcer.announce(t.room.raisedHand(person.name));
      if (person.camera !== before.camera) announcer.announce((person.camera ? t.video.cameraOn : t.video.cameraOff)(person.name));
      if (person.screen !== before.screen) announcer.announce((person.screen ? t.video.screenOn : t.video.screenOff)(person.name));
    }),
  ];
}
