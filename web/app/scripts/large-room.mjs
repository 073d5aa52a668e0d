// Benchmarks the app in a large room: node scripts/large-room.mjs [PEOPLE]
//
// Prints main-thread CPU time from a Chromium trace, for 25 participants and for a large room with 20 joins and leaves
// per second. CPU time is stable on a busy machine. A phone is about four times slower, and tasks under 50 ms go
// unnoticed.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright";
import { build, preview } from "vite";

const people = Number(process.argv[2] ?? 2000);
const seconds = 8;
const phoneSlowdown = 4;

const root = fileURLToPath(new URL("..", import.meta.url));
const outDir = await mkdtemp(join(tmpdir(), "hubbub-page-"));
/** Enables the fixture in a production build. */
const withFixture = {
  name: "with-fixture",
  enforce: "pre",
  transform: (code, id) => (id.endsWith("/src/main.ts") ? code.replace("import.meta.env.DEV &&", "") : undefined),
};
await build({ root, logLevel: "error", plugins: [withFixture], build: { outDir, emptyOutDir: true } });
const server = await preview({
  root,
  logLevel: "error",
  build: { outDir },
  preview: { host: "127.0.0.1", port: 5190 },
});
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: ["--no-sandbox"],
});

async function measure(label, page, action) {
  await browser.startTracing(page, {
    categories: ["toplevel", "devtools.timeline", "disabled-by-default-devtools.timeline"],
  });
  const begin = Date.now();
  while (Date.now() - begin < seconds * 1000) await action();
  const took = (Date.now() - begin) / 1000;
  const { traceEvents } = JSON.parse((await browser.stopTracing()).toString());

  const threadOf = ({ pid, tid }) => `${pid}:${tid}`;
  const threads = new Map();
  for (const event of traceEvents)
    if (event.name === "thread_name" && event.args.name === "CrRendererMain") threads.set(threadOf(event), []);
  for (const event of traceEvents)
    if (event.name === "ThreadControllerImpl::RunTask" && event.tdur)
      threads.get(threadOf(event))?.push(event.tdur / 1000);
  const sum = (tasks) => tasks.reduce((total, ms) => total + ms, 0);
  const tasks = [...threads.values()].sort((a, b) => sum(b) - sum(a))[0];
  console.log(
    `${label.padEnd(32)} ${(sum(tasks) / took).toFixed(0).padStart(4)} ms of CPU in a second, longest task ${Math.max(
      ...tasks,
    )
      .toFixed(1)
      .padStart(5)} ms,`,
    `${tasks.filter((ms) => ms * phoneSlowdown > 50).length} of ${tasks.length} tasks over 50 ms on a phoneSlowdown`,
  );
}

try {
  for (const query of ["fixture=25&talk=3", `fixture=${people}&talk=3`, `fixture=${people}&talk=3&coming=20`]) {
    const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
    await page.goto(`${server.resolvedUrls.local[0]}?lang=en&${query}`);
    await page.getByTestId("room").waitFor();
    const pause = (ms) => page.waitForTimeout(ms);
    await pause(3000);
    const name = `${query.match(/\d+/)[0]} people${query.includes("coming") ? ", coming" : ""}`;
    await measure(name, page, () => pause(500));
    if (query.includes("coming")) {
      await page.getByTestId("crowd").hover({ position: { x: 40, y: 40 } });
      await measure(`${name}, scrolling`, page, async () => {
        await page.mouse.wheel(0, 120);
        await pause(50);
      });
      const search = page.getByTestId("audience-search");
      await measure(`${name}, searching`, page, async () => {
        await search.pressSequentially("zoe", { delay: 150 });
        await search.fill("");
      });
    }
    await page.close();
  }
} finally {
  await browser.close();
  await server.close();
  await rm(outDir, { recursive: true });
}
