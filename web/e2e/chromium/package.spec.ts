import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Rolldown } from "vite";
import { accessToken, API_KEY, signToken } from "../src/access-token.ts";
import { readExample } from "../src/example.ts";
import { Firewall } from "../src/firewall.ts";
import { expect, test, type PersonOptions } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import type { Person } from "../src/person.ts";
import { expectToSee } from "../src/seeing.ts";
import { Server } from "../src/server.ts";
import { Site } from "../src/site.ts";

// In one worker, which builds the package once: two builds would overwrite each other.
test.describe.configure({ mode: "default" });

const web = fileURLToPath(new URL("../..", import.meta.url));
const run = promisify(execFile);
const button = (person: Person, name: string) => person.page.getByRole("button", { name, exact: true });

/** Outside the repository, so that no import is resolved from its node_modules. */
let scratch: string;
let tarball: string;

test.beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), "hubbub-package-"));
  await run("npm", ["run", "build", "-w", "client"], { cwd: web });
  const packed = await run("npm", ["pack", "--silent", "--pack-destination", scratch, "./client/dist"], { cwd: web });
  tarball = join(scratch, packed.stdout.trim());
});

test.afterAll(() => rm(scratch, { recursive: true, force: true }));

test("the package provides the element as a module and as a single file", async ({ person }, info) => {
  const folder = info.outputPath("package");
  await mkdir(folder, { recursive: true });
  await run("tar", ["-xzf", tarball], { cwd: folder });
  await test.step("its types compile without React, and declare the element where React's types are", async () => {
    const check = () =>
      run(
        `${web}/node_modules/.bin/tsc`,
        ["--ignoreConfig", "--noEmit", "--strict", "--skipLibCheck", "false", "page.ts"],
        { cwd: folder },
      );
    await writeFile(
      `${folder}/page.ts`,
      'import "./package/element/index.js"; document.querySelector("hubbub-room")!.muted = true;',
    );
    await check();
    await mkdir(`${folder}/node_modules/@types/react`, { recursive: true });
    await writeFile(`${folder}/node_modules/@types/react/package.json`, "{}");
    await writeFile(
      `${folder}/node_modules/@types/react/index.d.ts`,
      `export = React; declare namespace React {
      interface HTMLAttributes<T> { id?: string } type DetailedHTMLProps<E, T> = E; namespace JSX { interface IntrinsicElements {} } }`,
    );
    await writeFile(
      `${folder}/page.ts`,
      `import "./package/element/index.js"; import type { JSX } from "react";
      export const props: JSX.IntrinsicElements["hubbub-room"] = { id: "voice", room: "tea", onpeople: ({ detail }) => detail.length };`,
    );
    await check();
  });
  const shop = await Site.start(`${folder}/package`);
  const own = await Server.start({ flags: [`--origin=${shop.origin}`] });
  try {
    const scripts = [
      '<script type="module">import "/element/index.js";</script>',
      '<script type="module" src="/hubbub-room.js"></script>',
    ];
    const people = await Promise.all(
      scripts.map(async (script, i) => {
        const one = await person(["Ada", "Ben"][i]!, { origin: shop.origin });
        one.watch.allow(new RegExp(`^request to another host: \\w+://${new URL(own.url).host}/`));
        shop.pages.set(
          `/${i}`,
          `<!doctype html><hubbub-room server="${own.url}" room="shop" name="${one.name}"></hubbub-room>${script}`,
        );
        await one.page.goto(`${shop.origin}/${i}`);
        await button(one, "Join").click();
        return one;
      }),
    );
    await expectToHearEachOther(...people);
    await Promise.all(people.map(({ page }) => page.close()));
  } finally {
    await Promise.all([shop.stop(), own.stop()]);
  }
});

test("a bundle that is a classic script has voice over a WebSocket", async ({ person }, info) => {
  const folder = info.outputPath("package");
  await mkdir(folder, { recursive: true });
  await run("tar", ["-xzf", tarball], { cwd: folder });
  const { build } = await import("vite");
  const [bundle] = (await build({
    configFile: false,
    logLevel: "error",
    build: { write: false, lib: { entry: `${folder}/package/element/index.js`, name: "hubbub", formats: ["iife"] } },
  })) as Rolldown.RolldownOutput[];
  await writeFile(`${folder}/bundle.js`, bundle!.output[0].code);
  const shop = await Site.start(folder);
  const own = await Server.start({ flags: [`--origin=${shop.origin}`, "--websocket-voice=first"] });
  try {
    const people = [await person("Ada", { origin: shop.origin }), await person("Ben", { origin: shop.origin })];
    for (const one of people) {
      one.watch.allow(new RegExp(`^request to another host: \\w+://${new URL(own.url).host}/`));
      await Firewall.around(one.page, own);
      const element = `<hubbub-room server="${own.url}" room="shop" name="${one.name}"></hubbub-room>`;
      shop.pages.set("/", `<!doctype html><meta charset="utf-8">${element}<script src="/bundle.js"></script>`);
      await one.page.goto(shop.origin);
      await button(one, "Join").click();
    }
    await expectToHearEachOther(...people);
    await Promise.all(people.map(({ page }) => page.close()));
  } finally {
    await Promise.all([shop.stop(), own.stop()]);
  }
});

