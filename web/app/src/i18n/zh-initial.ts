import type { Dictionary } from "./en";
import { account } from "./zh/account";
import { broadcast } from "./zh/broadcast";
import { call, connection, online } from "./zh/calls";
import { captions } from "./zh/captions";
import { confirm } from "./zh/confirm";
import { encryption } from "./zh/encryption";
import { keyLinks } from "./zh/key-links";
import { ended } from "./zh/ends";
import { files } from "./zh/files";
import { home } from "./zh/home";
import { help, lobby, microphone } from "./zh/lobby";
import { moves } from "./zh/moves";
import { notifications } from "./zh/notifications";
import { people } from "./zh/people";
import { recording } from "./zh/recording";
import { controls, room, video } from "./zh/room";
import { settings, shortcuts, voice } from "./zh/settings";
import { safety } from "./zh/safety";
import { input } from "./zh/input";

/** The sections that the first download uses. */
export const initial = {
  app: {
    tagline: "搬把椅子，聊几句。",
    language: "语言",
    close: "关闭",
    cancel: "取消",
    retry: "重试",
    loadFailed: "部分内容加载失败。请检查网络连接，然后刷新页面。",
  },
  lobby,
  microphone,
  help,
  room,
  controls,
  people,
  confirm,
  encryption,
  keyLinks,
  home,
  account,
  files,
  recording,
  broadcast,
  captions,
  moves,
  notifications,
  ended,
  call,
  video,
  connection,
  online,
  settings,
  shortcuts,
  voice,
  input,
  safety,
} satisfies Partial<Dictionary>;
