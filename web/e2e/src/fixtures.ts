import { test as base, type BrowserContext } from "@playwright/test";
import { AndroidPhone, type PhoneOptions } from "./android.ts";
import type { Conditions } from "./bottleneck.ts";
import { instrumentScript } from "./instrument.ts";
import { Person } from "./person.ts";
import { PICTURES } from "./pictures.ts";
import { Proxy } from "./proxy.ts";
import { imitateSafari } from "./safari.ts";
import { SDKPerson } from "./sdk-person.ts";
import { type Bundle, bundleSDK, serveSDKPage } from "./sdk-page.ts";
import { Server, type ServerOptions } from "./server.ts";
import { SLOW_DISPLAY } from "./slow-display.ts";
import { SlowLine } from "./slow-line.ts";
import { TONES } from "./tones.ts";
import { type CameraOptions, SMALL_CAMERA, videoInstrumentScript } from "./video-instrument.ts";
import { Watch } from "./watch.ts";

export { expect } from "@playwright/test";

export interface PersonOptions {
  /** The origin to load the app from. Defaults to the server's. */
  origin?: string;
  locale?: string;
  colorScheme?: "light" | "dark";
  viewport?: { width: number; height: number };
  /** If false, the browser denies microphone access. */
  microphone?: boolean;
  /** If false, the browser denies camera access. */
  camera?: boolean;
  /** An access token to include in the link. */
  token?: string;
  /** Whether the browser has the Safari profile. Defaults to the `safari` option. */
  safari?: boolean;
  /** Whether the device has a touch screen. */
  touch?: boolean;
  /** The browser to use, as it is. Only `origin` and `token` apply. */
  phone?: AndroidPhone;
}

export interface SDKPersonOptions {
  /** Overrides for the fake camera, such as a higher resolution or frame rate. */
  camera?: Partial<CameraOptions>;
  /** The server to connect to. Defaults to the test's server. */
  server?: Server;
  /** Conditions of an emulated link to the server's media ports. Without it, media goes direct. */
  line?: { down?: Conditions; up?: Conditions };
  /** Whether HTTP uploads share that link. */
  sharesLine?: boolean;
}

interface TestFixtures {
  /** A room that no other test uses. */
  room: string;
  /** Creates a web app user with their own browser profile and tone. */
  person: (name: string, options?: PersonOptions) => Promise<Person>;
  /** Creates a user on a page that loads only the SDK. */
  sdkPerson: (name: string, options?: SDKPersonOptions) => Promise<SDKPerson>;
  /** Starts a browser with the Android profile; see `src/android.ts`. */
  phone: (options?: PhoneOptions) => Promise<AndroidPhone>;
  /** Whether all browsers have the Safari profile; see `src/safari.ts`. */
  safari: boolean;
  /** Options for a dedicated server, instead of the one shared by a worker's tests. */
  serverOptions: ServerOptions | undefined;
  server: Server;
}

export interface WorkerFixtures {
  /** Whether pages render at the full frame rate, as in measurements. */
  fastDisplay: boolean;
  sharedServer: Server;
  sdk: Bundle;
}

/** Fixtures used only by the fixtures above. */
interface Internals {
  watches: Watch[];
  contexts: BrowserContext[];
  /** Allocates tones that are unique within the test. */
  voices: (count: number) => number[];
  /** Allocates video patterns that are unique within the test. */
  pictures: (count: number) => string[];
  lines: SlowLine[];
  proxies: Proxy[];
}

let rooms = 0;