test.describe("the manual's examples", () => {
  const IMPORTS = '<script type="importmap">{"imports": {"@hubbub/client": "/index.js"}}</script>';
  let site: Site;
  let server: Server;

  test.beforeAll(async () => {
    await run("tar", ["-xzf", tarball], { cwd: scratch });
    site = await Site.start(join(scratch, "package"));
    server = await Server.start({ flags: [`--origin=${site.origin}`, `--api-key=${API_KEY.id}:${API_KEY.secret}`] });
  });

  test.afterAll(() => Promise.all([site?.stop(), server?.stop()]));

  /** Opens the page as the user of that token. */
  async function open(person: Person, token: string, page: string): Promise<void> {
    site.pages.set("/", `<!doctype html>${IMPORTS}${page.replace("https://voice.example.org", server.url)}`);
    person.watch.allow(new RegExp(`^request to another host: \\w+://${new URL(server.url).host}/`));
    await person.page.route("**/voice-token", (route) => route.fulfill({ body: token }));
    await person.page.goto(site.origin);
  }

  test("join a room and list its participants", async ({ person }) => {
    const script = await readExample("integrate/typescript.md", "Join a room");
    const page = `<button>Join</button><output></output><script type="module">${script}</script>`;
    const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: site.origin })];
    for (const one of [ada, ben]) {
      await open(one, accessToken(one.name, one.name, "speaker", "support"), page);
      await button(one, "Join").click();
      await expect(one.page.getByRole("status")).toContainText(one.name);
    }
    await expect(ada.page.getByRole("status")).toHaveText("Ada, Ben");
    await expectToHearEachOther(ada, ben);
  });

  test("let a customer call support", async ({ person }) => {
    const page = await readExample("integrate/support-call.md", "Add the page");
    const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: site.origin })];
    const expectStatus = async (text: string) => {
      for (const one of [ada, ben]) await expect(one.page.getByRole("status")).toHaveText(text);
    };
    const customer = { sub: "customer:42", name: "Ada", hubbub: { call: true, contacts: ["support:*"] } };
    await open(ada, signToken(customer), page);
    await open(ben, signToken({ sub: "support:ben", name: "Ben" }), page);
    await expectStatus("Ready");

    await button(ada, "Call support").click();
    await expectStatus("Call from Ada: ringing");
    await expect(button(ada, "Answer")).toBeHidden();
    await button(ben, "Answer").click();
    await expectToHearEachOther(ada, ben);
    await button(ada, "Hang up").click();
    await expectStatus("Call from Ada: ended");
    await expectToHear(ben, []);
  });
});

