import type { User } from "./user.ts";

/** Expands the moderation group of the open person menu or profile card. */
export async function openModeration(person: User): Promise<void> {
  const group = person.get("person-moderation");
  if ((await group.getAttribute("aria-expanded")) !== "true") await group.click();
}

/** Clicks an item in the moderation group of the open person menu or profile card. */
export async function moderate(person: User, testId: string): Promise<void> {
  await openModeration(person);
  await person.get(testId).click();
}
