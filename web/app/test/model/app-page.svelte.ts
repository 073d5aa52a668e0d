import type { Client } from "@hubbub/client";
import type { Page } from "../../../e2e/model/page";
import { Submission } from "../../src/chat/submission.svelte";
import type { EmojiCatalog } from "../../src/emoji/catalog.svelte";
import { App } from "../../src/state/app.svelte";
import { BotCommands } from "../../src/state/room/bot-commands.svelte";
import { Rings } from "../../src/state/room/rings.svelte";
import type { Session } from "../../src/state/room/session.svelte";
import { parseWhisper } from "../../src/text/whisper-command";
import { audienceOf } from "./room-page";

/** The web app's state without its views. Each action calls what its control calls, and only if that is on screen. */
export function openApp(token: string): Page {
  const app = new App(undefined, token);
  const { calls, connection, navigation, page, rooms } = app;
  page.preferences.reachable = true;
  page.preferences.sounds = false;
  const rings = new Rings(app);
  $effect.root(() => {
    app.start();
    rings.follow();
    // As the lobby does for a user who takes calls.
    $effect(() => {
      const { kind } = navigation.place;
      if (kind !== "lobby" && kind !== "ended") return;
      const timer = setInterval(() => rooms.joining || void connection.connect(page.name), 50);
      return () => clearInterval(timer);
    });
  });
  const key = (type: string) => dispatchEvent(Object.assign(new Event(type), { key: "F9", code: "F9" }));
  const othersIn = ({ roster }: Session) => roster.people.filter(({ id }) => id !== roster.self.id);
  const composer = (session: Session) => {
    const { chat } = session;
    const others = othersIn(session);
    const composing = { chat, room: chat, others, target: chat.target, mounted: true, bots: new BotCommands() };
    const command = parseWhisper(chat.draft, others);
    const emoji = { expand: (text: string) => text } as unknown as EmojiCatalog;
    const dependencies = { page, connection, people: app.people, emoji, confirm: () => Promise.resolve(false) };
    const editing = { command, nameOf: ({ name }: { name: string }) => name, replace: () => {} };
    return { command, submission: new Submission({ ...composing, ...editing }, dependencies) };
  };

  return {
    screen() {
      const { session } = navigation;
      return {
        room: session?.roomInfo.name,
        names: (session ? othersIn(session) : []).filter(({ state }) => state === "active").map(({ user }) => user),
        isListener: session?.roster.listener ?? false,
        muted: session?.voice.muted ?? true,
        camera: Boolean(session?.video.camera),
        screen: Boolean(session?.video.screen),
        whisperTo: session?.whispers.held && session.whispers.audience.map(({ id }) => id),
        afterAbsence: session?.voice.afterAbsence ?? false,
        ringing: calls.incoming.length > 0 ? "incoming" : calls.outgoing ? "outgoing" : undefined,
        rung: Boolean(rings.proposal ?? rings.incoming),
        closed: false,
        audience: audienceOf((connection.client as Client | null)?.room),
      };
    },
    join(room) {
      if (navigation.call || navigation.place.kind === "returning" || navigation.room === room) return;
      page.preferences.joinAs = "talk";
      void (rooms.tabs.has(room) ? rooms.takeOver(room) : rooms.joinFromList(room, false));
    },
    leave: () => void rooms.requestLeave(),
    call: (id, withCamera) => void calls.place({ id, name: id }, withCamera ? "video" : "audio"),
    answer: (withCamera) => void (calls.incoming[0] && calls.accept(calls.incoming[0], withCamera)),
    hangUp: () => (calls.current ? calls.hangUp() : calls.cancel()),
    ring: (user) => void connection.client?.rings?.send(user).catch(() => {}),
    acceptRing() {
      if (rings.proposal) void rings.approve(rings.proposal);
      else if (rings.incoming) void rings.join(rings.incoming);
    },
    toggleMute: () => void navigation.session?.voice.toggleMuted(),
    toggleDeafen: () => navigation.session?.voice.toggleDeafened(),
    pushToTalk: (held) => (held ? navigation.session?.voice.pushStart() : navigation.session?.voice.pushRelease()),
    toggleWhisperTarget(id) {
      const { session, room } = navigation;
      if (room && session && !session.roster.listener) void session.whispers.toggle({ id, name: id });
    },
    whisperKey: (held) => void key(held ? "keydown" : "keyup"),
    toggleCamera: () => void navigation.session?.video.toggleCamera(),
    toggleScreen: () => void navigation.session?.video.toggleScreen(),
    type(text, user) {
      const { session } = navigation;
      // Choosing another recipient for a draft is the user's decision, so it is not modelled.
      if (!session || composer(session).command.kind === "naming") return undefined;
      if (user !== undefined && session.chat.draft === "") session.chat.whisperTo({ user, name: user });
      session.chat.draft += `${text} `;
      const { recipient } = composer(session).submission;
      return recipient ? { user: recipient.user } : { room: session.roomInfo.name };
    },
    escape: () => void navigation.session?.chat.endPrivate(),
    send: () => void (navigation.session && composer(navigation.session).submission.submit()),
    unmount: () => {},
    mount: () => {},
  };
}
