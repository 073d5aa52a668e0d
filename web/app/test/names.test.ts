import type { PublicProfile } from "@hubbub/client";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeParticipants } from "../src/lobby/participants";
import type { Connection } from "../src/state/app/connection.svelte";
import { Names } from "../src/state/app/names.svelte";
import { People } from "../src/state/app/people.svelte";
import { nameKey } from "../src/text/name-key";
import { fakePage } from "./fakes";

const profiles: Record<string, PublicProfile> = {
  "u-cy": { id: "u-cy", name: "Cy", account: true, login: "cy" },
  "u-bot": { id: "u-bot", name: "Dice", account: true, bot: true, login: "dice", namesake: true },
  "guest-signed-up": { id: "guest-signed-up", name: "Ben", account: true },
};
const namesFor = (own: string) =>
  new Names(
    (id) => profiles[id],
    () => own,
  );

test("guests, bots, phone callers and streams are marked, and a guest who signed up is not", () => {
  const names = namesFor("u-ada");
  const ids = ["guest-1", "u-bot", "phone:1", "stream:1", "guest-signed-up", "u-cy", "token-user"];
  expect(ids.map((id) => names.mark(id) ?? "-").join(" ")).toBe("guest bot phone stream - - -");
});

test("bot accounts and bot: IDs are bots, and the IDs need no profile", () => {
  const names = namesFor("guest-me");
  expect(["u-bot", "bot:17", "u-cy", "bottle", "phone:1"].filter((id) => names.isBot(id))).toEqual(["u-bot", "bot:17"]);
});

test("the pre-join page marks a bot before the visitor has connected", () => {
  const people = new People({} as Connection);
  const door = { room: "tea", participants: 1, people: [{ id: "u-17", name: "Helper", bot: true as const }] };
  const text = describeParticipants(door, fakePage().language, (user) => people.label(user));
  expect(text).toBe("Helper (bot) is in voice.");
});

test("among guests alone nobody is marked as one, until a member appears", () => {
  const names = namesFor("guest-me");
  expect(names.mark("guest-1")).toBeUndefined();
  names.show({ id: "token-user", name: "Tom" });
  expect(names.mark("guest-1")).toBe("guest");
});

test("usernames show while similar names are on the page, or on the server", () => {
  const names = namesFor("u-ada");
  const [member, guest] = [
    { id: "u-cy", name: "Cy" },
    { user: "guest-ab12", name: "ｃｙ" },
  ];
  names.show(member);
  names.show(member);
  expect(names.handle(member)).toBeUndefined();
  const hide = names.show(guest);
  expect([names.handle(member), names.handle(guest)]).toEqual(["@cy", "#ab12"]);
  hide();
  expect([names.handle(member), names.handle({ id: "u-bot", name: "Dice" })]).toEqual([undefined, "@dice"]);
});

test("names that are easily confused have one key", () => {
  for (const name of ["cy lee", "Ｃｙ Ｌｅｅ", "C\u200dy  Lee\u3164", "Су Lее", "Cý Iee", "CyLee\u2800"])
    expect(nameKey(name), name).toBe(nameKey("Cy Lee"));
  expect(nameKey("Cy Lea")).not.toBe(nameKey("Cy Lee"));
});

const user = String.raw`\b(person|participant|user|member|author|peer|from|by|reporter|presenter|speaker|entry|first|target)\??\.name`;
/** A user's name as text, as a title or label, or as an argument of a dictionary's sentence. */
const bareName = new RegExp(
  String.raw`(?<=[>}\s]|(title|label)=)\{[\w.?]*${user}\}|\bt\.[\w.]+\(([^()]*, )?[\w.?]*${user}[,)]`,
  "gu",
);

test("no view prints a user's name without PersonName or People.label", () => {
  const root = join(import.meta.dirname, "../src");
  const found = readdirSync(root, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".svelte"))
    .flatMap((file) =>
      [...readFileSync(join(root, file), "utf8").matchAll(bareName)].map(([text]) => `${file}: ${text}`),
    );
  // Commands and emoji are suggested there too.
  expect(found).toEqual(["chat/Suggestions.svelte: {person.name}"]);
});
