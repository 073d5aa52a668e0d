import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import type { Script } from "node:vm";
import { WebSocket } from "ws";
import { accessToken } from "../src/access-token.ts";
import type { Server } from "../src/server.ts";
import { Device, ModelStorage } from "./device.ts";
import { ModelDocument, type DocumentOptions } from "./document.ts";
import type { Addressee, Page, PageKind } from "./page.ts";

/** Each user's devices, and the pages that are open on them. */
const CAST: Record<string, Record<string, PageKind[]>> = {
  ada: { laptop: ["app", "app"], phone: ["react"] },
  ben: { laptop: ["app", "library"], phone: ["element"] },
  cem: { laptop: ["react"], phone: ["element with client"] },
  dee: { laptop: ["app", "element"], phone: ["react"] },
};
/** The user whose token has the role `listener`. */
const LISTENER = "dee";

/** A browser tab, which outlives its page loads. */
export class Tab {
  document: ModelDocument;
  /** The user has placed or answered a call here. */
  tookCall = false;
  /** The tab was in voice during a long sleep, and the user has not touched it since. */
  overslept = false;
  /** The user has done something here that may have muted them, or has slept for long. */
  mayBeMuted = false;

  constructor(
    readonly name: string,
    readonly options: DocumentOptions,
  ) {
    this.document = new ModelDocument(options);
  }

  get device(): Device {
    return this.options.device;
  }

  get page(): Page {
    return this.document.page;
  }

  /** `fresh`: the user closes the tab and opens another. */
  reload(fresh: boolean): void {
    this.document.unload();
    if (fresh) Object.assign(this.options, { storage: new ModelStorage() });
    if (fresh) this.tookCall = this.mayBeMuted = false;
    this.document = new ModelDocument(this.options);
  }
}

/** The users of one run, with names and rooms that no other run on the server has. */
export class World {
  readonly users: string[] = [];
  readonly rooms: string[];
  readonly devices: Device[] = [];
  readonly tabs: Tab[] = [];
  /** What was typed, by whom, and for whom according to the composer. */
  readonly typed = new Map<string, { readonly by: string; readonly to: Addressee }>();
  /** Messages that have reached anybody else. */
  readonly leaks: string[] = [];
  /** The number of typed messages that have reached another user. */
  arrivals = 0;
  /** The number of calls whose caller hung up while they were being answered. */
  endedWhileAnswered = 0;
  /** The users who have never been allowed to speak, nor taken a call. */
  readonly onlyListened = new Set<string>();
  /** The users who have used the camera's own button. */
  readonly choseCamera = new Set<string>();

  constructor(
    readonly server: Server,
    script: Script,
    run: number,
  ) {
    this.rooms = ["den", "games"].map((room) => `${room}-${run}`);
    for (const [name, devices] of Object.entries(CAST)) {
      const user = `${name}-${run}`;
      const token = accessToken(user, user, name === LISTENER ? "listener" : "speaker");
      this.users.push(user);
      if (name === LISTENER) this.onlyListened.add(user);
      for (const [deviceName, kinds] of Object.entries(devices)) {
        const device = new Device(`${name}'s ${deviceName}`, user);
        this.devices.push(device);
        for (const [i, kind] of kinds.entries()) {
          const location = new URL(`http://127.0.0.1:${server.port}`);
          const received = (text: string, room: string | undefined) => this.#received(user, text, room);
          const options = { device, kind, script, token, location, storage: new ModelStorage(), received };
          this.tabs.push(new Tab(`${device.name}, tab ${i + 1} (${kind})`, options));
        }
      }
    }
  }

  tabsOn(device: Device): Tab[] {
    return this.tabs.filter((tab) => tab.device === device);
  }

  disconnect(device: Device): void {
    for (const { document } of this.tabsOn(device)) for (const socket of document.sockets) socket.cut();
  }

  /** Wakes a device and restores its network. */
  restore(device: Device): void {
    device.asleep = false;
    device.online = true;
    for (const { document } of this.tabsOn(device)) {
      document.wake();
      document.dispatch("online");
    }
  }

  /** Resolves once nothing has been in flight for a moment. Pages may still have timers. */
  async quiet(): Promise<void> {
    for (let calm = 0; calm < 3;) {
      await delay(3);
      calm = this.tabs.some(({ document }) => document.isBusy) ? 0 : calm + 1;
    }
  }

  /** Has a host enter a room, send one request about a user there, and leave. */
  async moderate(room: string, user: string, request: (participant: string) => [string, object]): Promise<void> {
    const socket = new WebSocket(`ws://127.0.0.1:${this.server.port}/v1/signal`, "hubbub.v1");
    await once(socket, "open");
    type Result = { room?: { participants: { id: string; user: string }[] } };
    const call = (method: string, params: object) =>
      new Promise<Result | undefined>((resolve) => {
        socket.addEventListener("message", ({ data }: MessageEvent<string>) => {
          const frame = JSON.parse(data) as { id?: string; result?: Result };
          if (frame.id === method) resolve(frame.result);
        });
        socket.send(JSON.stringify({ jsonrpc: "2.0", id: method, method, params }));
      });
    await call("connect", { token: accessToken("host", "host", "host") });
    const target = (await call("join", { room }))?.room?.participants.find((one) => one.user === user);
    if (target) await call(...request(target.id));
    socket.close(1000);
  }

  close(): void {
    for (const { document } of this.tabs) document.unload();
  }

  #received(user: string, frame: string, room: string | undefined): void {
    for (const [text, { by, to }] of this.typed) {
      if (user === by || !frame.includes(text)) continue;
      if ("user" in to ? to.user === user : to.room === room) this.arrivals++;
      else this.leaks.push(`${text} was typed for ${JSON.stringify(to)}, and reached ${user} in ${room}`);
    }
  }
}