test.describe("the React example", () => {
  let server: Server;
  let example: ChildProcess;
  let origin: string;

  test.beforeAll(async () => {
    const cwd = join(scratch, "example");
    await cp(join(web, "../examples/react"), cwd, {
      recursive: true,
      // Without the configuration, calls depend on the inlined worker.
      filter: (path) => !["node_modules", "vite.config.js"].includes(basename(path)),
    });
    // A Vite build earlier in this worker leaves NODE_ENV=production (`resolveConfig` in Vite's source).
    await run(
      "npm",
      ["install", "--include=dev", "--no-save", "--no-audit", "--no-fund", "--prefer-offline", tarball],
      { cwd },
    );
    await run("npm", ["run", "build"], { cwd }).catch((cause: { stdout: string }) => {
      throw new Error(`the example does not build: ${cause.stdout}`, { cause }); // tsc reports on stdout
    });
    const key = `${API_KEY.id}:${API_KEY.secret}`;
    server = await Server.start({ flags: ["--origin=*", `--api-key=${key}`] });
    // The development server: only there does StrictMode repeat effects, and Vite 7 lose the worker's file.
    const env = { ...process.env, NODE_ENV: "development", HUBBUB_URL: server.url, HUBBUB_API_KEY: key, PORT: "0" };
    const child = (example = spawn(process.execPath, ["server.js"], { cwd, env, stdio: ["ignore", "pipe", "pipe"] }));
    let errors = "";
    child.stderr.on("data", (chunk: Buffer) => (errors += chunk.toString()));
    for await (const line of createInterface(child.stdout)) {
      if (!line.startsWith("http://")) continue;
      origin = new URL(line).origin;
      return;
    }
    throw new Error(`the example's server did not start: ${errors}`);
  });

  test.afterAll(async () => {
    await Promise.all([example?.kill() && once(example, "exit"), server?.stop()]);
  });

  /** A hydration mismatch is a console error, which fails the test. */
  async function open(
    create: (name: string, options: PersonOptions) => Promise<Person>,
    user: string,
    path = "/",
    role = "speaker",
  ) {
    const person = await create(user, { origin });
    person.watch.allow(new RegExp(`^request to another host: \\w+://${new URL(server.url).host}/`));
    const response = await person.page.goto(`${origin}${path}?user=${user}&role=${role}`);
    expect(await response!.text()).toContain("Connecting…");
    await expect(person.page.getByText(`Signed in as ${user}`)).toBeVisible();
    return person;
  }

  test("has a room with audio, video and whispers, which unmounting leaves", async ({ person }) => {
    const [ada, ben] = [await open(person, "ada"), await open(person, "ben")];
    for (const one of [ada, ben]) await button(one, "Join").click();
    await expectToHearEachOther(ada, ben);
    await expect(ben.page.getByText("ada (speaking)")).toBeVisible();
    await button(ada, "Mute").click();
    await expectToHear(ben, []);
    await button(ada, "Unmute").click();
    await expectToHear(ben, [ada.tone]);
    await button(ada, "Turn on camera").click();
    await expectToSee(ben, [ada.picture]);

    await ada.page.getByLabel("User").fill("ben");
    await ada.page.getByLabel("Message").fill("psst");
    await button(ada, "Whisper").click();
    await expect(ben.page.getByRole("log")).toHaveText("ada: psst");

    await button(ada, "Hide room").click();
    await Promise.all([expectToHear(ada, []), expectToHear(ben, [])]);
    await expect(ben.page.getByRole("listitem")).toHaveText([/^ben/]);
    await button(ben, "Leave").click();
    await expect(ben.page.getByRole("listitem")).toHaveCount(0);
  });

  test("has a stage with a preview, raised hands, voice whispers, and video calls for its listeners", async ({
    person,
  }) => {
    const [host, lia] = [await open(person, "hal", "/", "host"), await open(person, "lia", "/", "listener")];
    const sam = await open(person, "sam");
    await host.page.getByText("Devices").click();
    await expect.poll(() => host.page.getByRole("meter").getAttribute("value").then(Number)).toBeGreaterThan(0);
    await expect(host.page.getByLabel("Microphone", { exact: true }).getByRole("option")).not.toHaveCount(1);
    await host.page.getByText("Devices").click();
    for (const one of [host, lia, sam]) await button(one, "Join").click();
    await Promise.all([expectToHear(lia, [host.tone, sam.tone]), expectToHear(sam, [host.tone])]);

    await test.step("a voice whisper reaches only its recipient", async () => {
      await host.page.getByLabel("User").fill("lia");
      await button(host, "Choose for voice whisper").click();
      await button(host, "Hold to whisper to lia").hover();
      await host.page.mouse.down();
      await expect(lia.page.getByText("hal is whispering to you")).toBeVisible();
      await Promise.all([expectToHear(lia, [host.tone, sam.tone]), expectToHear(sam, [])]);
      await host.page.mouse.up();
      await expectToHear(sam, [host.tone]);
    });

    await test.step("a listener is heard in a call, whose camera stays there", async () => {
      await sam.page.getByLabel("User").fill("lia");
      await button(sam, "Video call").click();
      await button(lia, "Answer").click();
      await Promise.all([expectToHearEachOther(lia, sam), expectToSee(lia, [sam.picture])]);
      await button(sam, "Hang up").click();
      await button(lia, "Join").click();
      await expect(button(lia, "Turn on camera")).toBeVisible();
    });

    await button(lia, "Raise hand").click();
    await button(host, "Let lia speak").click();
    await expect(button(lia, "Unmute")).toBeEnabled();
    await expectToHear(host, []);
    await button(lia, "Unmute").click();
    await expectToHear(host, [lia.tone]);
  });

  test("encrypts a call, which neither an idle tab nor the room of <HubbubRoom> hears", async ({ person }) => {
    const [cy, idle] = [await open(person, "cy"), await open(person, "dee")];
    const [dee, eve] = [await open(person, "dee", "/ready-made"), await open(person, "eve")];
    for (const one of [dee, eve]) await button(one, "Join").click();
    await expectToHearEachOther(dee, eve);
    await expect(dee.page.getByText("2 in the room")).toBeVisible();

    await cy.page.getByLabel("User").fill("dee");
    await button(cy, "Call").click();
    await expect(button(idle, "Answer")).toBeVisible();
    await button(dee, "Answer").click();
    for (const { page } of [cy, dee]) await expect(page.getByText("End-to-end encrypted")).toBeVisible();
    await expectToHearEachOther(cy, dee);
    await Promise.all([expectToHear(idle, []), expectToHear(eve, [])]);
    await expect(button(idle, "Answer")).toBeHidden();

    await button(cy, "Hang up").click();
    for (const one of [cy, dee]) {
      await expect(one.page.getByText("Call ended")).toBeVisible();
      await expectToHear(one, []);
      await expect(one.page.getByRole("alert").filter({ hasText: /./ })).toHaveCount(0);
    }
  });
});
