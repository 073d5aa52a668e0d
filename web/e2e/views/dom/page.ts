import type { Script } from "node:vm";
import { userEvent, type UserEvent } from "@testing-library/user-event";
import { CookieJar, JSDOM, VirtualConsole, type DOMWindow } from "jsdom";
import { FakeDevices } from "../../../client/test/fakes/browser.ts";
import { installDevices } from "./devices.ts";
import { installLayout } from "./layout.ts";
import { Locator } from "./locator.ts";
import { Network } from "./network.ts";
import { installTopLayer } from "./top-layer.ts";

const STORAGES = ["localStorage", "sessionStorage"] as const;

export interface PageOptions {
  readonly app: Script;
  readonly origin: string;
  readonly locale: string;
  /** Receives console errors and warnings, and uncaught exceptions. */
  readonly report: (problem: unknown) => void;
}

/** Replaces `window.close()`, which removes the document from under the page's pending promises. */
function endTimersOnUnload(window: DOMWindow, unloaded: AbortSignal): void {
  for (const [start, stop] of [
    ["setTimeout", "clearTimeout"],
    ["setInterval", "clearInterval"],
    ["requestAnimationFrame", "cancelAnimationFrame"],
  ] as const) {
    const startTimer = window[start] as (...args: unknown[]) => number;
    const timers: number[] = [];
    window[start] = (...args: unknown[]) => {
      if (unloaded.aborted) return 0;
      const timer = startTimer(...args);
      timers.push(timer);
      return timer;
    };
    unloaded.addEventListener("abort", () => timers.forEach((timer) => window[stop](timer)));
  }
}

/** One load of the app. */
interface Load {
  readonly window: DOMWindow;
  readonly user: UserEvent;
  readonly unload: AbortController;
}

/** A browser profile with one tab, which runs the built app in jsdom. As a locator, it is the whole document. */
export class Page extends Locator {
  readonly network: Network;
  readonly devices = new FakeDevices();
  /** What the next load finds in its storage. Unloading sets it. */
  readonly stored: Record<(typeof STORAGES)[number], Record<string, unknown>> = {
    localStorage: {},
    sessionStorage: {},
  };
  /** Properties of `navigator` at the next load, such as a phone's user agent. */
  navigator: Record<string, unknown> = {};
  blocksWebRTC = false;
  readonly #options: PageOptions;
  #load: Load | undefined;

  constructor(options: PageOptions) {
    super(
      "page",
      () => [this.window.document.documentElement],
      () => this.#loaded.user,
    );
    this.#options = options;
    this.network = new Network(options.origin, new CookieJar());
  }

  get window(): DOMWindow {
    return this.#loaded.window;
  }

  get #loaded(): Load {
    if (!this.#load) throw new Error("the page is not loaded");
    return this.#load;
  }

  /** Types into the focused element, in the notation of https://testing-library.com/docs/user-event/keyboard. */
  type(keys: string): Promise<void> {
    return this.#loaded.user.keyboard(keys);
  }

  /** Loads a URL or a path. The storage and the cookies stay. */
  async goto(url: string): Promise<void> {
    this.close();
    const { app, origin, locale, report } = this.#options;
    const response = await this.network.fetch(url);
    const dom = new JSDOM(await response.text(), {
      url: new URL(url, origin).href,
      runScripts: "outside-only",
      pretendToBeVisual: true,
      virtualConsole: new VirtualConsole().on("error", report).on("warn", report).on("jsdomError", report),
    });
    const { window } = dom;
    const user = userEvent.setup({ document: window.document, pointerEventsCheck: 0 });
    this.#load = { window, user, unload: new AbortController() };
    for (const storage of STORAGES) Object.assign(window[storage], this.stored[storage]);
    for (const [name, value] of Object.entries({ languages: [locale], ...this.navigator }))
      Object.defineProperty(window.navigator, name, { value });
    Object.assign(window, { Headers, TextDecoder, TextEncoder, structuredClone });
    Object.assign(window.crypto, { subtle: crypto.subtle });
    endTimersOnUnload(window, this.#load.unload.signal);
    installLayout(window);
    installTopLayer(window);
    installDevices(window, this.devices, () => this.blocksWebRTC);
    this.network.install(window, this.#load.unload.signal);
    app.runInContext(dom.getInternalVMContext());
  }

  reload(): Promise<void> {
    return this.goto(this.window.location.href);
  }

  /** Unloads the app, if it is loaded. */
  close(): void {
    if (!this.#load) return;
    const { window, unload } = this.#load;
    this.#load = undefined;
    window.dispatchEvent(new window.Event("pagehide"));
    for (const storage of STORAGES) this.stored[storage] = { ...window[storage] };
    unload.abort();
    this.network.disconnect(1001);
  }
}
