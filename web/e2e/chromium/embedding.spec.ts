import type { HubbubRoom } from "@hubbub/client/room";
import type { JSHandle } from "@playwright/test";
import { accessToken, API_KEY } from "../src/access-token.ts";
import { violations } from "../src/accessible.ts";
import { extractExample, readExample } from "../src/example.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import type { Person } from "../src/person.ts";
import { newRoomKey } from "../src/room-key.ts";
import { Server } from "../src/server.ts";
import { ownerLink, PASSWORD } from "../src/signing-in.ts";
import { Site } from "../src/site.ts";

const EXAMPLE = "https://voice.example.org";
/** Browser console messages about pages and frames that the server refuses. */
const REFUSED = /WebSocket connection to|refuses this page|frame-ancestors|chrome-error/;

let [site, disallowedSite, server]: [Site, Site, Server] = [undefined!, undefined!, undefined!];

test.beforeAll(async () => {
  [site, disallowedSite] = await Promise.all([Site.start(), Site.start()]);
  server = await Server.start({
    flags: [
      `--origin=${site.origin}`,
      `--frame-origin=${site.origin}`,
      `--api-key=${API_KEY.id}:${API_KEY.secret}`,
      "--allow-guests",
    ],
  });
});

test.afterAll(async () => {
  await Promise.all([site.stop(), disallowedSite.stop(), server.stop()]);
});

/** Opens a page on that site, with example URLs pointing to the test server. */
async function open(person: Person, at: Site, path: string, page: string): Promise<void> {
  at.pages.set(path, page.replaceAll(EXAMPLE, server.url));
  person.watch.allow(new RegExp(`^request to another host: \\w+://${new URL(server.url).host}/`));
  await person.page.goto(at.origin + path);
}

