// Code as it was written against earlier releases. `npm run check` compiles it, and the tests run it.
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type Aside, Asides, RoomList } from "../src/index.js";
import { fakeBrowser } from "./fakes/browser.js";

const offered = { id: "a1", from: { id: "u-ann", name: "Ann" }, to: ["u-bea"], people: [] };

/** A request function that is generic in its result, not in its method. */
function request<T>(method: string, _params: object, _options: { repeat: boolean }): Promise<T> {
  return Promise.resolve((method === "aside" ? { answer: "answer", aside: offered } : { answer: "answer" }) as T);
}

const transport = {
  request,
  notify: (_method: string, _params: object) => {},
  configuration: () => Promise.resolve({}),
  holdBack: () => undefined,
};

async function offerWhisper(asides: Asides, received: Aside[]): Promise<void> {
  asides.listens = true;
  asides.receive(offered);
  await vi.waitFor(() => expect(received.map(({ id }) => id)).toEqual(["a1"]));
  asides.connectionChanged();
}

beforeEach(() => void fakeBrowser());
afterEach(() => void vi.unstubAllGlobals());

it("reports an incoming voice whisper to `heard`", async () => {
  const received: Aside[] = [];
  await offerWhisper(new Asides({ ...transport, heard: (aside) => received.push(aside) }), received);
});

it("prefers `incoming` to `heard`", async () => {
  const received: Aside[] = [];
  const heard = vi.fn();
  await offerWhisper(new Asides({ ...transport, heard, incoming: (aside) => received.push(aside) }), received);
  expect(heard).not.toHaveBeenCalled();
});

it("calls `heard` as a method of its object", async () => {
  const parts = {
    ...transport,
    received: [] as Aside[],
    heard(aside: Aside) {
      this.received.push(aside);
    },
  };
  await offerWhisper(new Asides(parts), parts.received);
});

it("begins and deafens voice whispers without the `room` option", async () => {
  const asides = new Asides({ ...transport, heard: () => {} });
  const aside = await asides.begin(["u-bea"]);
  asides.setDeafened(true);
  asides.setSpeaker("default");
  await expect(aside.speak()).rejects.toMatchObject({ reason: "microphone" });
  aside.leave();
});

it("requires one of `incoming` and `heard` at compile time", () => {
  // @ts-expect-error -- neither is given
  expect(new Asides(transport).listens).toBe(false);
});

it("accepts an untyped request function for a room list", () => {
  expect(new RoomList(request).rooms.size).toBe(0);
});
