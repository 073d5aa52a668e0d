import { isInviteCode, parseRoomLink } from "@hubbub/client";
import { readToken, userOf } from "./access-token";
import type { Inline, TextBlock } from "./markdown";
import { roomFromPath } from "./room-name";

/** A link to a room of this server. */
export interface RoomAddress {
  readonly room: string;
  /** An invitation, or its code. */
  readonly token?: string;
}

/** Further links in a message stay links. */
const maxCards = 3;

/** Reads a room's plain address or an invite. Undefined for a link with anything else, such as a key or a message. */
export function roomAddressOf(href: string, origin: string): RoomAddress | undefined {
  if (!href.startsWith(`${origin}/r/`)) return undefined;
  const { pathname, search, hash } = new URL(href);
  const room = roomFromPath(pathname);
  if (room === "" || search !== "" || parseRoomLink(href)?.key !== undefined) return undefined;
  if (hash === "") return { room };
  const token = /^#token=([\w.-]+)$/u.exec(hash)?.[1];
  return token !== undefined && isInvitationTo(room, token) ? { room, token } : undefined;
}

function isInvitationTo(room: string, token: string): boolean {
  return isInviteCode(token) || (userOf(token) === undefined && readToken(token).room === room);
}

/** The links of a message that show as cards. Those with a label, and those in a spoiler or a heading, do not. */
export function roomCardsIn(blocks: readonly TextBlock[], origin: string): Map<Inline, RoomAddress> {
  const cards = new Map<Inline, RoomAddress>();
  for (const node of blocks.flatMap(inlinesOf)) {
    if (cards.size === maxCards) break;
    const isBareLink = node.kind === "link" && /^https?:\/\//iu.test(node.text);
    const address = isBareLink ? roomAddressOf(node.href, origin) : undefined;
    if (address) cards.set(node, address);
  }
  return cards;
}

function inlinesOf(block: TextBlock): Inline[] {
  if (block.kind === "paragraph") return block.children.flatMap(leavesOf);
  if (block.kind === "list") return block.items.flat().flatMap(leavesOf);
  return block.kind === "quote" ? block.children.flatMap(inlinesOf) : [];
}

function leavesOf(node: Inline): Inline[] {
  return "children" in node ? node.children.flatMap(leavesOf) : [node];
}
