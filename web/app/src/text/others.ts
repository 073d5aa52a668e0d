import type { Conversation, User } from "@hubbub/client";

/** Whether this is a direct conversation with a user whose account was deleted. */
export function isWithDeletedUser({ kind, people }: Conversation): boolean {
  return kind === "direct" && people.length < 2;
}

/** A conversation's other members, or the user if they are alone in a group chat. A deleted user is named `deleted`. */
export function othersIn(conversation: Conversation, self: string, deleted: string): readonly User[] {
  if (isWithDeletedUser(conversation)) return [{ id: "", name: deleted }];
  const others = conversation.people.filter(({ id }) => id !== self);
  return others.length > 0 ? others : conversation.people;
}
