import type { Browser, Page } from "puppeteer-core";
import { BLOCK_WEBRTC } from "../src/block-webrtc.ts";
import { instrumentScript } from "../src/instrument.ts";
import { SLOW_DISPLAY } from "../src/slow-display.ts";
import { TONES } from "../src/tones.ts";
import { Link, type Protocol } from "./link.ts";
import { PROBE } from "./probe.ts";
import { type Role, settings } from "./settings.ts";
import type { Devices } from "./sound-card.ts";
import { type Camera, cameraScript, screenScript, speechScript } from "./sources.ts";

/** The only way that a participant's firewall leaves their media, besides the WebSocket. */
export type Transport = "udp" | "turn" | "websocket";
/** For `--turn-listen`. It is free in the network namespace. */
export const TURN_PORT = 3_478;

/** What a participant does in a call. */
export interface Part {
  role?: Role;
  /** Whether they are behind the emulated link. Exactly one participant is. */
  linked?: boolean;
  /** A tone never pauses, so it keeps its bitrate and shows every gap. Without a voice, they are muted. */
  voice?: "speech" | "tone" | "microphone";
  /** Their place on the sound card, which gives them a browser of their own with real audio devices. */
  jack?: Devices;
  transport?: Transport;
  /** An X display for that browser's window. Its tabs can then be hidden, and are throttled as a user's are. */
  display?: string;
  /** The app's settings, by name. */
  preferences?: Record<string, unknown>;
  /** The limit on audio slots that the app receives. */
  slots?: number;
  camera?: Camera;
  /** Pages of text, or a scene like a camera's that is shared as Smooth motion. */
  screen?: true | Camera;
  /** Whether they display video at full size. Other windows are small, to save CPU. */
  watches?: boolean;
}

export interface Participant extends Part {
  name: string;
  page: Page;
}

/** Connects participants whose pages are still blank. Resolves once they send what their parts say. */
export type Connect = (participants: Participant[], link: Link) => Promise<void>;

declare global {
  interface Window {
    portAcrossLink(protocol: Protocol, port: number): Promise<number>;
    /** The last counters of voice over a WebSocket, and the seconds that its worklet has run. */
    worklet?: { played: number; concealed: number; seconds: number };
  }
}

/** The pages and the link of one call, through Hubbub or direct. */
export class Call {
  readonly link = new Link();
  readonly participants: Participant[] = [];

  constructor(
    readonly kind: "hubbub" | "direct",
    private readonly browserFor: (part: Part) => Promise<Browser>,
    private readonly connect: Connect,
    readonly serverProcess?: number,
  ) {}

  /** Starts the call on a clean link, and returns the participants' pages by name. */
  async start<Name extends string>(parts: Record<Name, Part>): Promise<Record<Name, Page>> {
    for (const [name, part] of Object.entries<Part>(parts)) {
      this.participants.push({ ...part, name, page: await this.open(part) });
    }
    await this.connect(this.participants, this.link);
    return Object.fromEntries(this.participants.map(({ name, page }) => [name, page])) as Record<Name, Page>;
  }

  async close(): Promise<void> {
    await Promise.all(this.participants.map(({ page }) => page.browserContext().close()));
    this.link.close();
  }

