import type { BotCommand } from "@hubbub/client";
import { expect, test } from "vitest";
import { commandOf, commandsFor, slashWord } from "../src/text/bot-command";

const commands = ["play", "roll", "rollback", "掷骰子"].map((name): BotCommand => ({
  name,
  about: name,
  bot: { id: "b", name: "Bot" },
}));

test.each([
  ["/", "play roll rollback 掷骰子"],
  ["/ro", "roll rollback"],
  ["/RO", "roll rollback"],
  ["/掷", "掷骰子"],
  ["/roll", ""],
  ["/roll 2d6", ""],
  ["/tmp/x", ""],
  ["a /ro", ""],
  ["", ""],
])("typing %j offers %j", (text, offered) => {
  expect(
    commandsFor(text, commands)
      .map(({ name }) => name)
      .join(" "),
  ).toBe(offered);
});

test.each([
  ["/roll", "roll"],
  ["/Roll 2d6", "roll"],
  ["/rollb", undefined],
  ["say /roll", undefined],
])("%j is the command %j", (text, name) => {
  expect(commandOf(text, commands)?.name).toBe(name);
});

test.each([
  ["/dm Ben private", "/dm"],
  ["  /dm Ben", "/dm"],
  ["/dm@Ben hi", "/dm@Ben"],
  ["/rol\n2d6", "/rol"],
  ["／私聊\u3000小红", "／私聊"],
  ["/tmp/x", undefined],
  ["/", undefined],
  ["// comment", undefined],
  ["and/or", undefined],
])("%j looks like the command %j", (text, word) => expect(slashWord(text)).toBe(word));
