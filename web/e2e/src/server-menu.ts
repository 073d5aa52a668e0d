import type { User } from "./user.ts";

/** Clicks an item of the menu under the server's name. */
export async function serverMenu(person: User, testId: string): Promise<void> {
  await person.get("server-name").click();
  await person.get("server-menu").getByTestId(testId).click();
}
