// Renders the PWA icons from favicon.svg: node scripts/icons.mjs
// Requires Chromium ($CHROMIUM).
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const folder = join(import.meta.dirname, "../public");
const mark = readFileSync(join(folder, "favicon.svg"), "utf8");
const arches = mark.slice(mark.indexOf("<g"), mark.indexOf("</svg>"));

/** `scale` leaves a margin, since maskable icons are cropped to an 80% circle. */
const full = (scale) =>
  `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 64 64"><rect width="64" height="64" fill="#241915"/>` +
  `<g transform="translate(32 31.500) scale(${scale}) translate(-32 -32)">${arches}</g></svg>`;
/** Android renders the badge as a white silhouette. */
const shape = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="4 5 56 56">${arches.replace(/#[0-9a-f]{6}/g, "#fff")}</svg>`;

const icons = [
  ["icon-192", 192, mark],
  ["icon-512", 512, mark],
  ["maskable-192", 192, full(0.78)],
  ["maskable-512", 512, full(0.78)],
  ["apple-touch-icon", 180, full(0.9)],
  ["badge", 192, shape],
];

const work = mkdtempSync(join(tmpdir(), "icons-"));
mkdirSync(join(folder, "icons"), { recursive: true });
for (const [name, size, svg] of icons) {
  const page = join(work, `${name}.html`);
  writeFileSync(
    page,
    `<!doctype html><style>body{margin:0}svg{display:block;width:${size}px;height:${size}px}</style>${svg}`,
  );
  execFileSync(
    process.env.CHROMIUM ?? "/usr/bin/chromium",
    [
      "--headless",
      "--no-sandbox",
      "--disable-gpu",
      "--hide-scrollbars",
      "--default-background-color=00000000",
      `--user-data-dir=${join(work, "profile")}`,
      `--window-size=${size},${size}`,
      `--screenshot=${join(folder, "icons", `${name}.png`)}`,
      `file://${page}`,
    ],
    { stdio: "ignore" },
  );
}
rmSync(work, { recursive: true });
