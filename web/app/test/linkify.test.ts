import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { linkify } from "../src/text/linkify";

const links = (text: string) =>
  linkify(text)
    .filter((p) => p.kind === "link")
    .map((p) => p.text);

/** Texts with the first address in each, which previews on the server are tested with too. */
const cases = JSON.parse(
  readFileSync(new URL("../../../service/chat/linkpreview/testdata/links.json", import.meta.url), "utf8"),
) as [string, string][];
test.each(cases)("%s", (text, expected) => expect(links(text)[0] ?? "").toBe(expected));

test("finds all URLs in a text", () => {
  const text = "www.example.org, https://a.example和https://b.example/x。(http://localhost:8080/r/tea) ftp://c.example";
  expect(links(text)).toEqual([
    "www.example.org",
    "https://a.example",
    "https://b.example/x",
    "http://localhost:8080/r/tea",
  ]);
});

test("nothing of the text is lost or changed", () => {
  const text = "a https://x.org/1, (www.y.org) b\nhttps://z.org";
  expect(
    linkify(text)
      .map((p) => p.text)
      .join(""),
  ).toBe(text);
});

test("URLs without a scheme use https", () => {
  expect(linkify("www.example.org")).toEqual([
    { kind: "link", text: "www.example.org", href: "https://www.example.org/" },
  ]);
});
