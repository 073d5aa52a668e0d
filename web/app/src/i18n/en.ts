import { account } from "./en/account";
import { admin } from "./en/admin";
import { aside } from "./en/aside";
import { bots } from "./en/bots";
import { broadcast } from "./en/broadcast";
import { call, connection, online } from "./en/calls";
import { captions } from "./en/captions";
import { changeLink } from "./en/change-link";
import { chat, emoji } from "./en/chat";
import { confirm } from "./en/confirm";
import { encryption } from "./en/encryption";
import { keyLinks } from "./en/key-links";
import { ended } from "./en/ends";
import { banner, idle } from "./en/interruptions";
import { files } from "./en/files";
import { customEmoji, formatting } from "./en/formatting";
import { home } from "./en/home";
import { inbox } from "./en/inbox";
import { house } from "./en/house";
import { help, lobby, microphone } from "./en/lobby";
import { moves } from "./en/moves";
import { moderation } from "./en/moderation";
import { music } from "./en/music";
import { notifications } from "./en/notifications";
import { pages } from "./en/pages";
import { people } from "./en/people";
import { phone } from "./en/phone";
import { provider } from "./en/provider";
import { reading } from "./en/reading";
import { recording } from "./en/recording";
import { hall, person, tile } from "./en/participants";
import { controls, room, video } from "./en/room";
import { test } from "./en/connection-test";
import { settings, shortcuts, voice } from "./en/settings";
import { safety } from "./en/safety";
import { groups } from "./en/groups";
import { organize } from "./en/organize";
import { input } from "./en/input";
import { sidebar } from "./en/sidebar";
import { sounds } from "./en/sounds";

/** Every text of the page in English; its shape is what other languages must fill. */
export const en = {
  app: {
    tagline: "Pull up a chair and talk.",
    language: "Language",
    close: "Close",
    cancel: "Cancel",
    retry: "Try again",
    loadFailed: "Part of the app couldn’t be loaded. Check your connection, then reload the page.",
  },
  lobby,
  microphone,
  help,
  room,
  hall,
  aside,
  tile,
  controls,
  person,
  pages,
  people,
  chat,
  confirm,
  emoji,
  customEmoji,
  formatting,
  encryption,
  keyLinks,
  changeLink,
  home,
  account,
  admin,
  bots,
  provider,
  files,
  reading,
  recording,
  broadcast,
  phone,
  captions,
  house,
  inbox,
  idle,
  moves,
  notifications,
  banner,
  ended,
  call,
  video,
  connection,
  online,
  settings,
  test,
  shortcuts,
  voice,
  music,
  sounds,
  input,
  organize,
  sidebar,
  groups,
  safety,
  moderation,
};

export type Dictionary = typeof en;