async function rpc(method: string, params: object): Promise<void> {
  const response = await fetch(`${server.url}/v1/rpc`, {
    method: "POST",
    headers: { Authorization: `Basic ${btoa(`${API_KEY.id}:${API_KEY.secret}`)}`, "Content-Type": "application/json" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
  });
  expect(await response.json()).not.toHaveProperty("error");
}

const button = (person: Person, name: string) => person.page.getByRole("button", { name, exact: true });
const part = (person: Person, name: string) => person.page.locator(`hubbub-room [part~="${name}"]`);

test("an embedded room with a key is end-to-end encrypted, and never goes on without it", async ({ person, room }) => {
  const key = newRoomKey();
  const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
  await ben.enter(room, "talk", key);
  await open(
    ada,
    site,
    "/encrypted",
    `<script type="module" src="${EXAMPLE}/hubbub-room.js"></script><hubbub-room room="${room}" name="Ada"></hubbub-room>`,
  );
  const element = ada.page.locator("hubbub-room");
  await button(ada, "Join").click();
  await expect(part(ada, "message")).toContainText("You need its key");
  await element.evaluate((room: HubbubRoom, key) => (room.roomKey = key), key);
  await button(ada, "Join").click();
  await expect(part(ada, "encryption")).toHaveText("End-to-end encrypted");
  await expectToHearEachOther(ada, ben);
  await element.evaluate((room) => room.removeAttribute("room-key"));
  await expect(button(ada, "Join")).toBeVisible();
  await expectToHear(ben, []);
});

test("an embedded room shows the captions that clients send", async ({ person, room }) => {
  const ada = await person("Ada", { origin: site.origin });
  await open(
    ada,
    site,
    "/captions",
    `<script type="module" src="${EXAMPLE}/hubbub-room.js"></script><hubbub-room room="${room}" name="Ada"></hubbub-room>`,
  );
  await button(ada, "Join").click();
  await button(ada, "Captions").click();
  await expect(part(ada, "captions-notice")).toContainText("caption their own speech");
  await ada.page
    .locator("hubbub-room")
    .evaluate((element: HubbubRoom) => element.joined!.captions.send("<b>Hello</b>"));
  await expect(part(ada, "caption")).toHaveText("Ada <b>Hello</b>");
  await ada.page.reload();
  await expect(button(ada, "Captions")).toHaveAttribute("aria-pressed", "true");
});

test("a third-party page embeds a room in ten lines, which survives a reload", async ({ person }) => {
  const ben = await person("Ben", { origin: server.url });
  await ben.enter("author");
  const ada = await person("Ada", { origin: site.origin });
  const lines = await readExample("integrate/embedding.md", "Web component");
  expect(lines.trim().split("\n").length).toBeLessThanOrEqual(11);
  await open(ada, site, "/author", lines);
  await ada.page.getByLabel("Your name").fill("Ada");
  await ada.page.keyboard.press("Enter");
  await expectToHearEachOther(ada, ben);
  await expect(button(ada, "Mute")).toBeFocused();
  await expect(part(ada, "person")).toHaveText([/^Ben/, /^Ada \(you\)/]);
  await expect(part(ada, "speaking")).toHaveCount(2);
  await expect(part(ada, "people")).toHaveCSS("font-family", "Georgia, serif");

  await ada.page.keyboard.press("Enter");
  await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
  await expectToHear(ben, []);
  const id = await ben.tile(ada).getAttribute("data-participant-id");
  await ada.page.reload();
  await expect(button(ada, "Unmute")).toBeVisible();
  await button(ada, "Unmute").click();
  await expectToHearEachOther(ada, ben);
  await part(ada, "microphone").selectOption({ index: 1 });
  await expectToHear(ben, [ada.appearance.tones[1]!]);
  await expect(ben.tile(ada), "the same participant").toHaveAttribute("data-participant-id", id!);
  expect(await violations(ada.page)).toEqual([]);

  await button(ada, "Leave").click();
  await expect(ben.tile(ada)).toHaveCount(0);
  await expect(button(ada, "Join")).toBeFocused();
  await expect(part(ada, "message")).toBeEmpty();
});

test("the embedding site's users join with a token from its backend", async ({ person }, info) => {
  const file = info.outputPath("token.mjs");
  await extractExample("integrate/tutorial.md", "Sign a token", file);
  process.env.HUBBUB_API_KEY = `${API_KEY.id}:${API_KEY.secret}`;
  const { voiceToken } = (await import(file)) as {
    voiceToken: (user: { id: string; name: string }, room: string) => string;
  };
  const ada = await person("Ada", { origin: site.origin });
  site.pages.set("/voice-token", voiceToken({ id: "17", name: "Ada of Accounting" }, "desk"));
  await open(
    ada,
    site,
    "/desk",
    `<!doctype html><html lang="zh-CN"><hubbub-room room="desk" muted></hubbub-room>
    <script>document.querySelector("hubbub-room").token = async () => (await fetch("/voice-token")).text()</script>
    <script type="module" src="${EXAMPLE}/hubbub-room.js"></script>`,
  );
  await expect(ada.page.getByRole("textbox")).toHaveCount(0);
  await button(ada, "加入").click();
  await expect(part(ada, "person")).toHaveText(/^Ada of Accounting（您）/);
  await expect(button(ada, "取消静音")).toBeVisible();

  // The page can use the element's events and the underlying Room.
  const heard = await ada.page.evaluate(async () => {
    const element = document.querySelector<HubbubRoom>("hubbub-room")!;
    const left = new Promise((resolve) => element.addEventListener("left", ({ detail }) => resolve(detail)));
    const name = element.people[0]!.name;
    const room = element.joined!.name;
    element.remove();
    return [name, room, await left, element.people.length];
  });
  expect(heard).toEqual(["Ada of Accounting", "desk", "left", 0]);
});

test("the tutorial's page joins its room with the backend's token", async ({ person }) => {
  const ada = await person("Ada", { origin: site.origin });
  site.pages.set("/voice-token", accessToken("ada", "Ada", "speaker", "support"));
  const page = await readExample("integrate/tutorial.md", "Put the room on your page");
  await open(ada, site, "/tutorial", page.replace("http://127.0.0.1:8080", EXAMPLE));
  await button(ada, "Join").click();
  await expect(part(ada, "person")).toHaveText(/^Ada \(you\)/);
});

/** Opens a page with an element for that token. */
async function embed(person: Person, room: string, token: string): Promise<JSHandle<HubbubRoom>> {
  await open(
    person,
    site,
    `/${person.name}`,
    `<!doctype html><hubbub-room room="${room}" token="${token}"></hubbub-room><script type="module" src="${EXAMPLE}/hubbub-room.js"></script>`,
  );
  return person.page.evaluateHandle(() => document.querySelector<HubbubRoom>("hubbub-room")!);
}

/** "room user muted|open", or "out". */
const stateOf = (element: JSHandle<HubbubRoom>) =>
  expect.poll(() =>
    element.evaluate(({ joined }) =>
      joined ? `${joined.name} ${joined.self.user} ${joined.muted ? "muted" : "open"}` : "out",
    ),
  );

test("changes by the page never unmute, apply together, and end another user's session", async ({ person }) => {
  const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
  const tokenFor = (room: string) => accessToken("ada", "Ada", "speaker", room);
  await ben.enter("two");
  const element = await embed(ada, "one", tokenFor("one"));
  await button(ada, "Join").click();
  await button(ada, "Mute").click();

  await test.step("the room changes before its token does", async () => {
    await element.evaluate(async (element, token) => {
      element.room = "two";
      await Promise.resolve();
      element.token = token;
      element.muted = undefined;
    }, tokenFor("two"));
    await stateOf(element).toBe("two ada muted");
    await expectToHear(ada, [ben.tone]);
    await expectToHear(ben, []);
  });

  await test.step("new tokens of the same user and a new body interrupt nothing", async () => {
    const room = await element.evaluateHandle(({ joined }) => joined);
    await element.evaluate((element, token) => {
      element.token = async () => token;
      element.muted = false;
      const body = document.createElement("body");
      body.append(element);
      document.body.replaceWith(body);
    }, tokenFor("*"));
    await expectToHearEachOther(ada, ben);
    await element.evaluate((element, token) => element.setAttribute("token", token), accessToken("ada", "Ada", "host"));
    await expect.poll(() => room.evaluate((room) => room!.self.role)).toBe("host");
    expect(await element.evaluate(({ joined }, room) => [joined === room, joined!.playbackBlocked], room)).toEqual([
      true,
      false,
    ]);
  });

  await test.step("a listener who is promoted stays muted", async () => {
    for (const role of ["listener", "speaker"] as const) {
      await element.evaluate((element, token) => void (element.token = token), accessToken("ada", "Ada", role));
      await expect.poll(() => element.evaluate(({ joined }) => joined!.self.role)).toBe(role);
    }
    await stateOf(element).toBe("two ada muted");
  });

  const switches: Record<string, (element: HubbubRoom, token: string) => void> = {
    "another user's token": (element, token) => void (element.token = token),
    "another user's function, with another room": (element, token) =>
      void Object.assign(element, { room: "three", token: async () => token }),
    "no token": (element) => void (element.token = undefined),
  };
  for (const [name, change] of Object.entries(switches)) {
    await test.step(`${name} ends the session and releases the microphone`, async () => {
      const microphone = await element.evaluateHandle(
        async (element, token) => (await Object.assign(element, { token }).join()).microphone!,
        tokenFor("*"),
      );
      await element.evaluate(change, accessToken("eve", "Eve"));
      await expect(button(ada, "Join")).toBeVisible();
      expect(await microphone.evaluate(({ readyState }) => readyState)).toBe("ended");
      await expect(ben.tile(ada)).toHaveCount(0);
      await expect(part(ada, "message")).toBeEmpty();
    });
  }

  await test.step("a reload as another user resumes nothing", async () => {
    await element.evaluate(
      async (element, token) => void (await Object.assign(element, { room: "two", token }).join()),
      tokenFor("*"),
    );
    const next = await embed(ada, "two", accessToken("eve", "Eve"));
    await button(ada, "Join").click();
    await stateOf(next).toBe("two eve open");
  });
});

test("a recording is shown before joining, and an idle shared canvas reaches late joiners", async ({ person }) => {
  const [ada, ben] = [
    await person("Ada", { origin: site.origin }),
    await person("Ben", { origin: site.origin, viewport: { width: 240, height: 400 } }),
  ];
  const made = await fetch(`${server.url}/v1/rpc`, {
    method: "POST",
    headers: { Authorization: `Basic ${btoa(`${API_KEY.id}:${API_KEY.secret}`)}`, "Content-Type": "application/json" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "make_room", params: { name: "studio", enter: "link" } }),
  });
  expect(await made.json()).toHaveProperty("result");
  const [presenter, viewer] = [
    await embed(ada, "studio", accessToken("ada", "Ada", "host")),
    await embed(ben, "studio", accessToken("ben", "Ben")),
  ];
  await presenter.evaluate(async (element) => {
    const room = await element.join();
    const canvas = Object.assign(document.createElement("canvas"), { width: 320, height: 180 });
    canvas.getContext("2d")!.fillRect(0, 0, 320, 180);
    await room.shareScreen(canvas.captureStream());
    await room.record(true);
  });
  await expect(part(ben, "recording")).toBeInViewport({ ratio: 1 });
  await expect(button(ben, "Join")).toHaveAccessibleDescription(/This room is being recorded/);
  await button(ben, "Join").click();
  await stateOf(viewer).toBe("studio ben open");
  await expect(part(ben, "recording")).toBeInViewport({ ratio: 1 });

  await test.step("the canvas, drawn once, is still being decoded after the server's timeout", async () => {
    await viewer.evaluate(({ joined }) => joined!.showVideo(1));
    const decoded = () =>
      ben.page.evaluate(async () => {
        const stats = [...(await window.instrument.connections.at(-1)!.getStats()).values()] as {
          type: string;
          frameWidth?: number;
          framesDecoded?: number;
        }[];
        return stats.find(({ type, frameWidth }) => type === "inbound-rtp" && frameWidth === 320)?.framesDecoded ?? 0;
      });
    await expect.poll(decoded).toBeGreaterThan(8);
    const shown = () => viewer.evaluate(({ joined, people }) => joined!.videoOf(people[0]!.id, "screen") !== null);
    expect(await shown()).toBe(true);
    await presenter.evaluate(({ joined }) => joined!.screen!.getTracks()[0]!.stop());
    await expect.poll(shown).toBe(false);
  });

  await test.step("a move into a recorded room arrives muted", async () => {
    await viewer.evaluate((element) => void (element.room = "hall"));
    await stateOf(viewer).toBe("hall ben open");
    await expect(part(ben, "recording")).toBeHidden();
    await viewer.evaluate((element) => void (element.room = "studio"));
    await stateOf(viewer).toBe("studio ben muted");
    await expect(part(ben, "message")).toHaveText("You joined muted because this room is being recorded.");
  });
});

