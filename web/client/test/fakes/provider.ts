import { createElement, type ReactNode } from "react";
import { afterEach, beforeEach, vi } from "vitest";
import type { Participant } from "../../src/core/protocol.js";
import { sleep } from "../../src/core/sleep.js";
import * as Hubbub from "../../src/react/index.js";
import { fakeBrowser, FakeTrack, type FakeBrowser } from "./browser.js";
import { perform, strictRoot } from "./react.js";
import { FakeServer } from "./server.js";

/** A component that calls a hook, and the hook's latest result. */
export function probe<T>(hook: () => T): { element: ReactNode; current: T } {
  const Probe = () => void (result.current = hook());
  const result = { element: createElement(Probe), current: undefined as T };
  return result;
}

/** A page with a `HubbubProvider` and its server, both new for each test. Call it at the top of a test file. */
export function providerPage() {
  let render: (tree: ReactNode) => Promise<void>;
  let version = 1;
  const page = {
    server: undefined as unknown as FakeServer,
    browser: undefined as unknown as FakeBrowser,
    /** The next device that opens. */
    microphone: undefined as unknown as FakeTrack,
    props: {} as Partial<Hubbub.HubbubProviderProps>,
    show: (...probes: { element: ReactNode }[]) => {
      const props = { url: "https://voice.example", name: "Ann", ...page.props };
      return render(createElement(Hubbub.HubbubProvider, props, ...probes.map(({ element }) => element)));
    },
    notify: (method: string, params: object, milliseconds?: number) =>
      perform(() => page.server.connection.notify(method, params), milliseconds),
    count: (method: string) => page.server.connections.reduce((sum, one) => sum + one.count(method), 0),
    last: (method: string) => page.server.connection.last(method)?.params,
    /** Changes the local participant, as a host does. */
    update: (change: Partial<Participant>) =>
      page.notify("participant_updated", { version: ++version, participant: { ...page.server.self, ...change } }),
    /** The user's role in each room. They are a speaker in the others. */
    roles: {} as Record<string, Participant["role"]>,
    /** Each device takes this long to open, as behind a permission prompt. */
    promptFor(milliseconds: number) {
      const { devices } = page.browser;
      const open = devices.getUserMedia.bind(devices);
      devices.getUserMedia = (wanted) => sleep(milliseconds).then(() => open(wanted));
    },
  };

  beforeEach(() => {
    vi.useFakeTimers();
    const [browser, server, microphone] = [fakeBrowser(), new FakeServer(), new FakeTrack()];
    Object.assign(page, { browser, server, microphone, props: {}, roles: {} });
    browser.devices.next = microphone;
    server.answers["join"] = (request) => {
      const name = String(request.params["room"]);
      const self = { ...server.self, role: page.roles[name] ?? "speaker", muted: request.params["muted"] === true };
      version = 1;
      return {
        result: { ...server.joined(request), participant: self, room: { ...server.room, name, participants: [self] } },
      };
    };
    render = strictRoot();
    const stored = new Map<string, string>();
    vi.stubGlobal("sessionStorage", { getItem: (key: string) => stored.get(key), setItem: stored.set.bind(stored) });
  });

  afterEach(async () => {
    await render(null);
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });

  return page;
}
