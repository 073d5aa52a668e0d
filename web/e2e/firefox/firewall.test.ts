import type { Browser } from "puppeteer-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { Authority } from "../src/authority.ts";
import { PICTURES } from "../src/pictures.ts";
import { Server } from "../src/server.ts";
import { SLOW_DISPLAY } from "../src/slow-display.ts";
import { TONES } from "../src/tones.ts";
import { launchChromium, launchFirefox, Person } from "./person.ts";

const DOMAIN = "voice.example.org";
/** The advertised media address. It is unreachable, as behind a firewall that allows only port 443. */
const UNREACHABLE = "203.0.113.7";

const address = process.env.HUBBUB_TEST_MEDIA_IP;
if (!address) throw new Error("run this with `make e2e-firefox`, which resolves the domain to the server");

/** To the browsers, this is a public server with a domain, a certificate and port 443. */
describe("with only TCP port 443 open", () => {
  let authority: Authority;
  let server: Server;
  let browsers: Browser[] = [];
  let people: Person[] = [];

  beforeAll(async () => {
    authority = await Authority.start(address, 443);
    server = await Server.start({
      mediaIP: UNREACHABLE,
      env: authority.environment,
      flags: [
        `--domain=${DOMAIN}`,
        `--listen=${address}:443`,
        `--redirect-listen=${address}:80`,
        `--acme-directory=${authority.directory}`,
        `--data=${authority.subfolder("data")}`,
        "--allow-guests",
        "--websocket-voice=off", // it would hide a relay that does not work
      ],
    });
    browsers = await Promise.all([launchFirefox(authority.firefoxProfile), launchChromium(authority.chromiumHome)]);
  });

  afterAll(async () => {
    await Promise.all(browsers.map((browser) => browser.close()));
    await server?.stop();
    await authority?.stop();
  });

  afterEach(async ({ task }) => {
    const leaving = people;
    people = [];
    if (task.result?.state === "fail") {
      for (const person of leaving) console.log(await person.screen());
      console.log(`--- server\n${server.log}`);
    }
    await Promise.all(leaving.map((person) => person.leave()));
    expect(leaving.flatMap((person) => person.problems)).toEqual([]);
  });

  it("Firefox and Chromium users hear each other", async () => {
    for (const [i, browser] of browsers.entries()) {
      const person = await Person.arrive(
        browser,
        `https://${DOMAIN}/r/tea`,
        ["Ada", "Ben"][i]!,
        TONES[i]!,
        PICTURES[i]!,
        SLOW_DISPLAY,
      );
      people.push(person);
      const began = performance.now();
      await person.join();
      console.log(`${["Firefox", "Chromium"][i]}: connected after ${Math.round(performance.now() - began)} ms`);
    }
    const [ada, ben] = people;
    await ada!.hears(ben!);
    await ben!.hears(ada!);
  });
});