test("a user without a microphone can listen and sees why", async ({ person }) => {
  const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
  await ben.enter("quiet");
  await ada.page.addInitScript(() => {
    navigator.mediaDevices.getUserMedia = async () => {
      throw new DOMException("Permission denied", "NotAllowedError");
    };
  });
  await open(
    ada,
    site,
    "/quiet",
    `<!doctype html><hubbub-room room="quiet" name="Ada"></hubbub-room><script type="module" src="${EXAMPLE}/hubbub-room.js"></script>`,
  );
  await button(ada, "Join").click();
  await expect(part(ada, "message")).toContainText("The microphone is blocked");
  await expect(button(ada, "Unmute")).toBeVisible();
  await expectToHear(ada, [ben.tone]);
});

test("a listener is never asked for the microphone, and a speaker hears while the prompt is open", async ({
  person,
  room,
}) => {
  const ben = await person("Ben", { origin: server.url });
  await ben.enter(room);
  const [lia, sam] = [await person("Lia", { origin: site.origin }), await person("Sam", { origin: site.origin })];
  const prompts: string[] = [];
  let allow = () => {};
  const allowed = new Promise<void>((resolve) => (allow = resolve));
  for (const [one, role] of [
    [lia, "listener"],
    [sam, "speaker"],
  ] as const) {
    const element = `<hubbub-room room="${room}" token="${accessToken(one.name, one.name, role)}"></hubbub-room>`;
    await one.page.exposeFunction("showPrompt", () => {
      prompts.push(one.name);
      return allowed;
    });
    await open(
      one,
      site,
      `/${role}`,
      `<!doctype html>${element}<script type="module" src="${EXAMPLE}/hubbub-room.js"></script>`,
    );
    await one.page.evaluate(() => {
      const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
      const { showPrompt } = window as unknown as { showPrompt: () => Promise<void> };
      navigator.mediaDevices.getUserMedia = (wanted) => showPrompt().then(() => capture(wanted));
    });
    await button(one, "Join").click();
    await expectToHear(one, [ben.tone]);
  }
  await expect(button(sam, "Unmute")).toBeVisible();
  expect(prompts).toEqual(["Sam"]);
  allow();
  await Promise.all([expectToHear(ben, [sam.tone]), expectToHear(lia, [ben.tone, sam.tone])]);
});