export const test = base.extend<TestFixtures & Internals, WorkerFixtures>({
  sharedServer: [
    async ({}, use) => {
      const server = await Server.start();
      server.isShared = true;
      await use(server);
      await server.stop();
    },
    { scope: "worker" },
  ],
  sdk: [async ({}, use) => use(await bundleSDK()), { scope: "worker" }],
  fastDisplay: [false, { scope: "worker", option: true }],

  safari: [false, { option: true }],
  serverOptions: [undefined, { option: true }],
  server: async ({ serverOptions, sharedServer }, use, info) => {
    const server = serverOptions ? await Server.start(serverOptions) : sharedServer;
    const before = server.log.length;
    await use(server);
    if (serverOptions) await server.stop();
    if (info.status !== info.expectedStatus) {
      await info.attach("server", { body: server.log.slice(before), contentType: "text/plain" });
      console.log(`--- server\n${server.log.slice(before)}`);
    }
  },

  room: async ({}, use) => use(`room-${process.pid}-${++rooms}`),

  // Checks that apply to every page of every test.
  watches: async ({}, use, info) => {
    const watches: Watch[] = [];
    await use(watches);
    if (info.status !== info.expectedStatus) {
      for (const [i, watch] of watches.entries()) {
        if (watch.console.length > 0) console.log(`--- console of page ${i + 1}\n${watch.console.join("\n")}`);
      }
    }
    const problems = watches.flatMap((watch) => watch.problems);
    if (problems.length > 0) throw new Error(`unexpected page errors or requests:\n${problems.join("\n")}`);
  },
  voices: async ({}, use) => use(dealer(TONES, "tones")),
  pictures: async ({}, use) => use(dealer(PICTURES, "pictures")),
  lines: async ({}, use) => {
    const lines: SlowLine[] = [];
    await use(lines);
    await Promise.all(lines.map((line) => line.stop()));
  },
  proxies: async ({}, use) => {
    const proxies: Proxy[] = [];
    await use(proxies);
    await Promise.all(proxies.map((proxy) => proxy.stop()));
  },
  // Closes pages before their proxies.
  contexts: async ({ proxies: _ }, use) => {
    const contexts: BrowserContext[] = [];
    await use(contexts);
    await Promise.all(contexts.map((context) => context.close()));
  },

  phone: async ({}, use) => {
    const phones: AndroidPhone[] = [];
    await use(async (options) => {
      const phone = await AndroidPhone.start(options);
      phones.push(phone);
      return phone;
    });
    await Promise.all(phones.map((phone) => phone.stop()));
  },

  person: async ({ browser, server, watches, contexts, voices, pictures, fastDisplay, safari }, use) => {
    await use(async (name, options = {}) => {
      const [tones, [screenTone], cameras, [screen]] = [voices(2), voices(1), pictures(2), pictures(1)];
      const origin = options.origin ?? server.url;
      const context =
        options.phone?.context ??
        (await browser.newContext({
          permissions: (["microphone", "camera"] as const).filter((device) => options[device] !== false),
          locale: options.locale ?? "en-GB",
          colorScheme: options.colorScheme ?? "light",
          viewport: options.viewport ?? { width: 920, height: 640 },
          hasTouch: options.touch ?? false,
          reducedMotion: "reduce",
        }));
      if (!options.phone) contexts.push(context);
      const watch = new Watch(context, origin);
      watches.push(watch);
      if (!fastDisplay) await context.addInitScript({ content: SLOW_DISPLAY });
      await context.addInitScript({ content: instrumentScript(tones) });
      const shown = { cameras, screen: screen!, screenTone: screenTone!, camera: SMALL_CAMERA };
      await context.addInitScript({ content: videoInstrumentScript(shown) });
      if (options.safari ?? safari) await imitateSafari(context);
      return new Person(
        await context.newPage(),
        name,
        { tones, screenTone: screenTone!, cameras, screen: screen! },
        origin,
        watch,
        options.token,
      );
    });
  },

  sdkPerson: async (
    { browser, server: usual, watches, contexts, voices, pictures, lines, proxies, sdk, safari },
    use,
  ) => {
    await use(async (name, options = {}) => {
      const server = options.server ?? usual;
      const [[tone, screenTone], [picture, screen]] = [voices(2), pictures(2)];
      // Chromium does not treat a page fulfilled by the test as local.
      const context = await browser.newContext({ permissions: ["microphone", "camera", "local-network-access"] });
      contexts.push(context);
      await context.addInitScript({ content: instrumentScript([tone!]) });
      const shown = {
        cameras: [picture!],
        screen: screen!,
        screenTone: screenTone!,
        camera: { ...SMALL_CAMERA, ...options.camera },
      };
      await context.addInitScript({ content: videoInstrumentScript(shown) });
      if (safari) await imitateSafari(context);
      let line: SlowLine | undefined;
      if (options.line) {
        line = await SlowLine.between(context, server.mediaPorts);
        lines.push(line);
        line.shape(options.line);
      }
      const proxy = options.sharesLine ? await Proxy.start(server.port, line) : undefined;
      if (proxy) proxies.push(proxy);
      const origin = proxy?.url ?? server.url;
      const watch = new Watch(context, origin);
      watches.push(watch);
      const address = await serveSDKPage(context, origin, sdk);
      const page = await context.newPage();
      await page.goto(address);
      return new SDKPerson(
        page,
        name,
        { tone: tone!, screenTone: screenTone!, picture: picture!, screenPicture: screen! },
        watch,
        line,
      );
    });
  },
});

/** Returns an allocator that hands out each item once. */
function dealer<T>(things: readonly T[], what: string): (count: number) => T[] {
  let given = 0;
  return (count) => {
    if (given + count > things.length) throw new Error(`only ${things.length} ${what} are available`);
    return things.slice(given, (given += count));
  };
}
