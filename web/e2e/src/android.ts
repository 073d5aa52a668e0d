/**
 * The Android profile: Chromium with the behaviors that Chrome has on a phone whose screen is off.
 *
 * - A page is really hidden, behind another tab. Playwright keeps the pages of a browser that it has launched visible.
 * - A hidden page freezes once it has been inaudible for a while: the feature `stop-in-background`, which is on by default
 *   only there (third_party/blink/common/features.cc). Its delay is 1 s instead of 60 s. Before it, a page counts as
 *   audible for 30 s after its last sound (`kRecentAudioDelay` in page_scheduler_impl.h), which nothing can shorten.
 * - The microphone of a hidden page delivers zeros, without an event (crbug.com/445356777).
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type Browser, type BrowserContext, chromium, expect, type Page } from "@playwright/test";
import { CHROMIUM, CHROMIUM_SHELL_ARGS } from "./browsers.ts";

const ANDROID_USER_AGENT =
  "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36";

/** With this one, Hubbub does nothing against what the profile models. */
export const DESKTOP_USER_AGENT =
  "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36";

const FREEZING = "--enable-features=stop-in-background:DelayForBackgroundTabFreezingMills/1000";

export interface PhoneOptions {
  userAgent?: string;
  /** If false, hidden pages keep running. */
  freezes?: boolean;
}

/** A phone with one page. It is a browser process of its own. */
export class AndroidPhone {
  #lockScreen: Page | undefined;

  private constructor(
    private readonly process: ChildProcess,
    private readonly browser: Browser,
    private readonly profile: string,
  ) {}

  static async start({ userAgent = ANDROID_USER_AGENT, freezes = true }: PhoneOptions = {}): Promise<AndroidPhone> {
    const profile = mkdtempSync(join(tmpdir(), "hubbub-android-"));
    const own = ["--headless", "--remote-debugging-port=0", `--user-data-dir=${profile}`, "--lang=en-GB"];
    const process = spawn(
      CHROMIUM,
      [...CHROMIUM_SHELL_ARGS, ...own, ...(freezes ? [FREEZING] : []), `--user-agent=${userAgent}`, "about:blank"],
      {
        stdio: ["ignore", "ignore", "pipe"],
      },
    );
    const browser = await chromium.connectOverCDP(await devToolsAddress(process), { noDefaults: true });
    return new AndroidPhone(process, browser, profile);
  }

  get context(): BrowserContext {
    return this.browser.contexts()[0]!;
  }

  /** Hides the page, and silences its microphone. */
  async lock(page: Page): Promise<void> {
    this.#lockScreen ??= await this.context.newPage();
    await this.#lockScreen.bringToFront();
    await expect.poll(() => page.evaluate(() => document.visibilityState)).toBe("hidden");
    await page.evaluate(() => window.instrument.setTalking(false));
  }

  async unlock(page: Page): Promise<void> {
    await page.bringToFront();
    await page.evaluate(() => window.instrument.setTalking(true));
  }

  /** Waits until the browser freezes a hidden page whose last sound ends later than any that has played so far. */
  async waitForFreezing(): Promise<void> {
    const control = await this.context.newPage();
    const frozen = control.waitForEvent("console", { predicate: (line) => line.text() === "frozen", timeout: 120_000 });
    await control.evaluate(async () => {
      document.addEventListener("freeze", () => console.log("frozen"));
      const audio = new AudioContext();
      const tone = new OscillatorNode(audio);
      tone.connect(audio.destination);
      tone.start();
      tone.stop(2);
      await new Promise((resolve) => tone.addEventListener("ended", resolve));
      await audio.close();
    });
    await this.#lockScreen!.bringToFront();
    await frozen;
  }

  async stop(): Promise<void> {
    const exited = once(this.process, "exit");
    const session = await this.browser.newBrowserCDPSession();
    await session.send("Browser.close").catch(() => undefined); // the connection may close before the answer
    await exited;
    rmSync(this.profile, { recursive: true, force: true, maxRetries: 10 });
  }
}

async function devToolsAddress(process: ChildProcess): Promise<string> {
  for await (const line of createInterface(process.stderr!)) {
    const address = /^DevTools listening on (\S+)/u.exec(line)?.[1];
    if (!address) continue;
    setImmediate(() => process.stderr!.resume()); // a full pipe would block the browser
    return address;
  }
  throw new Error("Chromium exited before it listened");
}