test("an embedded room follows a host's move, also across a reload", async ({ person, room }) => {
  const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
  const garden = `${room}-garden`;
  await rpc("make_room", { name: room });
  await ben.enter(garden);
  const element = `<hubbub-room room="${room}" token="${accessToken("moved", "Ada")}"></hubbub-room>`;
  await open(
    ada,
    site,
    "/moves",
    `<!doctype html>${element}<script type="module" src="${EXAMPLE}/hubbub-room.js"></script>`,
  );
  await button(ada, "Join").click();
  await expect(button(ada, "Mute")).toBeVisible();
  // The attributes apply without leaving the room.
  await ada.page.locator("hubbub-room").evaluate((shown: HubbubRoom) => {
    shown.followMoves = shown.exclusive = true;
  });
  await expect(async () => {
    await rpc("move", { from: room, room: garden });
    await expect(part(ada, "message")).toHaveText(`You were moved to ${garden}.`, { timeout: 1_000 });
  }).toPass();
  await expectToHearEachOther(ada, ben);
  await ada.page.reload();
  await expectToHearEachOther(ada, ben);
});

test("a disallowed origin gets no room or frame, and the console shows the flag that allows it", async ({ person }) => {
  const ada = await person("Ada", { origin: disallowedSite.origin });
  ada.watch.allow(REFUSED);
  const hint = ada.page.waitForEvent("console", (message) =>
    message.text().includes(`--origin=${disallowedSite.origin}`),
  );
  await open(
    ada,
    disallowedSite,
    "/",
    `<!doctype html><hubbub-room room="author" name="Ada"></hubbub-room><script type="module" src="${EXAMPLE}/hubbub-room.js"></script>`,
  );
  await button(ada, "Join").click();
  await expect(part(ada, "message")).toContainText("This page isn’t allowed to use the voice server.");
  await hint;
  const refused = ada.page.waitForEvent("console", (message) => message.text().includes("frame-ancestors"));
  await open(ada, disallowedSite, "/frame", await readExample("integrate/embedding.md", "iframe"));
  await refused;
  await expect(ada.page.frameLocator("iframe").getByTestId("lobby")).toHaveCount(0);
});