  private async open(part: Part): Promise<Page> {
    const { linked, voice, camera, screen, watches, slots, jack, transport, preferences = {} } = part;
    const page = await (await (await this.browserFor(part)).createBrowserContext()).newPage();
    page.setDefaultTimeout(60_000);
    page.on("pageerror", (error) => console.error(`uncaught in a page: ${String(error)}`));
    await page.setViewport(watches ? { width: 1440, height: 900 } : { width: 800, height: 450 });
    const scripts = [SLOW_DISPLAY, instrumentScript([TONES[4 * this.participants.length]!]), PROBE];
    if (voice === "speech") scripts.push(await speechScript());
    if (voice === "microphone") scripts.push("delete navigator.mediaDevices.getUserMedia;"); // the instrument's
    for (const [name, value] of Object.entries(preferences))
      scripts.push(`localStorage["hubbub.preference.${name}"] = ${JSON.stringify(JSON.stringify(value))};`);
    if (slots) scripts.push(`(${limitSlots.toString()})(${slots});`);
    if (camera) scripts.push(cameraScript(camera));
    if (screen) scripts.push(screenScript(screen));
    // The instrument's detour through an element would add delay and CPU time.
    if (jack) scripts.push(`delete AudioWorkletNode.prototype.connect; (${watchWorklet.toString()})();`);
    if (transport === "websocket") scripts.push(BLOCK_WEBRTC);
    else if (transport === "turn") {
      const port = linked ? await this.link.portFor("tcp", settings.mediaIP, TURN_PORT) : TURN_PORT;
      scripts.push(`(${relayThrough.toString()})(${port});`);
    } else if (linked) {
      await page.exposeFunction("portAcrossLink", (protocol: Protocol, port: number) =>
        this.link.portFor(protocol, settings.mediaIP, port),
      );
      scripts.push(`(${routeAcrossLink.toString()})(${JSON.stringify(settings.mediaIP)});`);
    }
    // The initial blank document has no media devices.
    await page.evaluateOnNewDocument(`if (navigator.mediaDevices) { ${scripts.join("\n")} }`);
    return page;
  }
}

/** Serialized into the page: lowers `limits.slots` in the response to `connect`. */
function limitSlots(slots: number): void {
  const { parse } = JSON;
  JSON.parse = (...given) => {
    const message = parse(...given) as { result?: { limits?: { slots: number } } } | null;
    if (message?.result?.limits) message.result.limits.slots = slots;
    return message;
  };
}

/** Serialized into the page: sets `window.worklet`. */
function watchWorklet(): void {
  window.AudioWorkletNode = class extends AudioWorkletNode {
    constructor(...given: ConstructorParameters<typeof AudioWorkletNode>) {
      super(...given);
      let seconds = 0;
      this.port.addEventListener("message", ({ data }: MessageEvent<{ counters?: Window["worklet"] }>) => {
        if (data.counters) window.worklet = { ...data.counters, seconds: ++seconds };
      });
    }
  };
}

/** Serialized into the page: allows only the TURN server, and reaches it at a port. */
function relayThrough(port: number): void {
  const relayed = ({ iceServers = [], ...rest }: RTCConfiguration = {}): RTCConfiguration => ({
    ...rest,
    iceTransportPolicy: "relay",
    iceServers: iceServers.map((server) => ({
      ...server,
      urls: [server.urls].flat().map((url) => url.replace(/:\d+\?/, `:${port}?`)),
    })),
  });
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(relayed(configuration));
    }

    override setConfiguration(configuration?: RTCConfiguration): void {
      super.setConfiguration(relayed(configuration));
    }
  };
}

/** Serialized into the page: replaces every remote ICE candidate with one that leads across the link. */
function routeAcrossLink(host: string): void {
  // The server's ports are kept, so that a later answer is applied without a detour through the test.
  const known = sessionStorage as Record<string, string | undefined>;
  const reroute = async (line: string) => {
    if (!line.startsWith("a=candidate:")) return line;
    const fields = line.split(" "); // foundation, component, transport, priority, address, port, ...
    const [protocol, far] = [fields[2]!.toLowerCase() as Protocol, Number(fields[5])];
    const port = (known[`${protocol} ${far}`] ??= String(await window.portAcrossLink(protocol, far)));
    return [...fields.slice(0, 4), host, port, ...fields.slice(6)].join(" ");
  };
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override async setRemoteDescription({ type, sdp = "" }: RTCSessionDescriptionInit): Promise<void> {
      const lines = await Promise.all(sdp.split("\r\n").map(reroute));
      return super.setRemoteDescription({ type, sdp: lines.join("\r\n") });
    }
  };
}
