import type { Home } from "../state/home/home.svelte";

/** Names a call's group chat as the sidebar does. A call that has grown has none. */
export function groupChatName(home: Home, conversation: string | undefined): string | undefined {
  const groupChat = home.conversations.find(({ id }) => id === conversation);
  return groupChat && home.nameOf(groupChat);
}