for (const storage of ["of its own", "forbidden"] as const) {
  test(`Hubbub works in a cross-site frame whose storage is ${storage}`, async ({ person }) => {
    const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
    const room = `frame-${storage.length}`;
    if (storage === "forbidden") {
      // As in Chrome with "block all cookies", and Firefox with third-party cookies blocked.
      await ada.page.addInitScript(() => {
        if (window.parent === window) return;
        const refuse = () => {
          throw new DOMException("Access is denied for this document.", "SecurityError");
        };
        for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get: refuse });
        window.BroadcastChannel = refuse as unknown as typeof BroadcastChannel;
        navigator.serviceWorker.register = async () => refuse();
      });
    }
    await open(
      ada,
      site,
      `/${room}`,
      `<!doctype html>${(await readExample("integrate/embedding.md", "iframe")).replace("/r/author", `/r/${room}`)}`,
    );
    const frame = ada.page.frameLocator("iframe");
    await frame.getByTestId("lobby-name").fill("Ada");
    await frame.getByTestId("join").click();
    await expect(frame.getByTestId("room")).toHaveAttribute("data-media", "connected");
    await ben.enter(room);
    const inside = ada.page.frames()[1]!;
    await expectToHearEachOther(
      { name: "Ada", tone: ada.tone, heard: () => inside.evaluate(() => window.instrument.heard()) },
      ben,
    );
  });
}

