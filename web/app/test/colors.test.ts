import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";

type Color = [red: number, green: number, blue: number];

const tokens = readFileSync(new URL("../src/styles/tokens.css", import.meta.url), "utf8");
const [light = "", dark = ""] = tokens.split('[data-theme="dark"]');

function colorOf(theme: string, token: string): Color {
  const hex = new RegExp(`--${token}: #([0-9a-f]{6});`, "u").exec(theme)?.[1];
  if (!hex) throw new Error(`no token ${token}`);
  const channel = (at: number) => parseInt(hex.slice(at, at + 2), 16) / 255;
  return [channel(0), channel(2), channel(4)];
}

/** WCAG 2.2, "relative luminance". */
function luminance([red, green, blue]: Color): number {
  const linear = (channel: number) => (channel <= 0.04045 ? channel / 12.92 : ((channel + 0.055) / 1.055) ** 2.4);
  return 0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue);
}

function contrast(one: Color, other: Color): number {
  const both = [luminance(one) + 0.05, luminance(other) + 0.05];
  return Math.max(...both) / Math.min(...both);
}

describe.each(Object.entries({ light, dark }))("the %s theme", (_, theme) => {
  test.each(["ember", "answer", "alarm"])("a button in %s is legible, and stands out from a dialog", (token) => {
    const fill = colorOf(theme, token);
    expect(contrast(fill, colorOf(theme, `${token}-ink`))).toBeGreaterThanOrEqual(4.5);
    expect(contrast(fill, colorOf(theme, "surface"))).toBeGreaterThanOrEqual(3);
  });

  test("Answer is green", () => {
    const [red, green, blue] = colorOf(theme, "answer");
    expect(green).toBeGreaterThan(1.5 * Math.max(red, blue));
  });
});
