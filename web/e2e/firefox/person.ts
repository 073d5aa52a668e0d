import puppeteer, { type Browser, type Page } from "puppeteer-core";
import { expect } from "vitest";
import { CHROMIUM, CHROMIUM_SHELL, CHROMIUM_SHELL_ARGS, FIREFOX, FIREFOX_PREFERENCES } from "../src/browsers.ts";
import { sharesOfPackets } from "../src/fluency.ts";
import { type AudioStats, instrumentScript } from "../src/instrument.ts";
import { strangers } from "../src/strangers.ts";
import { SMALL_CAMERA, videoInstrumentScript } from "../src/video-instrument.ts";

/** Timeouts in milliseconds, sized for a loaded machine: browser launch, and any other operation. */
const [LAUNCH, ANSWER] = [100_000, 60_000];
const PATIENCE = { timeout: ANSWER, interval: 50 };

/** `profile` is a directory with additional trusted certificates. */
export function launchFirefox(profile?: string): Promise<Browser> {
  return puppeteer.launch({
    browser: "firefox",
    ...(profile && { userDataDir: profile }),
    executablePath: FIREFOX,
    headless: true,
    timeout: LAUNCH,
    extraPrefsFirefox: FIREFOX_PREFERENCES,
  });
}

/** `home` is a home directory with additional trusted certificates. */
export function launchChromium(home?: string): Promise<Browser> {
  // Unlike Playwright, Puppeteer cannot grant permissions to this origin in advance, so skip the prompt.
  return puppeteer.launch({
    ...(home && { env: { ...process.env, HOME: home } }),
    executablePath: home ? CHROMIUM : CHROMIUM_SHELL,
    headless: true,
    timeout: LAUNCH,
    args: CHROMIUM_SHELL_ARGS,
  });
}

/** A web app user in either browser. */
export class Person {
  /** Console errors and uncaught exceptions. */
  readonly problems: string[] = [];
  /** Page errors that the test causes on purpose. */
  expected: RegExp | undefined;

  private constructor(
    readonly page: Page,
    readonly name: string,
    readonly tone: number,
    /** The test pattern of their camera. */
    readonly picture: string,
  ) {
    page.on("console", (message) => {
      if (message.type() === "error") this.problems.push(`${name}'s console: ${message.text()}`);
    });
    page.on("pageerror", (error) => this.problems.push(`${name}'s page: ${String(error)}`));
  }

  /** Opens a room's lobby in a separate browser profile. `script` runs before the page's scripts. */
  static async arrive(
    browser: Browser,
    address: string,
    name: string,
    tone: number,
    picture: string,
    script = "",
  ): Promise<Person> {
    const context = await browser.createBrowserContext();
    const page = await context.newPage();
    page.setDefaultTimeout(ANSWER);
    await page.evaluateOnNewDocument(instrumentScript([tone]));
    const shown = { cameras: [picture], screen: picture, screenTone: tone, camera: SMALL_CAMERA };
    await page.evaluateOnNewDocument(videoInstrumentScript(shown));
    if (script) await page.evaluateOnNewDocument(script);
    const person = new Person(page, name, tone, picture);
    await page.goto(address);
    await page.waitForSelector(byTestId("lobby"));
    return person;
  }

  /** Like `arrive`, with the system's audio devices. The user has no tone, and `hears` does not work. */
  static async withRealDevices(browser: Browser, address: string, name: string, script: string): Promise<Person> {
    const person = new Person(await browser.newPage(), name, 0, "");
    person.page.setDefaultTimeout(ANSWER);
    await person.page.evaluateOnNewDocument(script);
    await person.page.goto(address);
    await person.page.waitForSelector(byTestId("lobby"));
    return person;
  }

  /** Joins the room and waits until audio is connected. */
  async join(): Promise<void> {
    await this.page.bringToFront();
    await this.type("lobby-name", this.name);
    await this.click("join");
    await this.page.waitForSelector(`${byTestId("room")}[data-state=connected][data-media=connected]`);
  }