test("users sign in within a cross-site frame, and stay signed in", async ({ person }) => {
  const ada = await person("Ada", { origin: site.origin });
  const frame = ada.page.frameLocator("iframe");
  await open(
    ada,
    site,
    "/account",
    `<!doctype html><iframe allow="microphone; camera" src="${await ownerLink(server)}" width="900" height="600"></iframe>`,
  );
  await frame.getByTestId("new-name").fill("Ada");
  await frame.getByTestId("new-password").fill(PASSWORD);
  await frame.getByTestId("make-account").click();
  await frame.getByTestId("save-server").click();
  await expect(frame.getByTestId("home")).toBeVisible();
  await open(
    ada,
    site,
    "/account",
    `<!doctype html><iframe allow="microphone; camera" src="${server.url}/" width="900" height="600"></iframe>`,
  );
  await expect(frame.getByTestId("home")).toBeVisible();
});

test("an embedded room shows a private message as text, unless the page takes it", async ({ person, room }) => {
  const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
  await ben.enter(room);
  await open(
    ada,
    site,
    "/whispers",
    `<script type="module" src="${EXAMPLE}/hubbub-room.js"></script><hubbub-room room="${room}" name="Ada"></hubbub-room>`,
  );
  await button(ada, "Join").click();
  await expect(ben.tile(ada)).toBeVisible();
  await ben.say("/w Ada <b>psst</b>");
  await expect(part(ada, "whisper")).toHaveText("Ben (private): <b>psst</b>");
  await ada.page.locator("hubbub-room").evaluate((element: HubbubRoom) =>
    element.addEventListener("whisper", (event) => {
      event.preventDefault();
      document.title = event.detail.text;
    }),
  );
  await ben.say("/w Ada again");
  await expect(ada.page).toHaveTitle("again");
  await expect(part(ada, "whisper")).toHaveCount(1);
});

test("an embedded room fetches its token from token-url, and another user's URL ends the session", async ({
  person,
  room,
}) => {
  const ada = await person("Ada", { origin: site.origin });
  for (const name of ["Ada", "Ben"]) site.pages.set(`/token-of-${name}`, `${accessToken(`url-${name}`, name)}\n`);
  site.pages.set("/sign-in", "<!doctype html><title>Sign in</title>");
  await open(
    ada,
    site,
    "/token-url",
    `<script type="module" src="${EXAMPLE}/hubbub-room.js"></script>
    <hubbub-room room="${room}" token-url="/token-of-Ada"></hubbub-room>`,
  );
  const element = ada.page.locator("hubbub-room");
  const setURL = (url: string) => element.evaluate((element, url) => element.setAttribute("token-url", url), url);
  await button(ada, "Join").click();
  await expect(part(ada, "person")).toHaveText(/^Ada/);
  await setURL("/token-of-Ben");
  await button(ada, "Join").click();
  await expect(part(ada, "person")).toHaveText(/^Ben/);
  await button(ada, "Leave").click();
  await setURL("/sign-in");
  const failure = await element.evaluate((element: HubbubRoom) => element.join().catch(String));
  expect(failure).toContain("the token URL must respond with only the token");
});
