import type { Browser } from "puppeteer-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { PICTURES } from "../src/pictures.ts";
import { newRoomKey } from "../src/room-key.ts";
import { Server } from "../src/server.ts";
import { SLOW_DISPLAY } from "../src/slow-display.ts";
import { TONES } from "../src/tones.ts";
import { launchChromium, launchFirefox, Person } from "./person.ts";

const NAMES = ["Ada", "Ben", "Cleo"];

const mediaIP = process.env.HUBBUB_TEST_MEDIA_IP;
if (!mediaIP) throw new Error("run this with `make e2e-firefox`: Firefox needs a non-loopback network interface");

/**
 * Per-file fixture: both browsers, and a server that merges audio packets in rooms of any size. Failing tests print the
 * screen contents.
 */
export interface Stage {
  /** Joins one participant per given browser to a new room. */
  meet(...browsers: ("firefox" | "chromium")[]): Promise<Person[]>;
  /** Likewise, in an end-to-end encrypted room. */
  meetEncrypted(...browsers: ("firefox" | "chromium")[]): Promise<Person[]>;
  /** Like `meet`, with a script that runs in each page first. */
  meetWith(script: string, ...browsers: ("firefox" | "chromium")[]): Promise<Person[]>;
  /** Like `meetEncrypted`, with a script that runs in each page first. */
  meetEncryptedWith(script: string, ...browsers: ("firefox" | "chromium")[]): Promise<Person[]>;
}

/** Call once, at the top of a test file. */
export function setStage(): Stage {
  let server: Server;
  let browsers: Record<"firefox" | "chromium", Browser>;
  let people: Person[] = [];
  let rooms = 0;

  beforeAll(async () => {
    const [started, firefox, chromium] = await Promise.all([
      Server.start({ mediaIP, flags: ["--merge-sound-above=1"] }),
      launchFirefox(),
      launchChromium(),
    ]);
    [server, browsers] = [started, { firefox, chromium }];
  });

  afterAll(async () => {
    await Promise.all(Object.values(browsers ?? {}).map((browser) => browser.close()));
    await server?.stop();
  });

  afterEach(async ({ task }) => {
    const leaving = people;
    people = [];
    if (task.result?.state === "fail") {
      for (const person of leaving) console.log(await person.screen());
      console.log(`--- server\n${server.log}`);
    }
    await Promise.all(leaving.map((person) => person.leave()));
    expect(leaving.flatMap(({ problems, expected }) => problems.filter((problem) => !expected?.test(problem)))).toEqual(
      [],
    );
  });

  async function meet(kinds: ("firefox" | "chromium")[], fragment = "", script = SLOW_DISPLAY): Promise<Person[]> {
    const address = `${server.url}/r/firefox-${process.pid}-${++rooms}${fragment}`;
    for (const [i, kind] of kinds.entries()) {
      const person = await Person.arrive(browsers[kind], address, NAMES[i]!, TONES[i]!, PICTURES[i]!, script);
      people.push(person);
      await person.join();
    }
    return people;
  }

  return {
    meet: (...kinds) => meet(kinds),
    meetWith: (script, ...kinds) => meet(kinds, "", `${SLOW_DISPLAY};${script}`),
    meetEncrypted: (...kinds) => meet(kinds, `#k=${newRoomKey()}`),
    meetEncryptedWith: (script, ...kinds) => meet(kinds, `#k=${newRoomKey()}`, `${SLOW_DISPLAY};${script}`),
  };
}
