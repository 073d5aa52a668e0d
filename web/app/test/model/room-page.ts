import type { Room } from "@hubbub/client";
import type { Page, Screen } from "../../../e2e/model/page";

export const ids = (users: readonly { readonly id: string }[] = []) => users.map(({ id }) => id);
export const attempt = (work: Promise<unknown> | undefined) => void work?.catch(() => {});

export function audienceOf(room: Pick<Room, "publishing"> | undefined): Screen["audience"] {
  const { microphone, camera, screen } = room?.publishing.audience ?? {};
  return { microphone: ids(microphone), camera: ids(camera), screen: ids(screen) };
}

/** What a page shows that renders a `Room` as it is. */
export function screenOf(room: Room | undefined): Screen {
  const publishing = room?.publishing;
  const others = [...(room?.participants.values() ?? [])].filter(({ id }) => id !== room?.self.id);
  return {
    room: room?.name,
    names: others.filter(({ state }) => state === "active").map(({ user }) => user),
    isListener: room?.self.role === "listener",
    muted: publishing?.muted ?? true,
    camera: Boolean(publishing?.camera),
    screen: Boolean(publishing?.screen),
    whisperTo: undefined,
    afterAbsence: publishing?.afterAbsence ?? false,
    ringing: undefined,
    closed: false,
    audience: audienceOf(room),
  };
}

/** The actions that need only the `Room`. Without `whisper`, the page has no private messages. */
export function roomActions(
  current: () => Room | undefined,
  whisper?: (user: string, text: string) => Promise<unknown>,
): Pick<Page, "toggleDeafen" | "toggleCamera" | "toggleScreen" | "type" | "escape" | "send"> {
  let draft: (() => Promise<unknown>) | undefined;
  return {
    toggleDeafen: () => current()?.setDeafened(!current()?.deafened),
    toggleCamera: () => attempt(current()?.camera ? current()?.setCamera(null) : current()?.acquireCamera()),
    toggleScreen: () => attempt(current()?.screen ? current()?.stopScreen() : current()?.shareScreen()),
    type(text, user) {
      const room = current();
      if (!room) return undefined;
      const isPrivate = user !== undefined && whisper !== undefined;
      draft = isPrivate ? () => whisper(user, text) : () => room.chat(text);
      return isPrivate ? { user } : { room: room.name };
    },
    escape: () => (draft = undefined),
    send: () => attempt(draft?.()),
  };
}
