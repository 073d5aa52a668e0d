import type { Locator } from "@playwright/test";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { test } from "../src/fixtures.ts";
import type { Person } from "../src/person.ts";
import { Server } from "../src/server.ts";
import { Site } from "../src/site.ts";

const JOINS = 10;

function report(what: string, times: number[]): void {
  times.sort((a, b) => a - b);
  const median = (times[JOINS / 2 - 1]! + times[JOINS / 2]!) / 2;
  console.log(`${what}: median ${median.toFixed(0)} ms of ${JOINS} (${times.map((t) => t.toFixed(0)).join(", ")})`);
}

/** Joins repeatedly beside a user who talks. `open` shows the Join button. Both pages have the machine's clock. */
async function measure(name: string, joiner: Person, present: Person, open: () => Promise<Locator>, leave: Locator) {
  const [hearing, beingHeard]: [number[], number[]] = [[], []];
  for (let i = 0; i < JOINS; i++) {
    const join = await open();
    await expectToHear(present, []);
    const click = await joiner.page.evaluateHandle(() => {
      const at = { time: 0 };
      addEventListener("click", ({ timeStamp }) => (at.time = performance.timeOrigin + timeStamp), { capture: true });
      return at;
    });
    const sounds = [joiner, present].map(({ page }) => page.evaluate(() => window.instrument.nextSound()));
    await join.click();
    const [[heard, wasHeard], clicked] = [await Promise.all(sounds), await click.evaluate(({ time }) => time)];
    hearing.push(heard! - clicked);
    beingHeard.push(wasHeard! - clicked);
    await expectToHearEachOther(joiner, present);
    await leave.click();
  }
  report(`${name}, join to first audio`, hearing);
  report(`${name}, join to being heard`, beingHeard);
}

test("time from Join to first audio, and to being heard: the app", async ({ person, room }) => {
  const [ben, ada] = [await person("Ben"), await person("Ada")];
  await ben.enter(room);
  const open = async () => {
    await ada.open(room);
    await ada.get("lobby-name").fill("Ada");
    return ada.get("join");
  };
  await measure("app", ada, ben, open, ada.get("leave"));
});

// Unlike the app's lobby, it has no microphone open before the click.
test("time from Join to first audio, and to being heard: the element", async ({ person, room }) => {
  const site = await Site.start();
  const server = await Server.start({ flags: [`--origin=${site.origin}`] });
  try {
    const [ben, ada] = [await person("Ben", { origin: server.url }), await person("Ada", { origin: site.origin })];
    const script = `<script type="module" src="${server.url}/hubbub-room.js"></script>`;
    site.pages.set("/", `<!doctype html><hubbub-room room="${room}" name="Ada"></hubbub-room>${script}`);
    ada.watch.allow(/^request to another host/);
    await ben.enter(room);
    await ada.page.goto(site.origin);
    const button = (name: string) => ada.page.getByRole("button", { name, exact: true });
    await measure("element", ada, ben, () => Promise.resolve(button("Join")), button("Leave"));
  } finally {
    await Promise.all([site.stop(), server.stop()]);
  }
});
