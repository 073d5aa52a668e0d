import type { Conversation } from "@hubbub/client";
import { expect, test } from "vitest";
import { othersIn } from "../src/text/others";

test.each([
  ["direct", ["me", "ben"], ["ben"]],
  ["direct", ["me"], ["Deleted user"]],
  ["group", ["me"], ["me"]],
])("a %s conversation of %j is named after %j", (kind, members, names) => {
  const conversation = { kind, people: members.map((id) => ({ id, name: id })) } as unknown as Conversation;
  expect(othersIn(conversation, "me", "Deleted user").map(({ name }) => name)).toEqual(names);
});
