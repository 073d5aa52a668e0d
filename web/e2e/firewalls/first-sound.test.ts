import type { Browser } from "puppeteer-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { launchChromium, launchFirefox, Person } from "../firefox/person.ts";
import { Authority } from "../src/authority.ts";
import { PICTURES } from "../src/pictures.ts";
import { Server } from "../src/server.ts";
import { TONES } from "../src/tones.ts";

const DOMAIN = "voice.example.org";
/** An unreachable address, which simulates a firewall that drops packets. */
const NOWHERE = "203.0.113.7";
const ROUNDS = 5;

const address = process.env.HUBBUB_TEST_MEDIA_IP;
if (!address) throw new Error("run this with `make firewalls`, which resolves the domain to the server");

/** Redirects the page's UDP traffic to the unreachable address. */
const UDP_BLOCKED = `{
  const apply = RTCPeerConnection.prototype.setRemoteDescription;
  RTCPeerConnection.prototype.setRemoteDescription = function ({ type, sdp }) {
    return apply.call(this, { type, sdp: sdp.replace(/(a=candidate:\\S+ 1 udp \\d+) \\S+/gi, "$1 ${NOWHERE}") });
  };
}`;

const firewalls = [
  { name: "none", mediaIP: address, script: "" },
  { name: "UDP is blocked", mediaIP: address, script: UDP_BLOCKED },
  { name: "TCP port 443 alone is open", mediaIP: NOWHERE, script: "" },
];

let authority: Authority;
let browsers: [string, Browser][] = [];

beforeAll(async () => {
  authority = await Authority.start(address, 443);
  browsers = [
    ["Chromium", await launchChromium(authority.chromiumHome)],
    ["Firefox", await launchFirefox(authority.firefoxProfile)],
  ];
});

afterAll(async () => {
  await Promise.all(browsers.map(([, browser]) => browser.close()));
  await authority?.stop();
});

it.each(firewalls)("time from Join to first audio; firewall: $name", async ({ name, mediaIP, script }) => {
  const server = await Server.start({
    mediaIP,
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
  const room = `https://${DOMAIN}/r/tea`;
  const ben = await Person.arrive(browsers[0]![1], room, "Ben", TONES[0]!, PICTURES[0]!, script);
  await ben.join();
  for (const [title, browser] of browsers) {
    const times: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const ada = await Person.arrive(browser, room, "Ada", TONES[1]!, PICTURES[1]!, script);
      const heard = ada.page.evaluate(() => window.instrument.soundAfterClick("[data-testid=join]"));
      await ada.join();
      times.push(Math.round(await heard));
      await ada.leave();
    }
    const median = times.toSorted((a, b) => a - b)[Math.floor(ROUNDS / 2)]!;
    console.log(`firewall: ${name}; ${title}: first audio after ${median} ms (median of ${times.join(", ")})`);
    expect(median).toBeLessThan(10_000);
  }
  await ben.leave();
  await server.stop();
});
