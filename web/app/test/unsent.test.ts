import { expect, test } from "vitest";
import { en } from "../src/i18n/en";
import { zh } from "../src/i18n/zh";
import { unsentMessage } from "../src/chat/unsent";

test.each([
  [{ blocked: true }, "Not sent. This person doesn’t accept direct messages from you."],
  [{ timeoutUntil: 1 }, "Not sent. You can’t do that while you’re timed out."],
  [{ newcomer: true }, `Not sent. ${en.account.problem.paused}`],
  [{ encryption: "name_mismatch" }, "Not sent: name not verified"],
  [{}, "Not sent. You don’t have permission to do that: only hosts may post."],
])("a message refused with %o says why", (data, text) => {
  expect(unsentMessage({ error: { reason: "forbidden", message: "only hosts may post", data } }, en)).toBe(text);
});

test("a refusal is explained in Chinese, and other failures have no reason", () => {
  expect(unsentMessage({ error: { data: { blocked: true } } }, zh)).toContain("对方不接收您的私信");
  expect(unsentMessage({ error: { reason: "timeout" } }, en)).toBe("Not sent.");
  expect(unsentMessage({}, en)).toBe("Not sent.");
});
