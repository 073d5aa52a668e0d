import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findingText, healthText } from "../src/admin/health-text";

test("every finding of the server has a text in each language", () => {
  const folder = new URL("../../../cmd/internal/doctor/", import.meta.url);
  const source = readdirSync(folder)
    .filter((name) => !name.endsWith("_test.go"))
    .map((name) => readFileSync(new URL(name, folder), "utf8"))
    .join("");
  const codes = new Set([...source.matchAll(/(?:\.fail\(|\.warn\(|Code(?::| =))\s*"(\w+)"/g)].map(([, code]) => code));
  for (const locale of ["en", "zh-CN"] as const)
    expect(new Set(Object.keys(healthText(locale).finding))).toEqual(codes);
});

test("an unknown finding is shown in the server's words", () => {
  const finding = { code: "later", severity: "error", message: "It broke.", advice: "Fix it." } as const;
  expect(findingText(healthText("zh-CN"), finding)).toBe("It broke. Fix it.");
});
