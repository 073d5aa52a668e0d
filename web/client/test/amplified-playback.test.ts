import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Listening } from "../src/media/transport/listening.js";
import { Playback } from "../src/media/playback.js";
import { fakeBrowser, FakeAudio, FakeReceiver } from "./fakes/browser.js";

class FakeNode {
  readonly outputs = new Set<FakeNode>();
  readonly gain = { setTargetAtTime: () => undefined };
  readonly pan = { value: 0 };

  connect(node: FakeNode): FakeNode {
    this.outputs.add(node);
    return node;
  }

  disconnect(): void {
    this.outputs.clear();
  }

  get audible(): boolean {
    return this instanceof FakeDestination || [...this.outputs].some(({ audible }) => audible);
  }
}

class FakeDestination extends FakeNode {}

class FakeSource extends FakeNode {
  constructor() {
    super();
    sources.push(this);
  }
}

class FakeContext extends EventTarget {
  readonly state = "running";
  readonly close = () => Promise.resolve();
}

let sources: FakeSource[];
let listening: Listening;
let playback: Playback;

/** The paths on which the slot is heard. */
const heard = () => [
  ...(FakeAudio.slot("1").muted ? [] : ["element"]),
  ...sources.filter(({ audible }) => audible).map(() => "Web Audio"),
];

function deafen(deafened: boolean): void {
  listening.deafened = deafened;
  playback.apply();
}

beforeEach(() => {
  fakeBrowser();
  vi.stubGlobal("AudioContext", FakeContext);
  vi.stubGlobal("MediaStreamAudioSourceNode", FakeSource);
  vi.stubGlobal("MediaStreamAudioDestinationNode", FakeDestination);
  for (const name of ["GainNode", "StereoPannerNode", "DynamicsCompressorNode"]) vi.stubGlobal(name, FakeNode);
  sources = [];
  listening = { deafened: false, speaker: "" };
  const receiver = new FakeReceiver("audio") as unknown as RTCRtpReceiver;
  playback = new Playback(new Map([["1", receiver]]), listening, () => undefined);
});

afterEach(() => {
  playback.close();
  vi.unstubAllGlobals();
});

it("lowers a slot in Web Audio where elements ignore their volume", () => {
  playback.close();
  vi.stubGlobal(
    "Audio",
    class {
      readonly matches = (selector: string) => selector === ":volume-locked";
    },
  );
  playback = new Playback(new Map([["1", new FakeReceiver("audio") as never]]), listening, () => undefined);
  playback.start();
  expect(heard()).toEqual(["element"]);
  playback.setVolume("1", 0.5);
  expect(heard()).toEqual(["Web Audio"]);
});

describe.each([
  ["above volume 1", 2, 0],
  ["off center", 1, 0.5],
])("a slot %s", (_, volume, pan) => {
  beforeEach(() => playback.setVolume("1", volume, pan));

  it("is silent until playback starts", () => {
    expect(heard()).toEqual([]);
    playback.start();
    expect(heard()).toEqual(["Web Audio"]);
  });

  it("is silent while deafened, whatever its volume becomes", () => {
    playback.start();
    deafen(true);
    expect(heard()).toEqual([]);
    playback.setVolume("1", 1.5, pan);
    expect(heard()).toEqual([]);
    deafen(false);
    expect(heard()).toEqual(["Web Audio"]);
  });

  it("is silent at volume 0", () => {
    playback.start();
    playback.setVolume("1", 0, pan);
    expect(heard()).toEqual([]);
    playback.setVolume("1", 1);
    expect(heard()).toEqual(["element"]);
  });
});

it("plays without an element, which would change the pitch, where the context can select its device", async () => {
  const [destination, setSinkId] = [new FakeNode(), vi.fn(() => Promise.resolve())];
  vi.stubGlobal(
    "AudioContext",
    class extends FakeContext {
      readonly destination = destination;
      readonly setSinkId = setSinkId;
    },
  );
  const reaches = (node: FakeNode): boolean => node === destination || [...node.outputs].some(reaches);
  playback.start();
  playback.setVolume("1", 2);
  expect([heard(), sources.map(reaches)]).toEqual([[], [true]]);
  listening.speaker = "headset";
  await playback.applySpeaker();
  expect(setSinkId).toHaveBeenLastCalledWith("headset");
});
