import type { Dictionary } from "./en";
import { initial } from "./zh-initial";
import { admin } from "./zh/admin";
import { aside } from "./zh/aside";
import { bots } from "./zh/bots";
import { changeLink } from "./zh/change-link";
import { chat, emoji } from "./zh/chat";
import { test } from "./zh/connection-test";
import { customEmoji, formatting } from "./zh/formatting";
import { inbox } from "./zh/inbox";
import { banner, idle } from "./zh/interruptions";
import { house } from "./zh/house";
import { moderation } from "./zh/moderation";
import { music } from "./zh/music";
import { pages } from "./zh/pages";
import { hall, person, tile } from "./zh/participants";
import { phone } from "./zh/phone";
import { provider } from "./zh/provider";
import { reading } from "./zh/reading";
import { groups } from "./zh/groups";
import { organize } from "./zh/organize";
import { sidebar } from "./zh/sidebar";
import { sounds } from "./zh/sounds";

/** 简体中文。 */
export const zh: Dictionary = {
  ...initial,
  admin,
  aside,
  banner,
  bots,
  changeLink,
  chat,
  customEmoji,
  emoji,
  formatting,
  groups,
  hall,
  house,
  idle,
  inbox,
  moderation,
  music,
  organize,
  pages,
  person,
  phone,
  provider,
  reading,
  sidebar,
  sounds,
  test,
  tile,
};