  /** The screen contents, for failure output. */
  async screen(): Promise<string> {
    const text = await this.page.evaluate(() => {
      const room = document.querySelector("[data-testid=room]");
      return `${JSON.stringify(room ? { ...(room as HTMLElement).dataset } : {})}\n${document.body.innerText}`;
    });
    return `--- ${this.name} sees ${text}\n${this.problems.join("\n")}`;
  }

  async leave(): Promise<void> {
    await this.page.browserContext().close();
  }

  async click(testId: string): Promise<void> {
    await this.page.bringToFront();
    await this.page.locator(byTestId(testId)).click(); // waits until it has stopped moving
  }

  /** Replaces a field's value. */
  async type(testId: string, text: string): Promise<void> {
    const field = (await this.page.waitForSelector(byTestId(testId), { visible: true }))!;
    await field.evaluate((element) => (element as HTMLInputElement).select());
    await field.type(text);
  }

  async press(key: "Enter"): Promise<void> {
    await this.page.bringToFront();
    await this.page.keyboard.press(key);
  }

  async say(text: string): Promise<void> {
    await this.openChat();
    await this.type("chat-input", text);
    await this.press("Enter");
  }

  async openChat(): Promise<void> {
    const expanded = await this.page.$(`${byTestId("chat-toggle")}[aria-expanded=true]`);
    if (!expanded) await this.click("chat-toggle");
  }

  /** Waits for an element with the given text. */
  async reads(testId: string, text: string): Promise<void> {
    await expect
      .poll(
        () => this.page.$$eval(byTestId(testId), (elements) => elements.map((e) => e.textContent).join("\n")),
        PATIENCE,
      )
      .toContain(text);
  }

  /** Waits until a participant's tile has the given attribute value. */
  async seesTile(of: Person, attribute: string, value: string): Promise<void> {
    await this.page.waitForSelector(`${byTestId("tile")}[data-participant-name="${of.name}"][${attribute}="${value}"]`);
  }

  /** Waits until exactly these participants are heard, then checks the next audio window for unexpected tones. */
  async hears(...people: Person[]): Promise<void> {
    const tones = people.map(({ tone }) => tone).sort((a, b) => a - b);
    const heard = () => this.page.evaluate(() => window.instrument.heard());
    await expect.poll(heard, { ...PATIENCE, message: `${this.name} hears` }).toEqual(tones);
    expect(await strangers(heard, tones), `${this.name} hears unexpected tones`).toEqual([]);
  }

  /**
   * Waits until most of the speakers' packets arrive merged in pairs, as for non-speakers in a large room, and the
   * browser plays them for half a second without concealment.
   */
  async getsMergedSound(...speakers: Person[]): Promise<void> {
    const stats = () => this.page.evaluate(() => window.instrument.stats());
    const share = sharesOfPackets([
      stats,
      ...speakers.map(
        ({ page }) =>
          () =>
            page.evaluate(() => window.instrument.stats()),
      ),
    ]);
    let before = await stats();
    const played = async () => {
      const [packets, after] = [await share(), await stats()];
      const more = (name: keyof AudioStats) => after[name] - before[name];
      const all = {
        merged: packets < 0.75,
        played: more("totalSamplesReceived") > 0,
        madeUp: more("concealedSamples") - more("silentConcealedSamples"),
      };
      before = after;
      return all;
    };
    await expect
      .poll(played, { ...PATIENCE, interval: 500, message: `audio received by ${this.name}` })
      .toEqual({ merged: true, played: true, madeUp: 0 });
  }

  /** Waits until moving video of exactly these participants is visible. */
  async sees(...people: Person[]): Promise<void> {
    const pictures = people.map(({ picture }) => picture).sort();
    const seen = () => this.page.evaluate(() => window.videoInstrument.seen());
    await expect.poll(seen, { ...PATIENCE, message: `${this.name} sees` }).toEqual(pictures);
  }
}

function byTestId(testId: string): string {
  return `[data-testid="${testId}"]`;
}
