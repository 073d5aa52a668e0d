import { Client, type Aside, type Room } from "@hubbub/client";
import type { Page, Screen } from "../../../e2e/model/page";

const ids = (users: readonly { readonly id: string }[] = []) => users.map(({ id }) => id);

export function audienceOf(room: Pick<Room, "publishing"> | undefined): Screen["audience"] {
  const { microphone, camera, screen } = room?.publishing.audience ?? {};
  return { microphone: ids(microphone), camera: ids(camera), screen: ids(screen) };
}

/** A page as a product team writes it: one client, no guards of its own, and failures ignored. */
export function openLibraryPage(token: () => Promise<string>): Page {
  const client = new Client({ token, exclusive: true, muteAfterAbsence: true, moves: true });
  const attempt = (work: Promise<unknown> | undefined) => void work?.catch(() => {});
  const join = (room: string, muted = false) => attempt(client.join(room, { microphone: true, muted }));
  const callIn = (state: string, own: boolean) =>
    client.calls.find((call) => call.state === state && (call.from.id === client.user?.id) === own);
  let closed = false;
  let whisper: Aside | undefined;
  let held: Aside | undefined;
  let draft: { text: string; send: (text: string) => Promise<unknown> } | undefined;

  client.asides.listens = true;
  client.on("call", (call) => call.state === "accepted" && join(call.room));
  client.on("moved", ({ room }) => join(room, client.room?.muted));
  client.on("ended", ({ reason }) => reason !== "unauthorized" && attempt(client.connect()));
  attempt(client.connect());

  const page: Page = {
    screen() {
      const room = closed ? undefined : client.room;
      const publishing = room?.publishing;
      const others = [...(room?.participants.values() ?? [])].filter(({ id }) => id !== room?.self.id);
      return {
        room: room?.name,
        names: others.filter(({ state }) => state === "active").map(({ user }) => user),
        muted: publishing?.muted ?? true,
        camera: Boolean(publishing?.camera),
        screen: Boolean(publishing?.screen),
        whisperTo: room && held ? ids(held.audience) : undefined,
        afterAbsence: publishing?.afterAbsence ?? false,
        ringing: !closed && callIn("ringing", false) ? "incoming" : undefined,
        closed,
        audience: audienceOf(room),
      };
    },
    join(room) {
      closed = false;
      join(room);
    },
    leave: () => attempt(client.room?.leave()),
    call: (user) => attempt(client.call(user)),
    answer: () => attempt(client.answer(callIn("ringing", false)?.id ?? "", true)),
    hangUp: () => client.calls.forEach(({ id }) => attempt(client.hangup(id))),
    toggleMute: () => attempt(client.room?.setMuted(!client.room.muted)),
    toggleDeafen: () => client.room?.setDeafened(!client.room.deafened),
    pushToTalk: (down) => attempt(client.room?.setMuted(!down)),
    toggleWhisperTarget: (user) => attempt(client.asides.begin([user]).then((aside) => (whisper = aside))),
    whisperKey(down) {
      if (down && !held && client.room) {
        const aside = (held = whisper ?? client.asides.nobody());
        client.room.once("left", () => held === aside && page.whisperKey(false));
        attempt(aside.speak());
      } else if (!down) {
        attempt(held?.stop());
        held = undefined;
      }
    },
    toggleCamera: () => attempt(client.room?.camera ? client.room.setCamera(null) : client.room?.acquireCamera()),
    toggleScreen: () => attempt(client.room?.screen ? client.room.stopScreen() : client.room?.shareScreen()),
    type(text, user) {
      const { room } = client;
      if (!room) return undefined;
      draft = { text, send: (typed) => (user === undefined ? room.chat(typed) : client.whisper(user, typed)) };
      return user === undefined ? { room: room.name } : { user };
    },
    escape: () => (draft = undefined),
    send: () => attempt(draft?.send(draft.text)),
    unmount() {
      closed = true;
      void client.close();
    },
    mount() {
      closed = false;
      attempt(client.connect());
    },
  };
  return page;
}
