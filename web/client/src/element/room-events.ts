import type { Room } from "../room.js";
import type { ControlledElement, ControllerView } from "./controller-types.js";
import { watchWorker } from "./encryption-options.js";

/** Larger rooms would flood screen readers with join and leave announcements. */
const MAX_ANNOUNCED = 25;

const RENDERED = ["broadcast", "recording", "media", "playbackBlocked", "publishing"] as const;

/** Renders a room's changes, and passes them on as the element's events. Returns the functions that stop it. */
export function forwardEvents(room: Room, element: ControlledElement, view: ControllerView): (() => void)[] {
  const render = () => view.render();
  const announce = (event: "joined" | "left", name: string) =>
    room.participants.size <= MAX_ANNOUNCED && view.announce(event, name);
  watchWorker(room, (error) => view.emit("failed", error));
  return [
    ...RENDERED.map((event) => room.on(event, render)),
    room.captions.on("change", render),
    room.captions.on("entries", render),
    room.captions.on("caption", (caption) => view.emit("caption", caption)),
    room.on("returned", (missed) => view.returned?.(missed)),
    room.on("participantJoined", ({ name }) => announce("joined", name)),
    room.on("participantLeft", ({ name }) => announce("left", name)),
    room.on("participants", () => {
      render();
      view.emit("people", element.people);
    }),
    room.on("speaking", (id, speaking) => {
      const participant = room.participants.get(id);
      if (!participant) return;
      render();
      view.emit("speaking", { participant, speaking });
    }),
    room.on("muted", (muted) => {
      render();
      view.emit("muted", muted);
    }),
  ];
}
