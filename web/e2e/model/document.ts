import { setMaxListeners } from "node:events";
import { createContext, runInContext, type Script } from "node:vm";
import { FakeAudio, FakeMediaStream, FakeReceiver, FakeSender } from "../../client/test/fakes/browser.ts";
import { fakeWebAudio } from "../../client/test/fakes/websocket-voice.ts";
import type { Channel, Device, ModelStorage } from "./device.ts";
import { DeviceTrack, ModelConnection, ModelMediaSocket, type Attachment } from "./media.ts";
import type { OpenPage, Page, PageKind, Source } from "./page.ts";
import { ModelSocket } from "./socket.ts";

export interface DocumentOptions {
  readonly device: Device;
  readonly kind: PageKind;
  readonly script: Script;
  /** The tab's address, which outlives a reload like its storage. */
  readonly location: URL;
  readonly storage: ModelStorage;
  readonly token: string;
  readonly received: (text: string, room: string | undefined) => void;
}

/** One page load, in a JavaScript realm of its own. Every event reaches it through `deliver`. */
export class ModelDocument {
  readonly page: Page;
  readonly tracks: DeviceTrack[] = [];
  readonly connections: ModelConnection[] = [];
  readonly mediaSockets: ModelMediaSocket[] = [];
  readonly sockets: ModelSocket[] = [];
  /** The server will not resume the page's next session. */
  expired = false;
  readonly #device: Device;
  readonly #window = new EventTarget();
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #lastOffer = { sdp: "" };
  readonly #tickets = new Map<string, Attachment>();
  readonly #channels = new Set<Channel>();
  /** The events that wait for the device to wake. */
  readonly #missed = new Set<() => void>();
  #pending = 0;
  #gone = false;

