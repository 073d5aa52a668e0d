import { expect, test } from "vitest";
import { mentionQuery } from "../src/text/mention";
import { searchFor, searchKey, suggest } from "../src/text/name-search";
import { parseWhisper } from "../src/text/whisper-command";

const names = ["王美丽", "美丽", "山田 太郎", "ジョン・スミス", "김민수", "小明Tom", "Anna Lee", "Anna", "José", "__"];
const people = names.map((name) => ({ id: name, user: name, name }));

test.each([
  ["美丽", ["美丽", "王美丽"]],
  ["丽", ["王美丽", "美丽"]],
  ["郎", ["山田 太郎"]],
  ["山田太郎", ["山田 太郎"]],
  ["王 美丽", ["王美丽"]],
  ["ｽﾐｽ", ["ジョン・スミス"]],
  ["민수", ["김민수"]],
  ["미", ["김민수"]], // a syllable that is still being composed
  ["tom", ["小明Tom"]],
  ["le", ["Anna Lee"]],
  ["an", ["Anna Lee", "Anna"]],
  ["anna", ["Anna", "Anna Lee"]],
  ["jose", ["José"]],
  ["_", ["__"]],
  ["nna", []],
  ["丽美", []],
  ["", names],
])("%j suggests %j", (typed, expected) => {
  expect(suggest(typed, people).map(({ name }) => name)).toEqual(expected);
});

test("mentions, private messages and lists find a given name", () => {
  const others = people.filter(({ name }) => name !== "美丽");
  expect(mentionQuery("你好@美丽", 5, others)?.candidates).toMatchObject([{ name: "王美丽" }]);
  expect(parseWhisper("/w 美丽", others)).toMatchObject({ kind: "naming", candidates: [{ name: "王美丽" }] });
  expect(names.filter((name) => searchFor("田太")(searchKey(name)))).toEqual(["山田 太郎"]);
});
