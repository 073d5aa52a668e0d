import type { Client } from "@hubbub/client";
import type { ControlledElement } from "../../../client/src/element/controller-types";
import { RoomController } from "../../../client/src/element/room-controller";
import type { Page } from "../../../e2e/model/page";
import { openLibraryPage } from "./library-page";
import { attempt, roomActions, screenOf } from "./room-page";

const nothing = () => {};

/** `<hubbub-room>` without its panel. Each action does what the element's button or the page's script does. */
function openElement(token: () => Promise<string>, client?: Client) {
  const element = {
    ...{ token, client, name: "", exclusive: true, followMoves: true, captions: false },
    muteAfterAbsence: true,
    ...{ isConnected: true, people: [] },
    // A reloaded page has the same attribute.
    room: sessionStorage.getItem("room") ?? "",
    get muted(): boolean {
      return controller.muted;
    },
  };
  const view = { render: nothing, keyChanged: nothing, emit: nothing, whispered: nothing, announce: nothing };
  const controller: RoomController = new RoomController(element as unknown as ControlledElement, view);
  addEventListener("pagehide", () => controller.suspend());
  controller.changed();
  return {
    controller,
    isConnected: () => element.isConnected,
    join: (room: string) => {
      sessionStorage.setItem("room", room);
      Object.assign(element, { room, isConnected: true });
      controller.changed();
      attempt(controller.join());
    },
    setConnected: (isConnected: boolean) => {
      element.isConnected = isConnected;
      if (isConnected) controller.changed();
      else controller.detached();
    },
  };
}

export function openElementPage(token: () => Promise<string>): Page {
  const { controller, isConnected, join, setConnected } = openElement(token);
  return {
    ...roomActions(() => controller.room),
    ...{ call: nothing, answer: nothing, hangUp: nothing, toggleWhisperTarget: nothing, whisperKey: nothing },
    screen: () => ({
      ...screenOf(controller.room),
      muted: !controller.room || controller.muted,
      closed: !isConnected(),
    }),
    join,
    leave: () => void controller.leave(),
    toggleMute: () => controller.setMuted(!controller.muted),
    pushToTalk: (down) => controller.setMuted(!down),
    unmount: () => setConnected(false),
    mount: () => setConnected(true),
  };
}

/** The element has the rooms, and the page's script the calls and whispers. */
export function openElementPageWith(client: Client, token: () => Promise<string>): Page {
  const page = openLibraryPage(client, false);
  const { controller, join, setConnected } = openElement(token, client);
  return {
    ...page,
    screen() {
      const shown = page.screen();
      return shown.room?.startsWith("call:") || controller.room
        ? shown
        : { ...screenOf(undefined), ringing: shown.ringing };
    },
    join,
    leave: () => void controller.leave(),
    toggleMute: () => (controller.room ? controller.setMuted(!controller.muted) : page.toggleMute()),
    unmount: () => setConnected(false),
    mount: () => setConnected(true),
  };
}