  constructor(options: DocumentOptions) {
    const { device, script, kind, token } = options;
    this.#device = device;
    setMaxListeners(0, this.#window);
    const context = createContext(this.#globals(options));
    runInContext(
      `globalThis.window = globalThis.self = globalThis.parent = globalThis;
      { const { now } = Date; Date.now = () => now() + clockOffset(); }`,
      context,
    );
    script.runInContext(context);
    this.page = (context["openPage"] as OpenPage)(kind, token, () => this.#slowly(() => token));
  }

  get isBusy(): boolean {
    return this.#pending > 0 || this.sockets.some(({ isBusy }) => isBusy);
  }

  dispatch(type: string): void {
    this.#deliver(() => this.#window.dispatchEvent(new Event(type)));
  }

  wake(): void {
    for (const event of this.#missed) this.#deliver(event);
    this.#missed.clear();
  }

  /** Unloads the page. The browser then releases whatever it still has. */
  unload(): void {
    if (!this.#device.asleep) this.#window.dispatchEvent(new Event("pagehide"));
    this.#gone = true;
    for (const timer of this.#timers) clearTimeout(timer);
    for (const channel of this.#channels) this.#device.channels.delete(channel);
    for (const socket of this.sockets) if (socket.readyState < 2) socket.close(1001, "");
  }

  #deliver(event: () => void): void {
    this.#pending++;
    setImmediate(() => {
      this.#pending--;
      this.#run(event);
    });
  }

  #run(event: () => void): void {
    if (this.#gone) return;
    if (this.#device.asleep) this.#missed.add(event);
    else event();
  }

  /** Settles on the page as `work` does. */
  #relay<T>(work: Promise<unknown>, result: (value: never) => T): Promise<T> {
    this.#pending++;
    return new Promise((resolve, reject) => {
      void work
        .then(
          (value) => this.#deliver(() => resolve(result(value as never))),
          (error: Error) => this.#deliver(() => reject(error)),
        )
        .finally(() => this.#pending--);
    });
  }

  #slowly<T>(result: () => T): Promise<T> {
    return this.#relay(new Promise((resolve) => setTimeout(resolve, this.#device.lag)), result);
  }

  #capture(source: Source): Promise<FakeMediaStream> {
    if (source === "microphone") this.#device.allowsMicrophone = true;
    return this.#slowly(() => new FakeMediaStream([new DeviceTrack(source, this.tracks)]));
  }

  #timer(start: (work: () => void, delay: number) => NodeJS.Timeout) {
    return (work: (...args: unknown[]) => void, delay = 0, ...args: unknown[]) => {
      const event = () => this.#timers.has(timer) && work(...args);
      const timer = start(() => this.#run(event), delay);
      this.#timers.add(timer);
      return timer;
    };
  }

  #attached(offer: string, answer: string | undefined, to: Attachment): void {
    const connection = this.connections.find(({ id }) => offer.includes(id));
    if (connection) connection.attachment = to;
    const ticket = /a=websocket-ticket:(\S+)/.exec(answer ?? "")?.[1];
    if (ticket) this.#tickets.set(ticket, to);
  }

  #globals({ device, location, storage, received }: DocumentOptions): object {
    const deliver = (event: () => void) => this.#deliver(event);
    const clear = (timer: NodeJS.Timeout) => this.#timers.delete(timer) && clearTimeout(timer);
    const navigate = (_state: unknown, _title: string, to: string) => (location.href = new URL(to, location).href);
    /** Makes a function that can be called with `new`. */
    const constructor = <A extends unknown[]>(create: (...args: A) => object, all: object[] = []) =>
      function (...args: A) {
        return all[all.push(create(...args)) - 1];
      };
    const window = this.#window;
    const { globals: webAudio, speak } = fakeWebAudio();
    const openMedia = constructor(() => {
      const socket = new ModelMediaSocket(deliver, speak, this.#tickets);
      this.#timer(setInterval)(() => socket.tick(), 1_000);
      return socket;
    }, this.mediaSockets);
    const openSignaling = constructor(
      (url: string, protocol: string) =>
        new ModelSocket(url, protocol, {
          deliver,
          received,
          isOnline: () => device.online,
          hasExpired: () => this.expired && !(this.expired = false),
          lastOffer: this.#lastOffer,
          attached: (offer, answer, to) => this.#attached(offer, answer, to),
        }),
      this.sockets,
    );
    const openSocket = (url: string, protocol: string) =>
      (protocol === "hubbub.media.v1" ? openMedia() : openSignaling(url, protocol))!;
    return {
      ...{ AbortController, AbortSignal, Event, EventTarget, CustomEvent, URL, URLSearchParams, Headers, Blob },
      ...{ TextEncoder, TextDecoder, atob, btoa, crypto, performance, queueMicrotask, structuredClone, console },
      ...{ location, sessionStorage: storage, localStorage: device.storage, isSecureContext: true },
      ...{ MediaStream: FakeMediaStream, RTCRtpReceiver: FakeReceiver, RTCRtpSender: FakeSender },
      HTMLMediaElement: FakeAudio,
      ...webAudio,
      // Only voice over a WebSocket gets one: see `bundlePages`.
      ...{ AudioContext: undefined, VoiceContext: webAudio.AudioContext },
      HTMLIFrameElement: class {},
      IntersectionObserver: constructor(() => ({ observe: () => {}, disconnect: () => {} })),
      history: { pushState: navigate, replaceState: navigate },
      clockOffset: () => device.clockOffset,
      addEventListener: window.addEventListener.bind(window),
      removeEventListener: window.removeEventListener.bind(window),
      dispatchEvent: window.dispatchEvent.bind(window),
      matchMedia: () => Object.assign(new EventTarget(), { matches: false }),
      setTimeout: this.#timer(setTimeout),
      setInterval: this.#timer(setInterval),
      clearTimeout: clear,
      clearInterval: clear,
      document: Object.assign(new EventTarget(), {
        ...{ visibilityState: "visible", hidden: false, hasFocus: () => true, querySelector: () => null },
        createElement: () => {
          FakeAudio.made = [];
          return Object.assign(new FakeAudio(), { style: {}, setAttribute: () => {} }); // react-dom probes these
        },
        body: { append: () => {} },
      }),
      navigator: {
        ...{ languages: ["en"], platform: "Linux", userAgent: "" },
        permissions: { query: () => Promise.resolve({ state: device.allowsMicrophone ? "granted" : "prompt" }) },
        mediaDevices: Object.assign(new EventTarget(), {
          getUserMedia: ({ video }: MediaStreamConstraints) => this.#capture(video ? "camera" : "microphone"),
          getDisplayMedia: () => this.#capture("screen"),
          enumerateDevices: () => Promise.resolve([]),
        }),
      },
      fetch: (url: string, init?: RequestInit) =>
        this.#relay(
          device.online ? fetch(new URL(url, location), init) : Promise.reject(new TypeError("offline")),
          (response: Response) => response,
        ),
      RTCPeerConnection: constructor(() => new ModelConnection(deliver, () => device.blocksWebRTC), this.connections),
      WebSocket: Object.assign(constructor(openSocket), { CONNECTING: 0, OPEN: 1 }),
      BroadcastChannel: constructor((name: string) => {
        const channel = Object.assign(new EventTarget(), {
          name,
          onmessage: null as ((event: Event) => void) | null,
          receive: (data: unknown) =>
            deliver(() => device.channels.has(channel) && channel.onmessage?.(Object.assign(new Event(""), { data }))),
          postMessage: (data: unknown) => {
            for (const other of device.channels)
              if (other !== channel && other.name === name) other.receive(structuredClone(data));
          },
          close: () => device.channels.delete(channel),
        });
        device.channels.add(channel);
        this.#channels.add(channel);
        return channel;
      }),
    };
  }
}
