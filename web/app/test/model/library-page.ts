import { Client, type Aside } from "@hubbub/client";
import type { Page } from "../../../e2e/model/page";
import { attempt, ids, roomActions, screenOf } from "./room-page";

export function newClient(token: () => Promise<string>): Client {
  return new Client({ token, exclusive: true, muteAfterAbsence: true, moves: true });
}

/**
 * A page as a product team writes it: one client, no guards of its own, and failures ignored. Without `followsMoves`,
 * something else on the page follows them.
 */
export function openLibraryPage(client: Client, followsMoves = true): Page {
  const join = (room: string, muted = false) => attempt(client.join(room, { microphone: true, muted }));
  const callIn = (state: string, own: boolean) =>
    client.calls.find((call) => call.state === state && (call.from.id === client.user?.id) === own);
  let closed = false;
  let whisper: Aside | undefined;
  let held: Aside | undefined;

  client.asides.listens = true;
  client.on("call", (call) => call.state === "accepted" && join(call.room));
  client.on("moved", ({ room }) => followsMoves && join(room, client.room?.muted));
  client.on("ended", ({ reason }) => reason !== "unauthorized" && attempt(client.connect()));
  attempt(client.connect());

  const page: Page = {
    ...roomActions(
      () => client.room,
      (user, text) => client.whisper(user, text),
    ),
    screen() {
      const room = closed ? undefined : client.room;
      return {
        ...screenOf(room),
        whisperTo: room && held ? ids(held.audience) : undefined,
        ringing: !closed && callIn("ringing", false) ? "incoming" : undefined,
        closed,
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
    pushToTalk: (down) => attempt(client.room?.setMuted(!down)),
    toggleWhisperTarget: (user) => attempt(client.asides.begin([user]).then((aside) => (whisper = aside))),
    whisperKey(down) {
      if (down && !held && client.room?.microphone) {
        const aside = (held = whisper ?? client.asides.nobody());
        client.room.once("left", () => held === aside && page.whisperKey(false));
        attempt(aside.speak());
      } else if (!down) {
        attempt(held?.stop());
        held = undefined;
      }
    },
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
