import type { PartContext } from "./part-context";
import type { RoomParts } from "./parts";

/** Announces what other participants do, to screen readers and with chimes. Returns the functions that stop it. */
export function announceRosterChanges(
  { page, client, room, inCall, chimes }: PartContext,
  { announcer, layout, permissions, roster }: Pick<RoomParts, "announcer" | "layout" | "permissions" | "roster">,
): (() => void)[] {
  // Joins and leaves are not announced in 1:1 calls or large rooms.
  const isPair = () => inCall && !room.isGroupCall;
  const isQuiet = () => isPair() || layout.active;
  return [
    room.on("participantJoined", (person) => {
      if (isQuiet()) return;
      announcer.announce(page.language.t.room.joined(page.labels.label(person)));
      if (page.preferences.sounds) chimes.joined();
    }),
    room.on("participantLeft", (person, reason) => {
      if (isQuiet() || person.user === client.user?.id) return;
      const t = page.language.t.room;
      const sentence = reason === "left" ? t.left : reason === "timeout" ? t.timedOut : t.wasRemoved;
      announcer.announce(sentence(page.labels.label(person)));
      if (page.preferences.sounds) chimes.left();
    }),
    room.on("participantUpdated", (person, before) => {
      if (person.id === room.self.id) return;
      const { t } = page.language;
      if (before.role === "listener" && person.role !== "listener" && layout.active)
        announcer.announce(t.hall.cameUp(page.labels.label(person)));
      // In large rooms, raised hands are announced only to moderators.
      if (person.hand && !before.hand && (!layout.active || permissions.mayModerate))
        announcer.announce(t.room.raisedHand(page.labels.label(person)));
      if (person.camera !== before.camera)
        announcer.announce((person.camera ? t.video.cameraOn : t.video.cameraOff)(page.labels.label(person)));
      if (person.screen !== before.screen)
        announcer.announce((person.screen ? t.video.screenOn : t.video.screenOff)(page.labels.label(person)));
    }),
    room.on("speaking", () => {
      // Announcing the speaker would be noise in a one-to-one call.
      if (isPair()) return;
      const { language } = page;
      const names = roster.speakers.map((person) => page.labels.label(person));
      announcer.speaking(
        names.length === 0 ? "" : language.t.room.speaks(language.list(names.slice(0, 3)), names.length),
      );
    }),
  ];
}
