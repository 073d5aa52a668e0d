import {
  Emitter,
  OwnState,
  type Call,
  type ClientEvents,
  type MicrophoneError,
  type Participant,
  type Sound,
  type SoundsEvents,
  type VideoStatus,
} from "@hubbub/client";
import { VoiceController } from "@hubbub/client/internal/voice";
import { vi } from "vitest";
import { fakeCaptions } from "../src/fixture/fake-captions";
import { FakePublisher } from "../src/fixture/fake-publisher";
import { FakeAsides } from "../src/fixture/fake-voice-whispers";
import { Connection } from "../src/state/app/connection.svelte";
import { Page } from "../src/state/app/page.svelte";
import { Session } from "../src/state/room/session.svelte";
import { JoinPreference } from "../src/state/room/join-preference";
import { Navigation } from "../src/state/room/navigation.svelte";
import { seatDevices } from "../src/state/room/seat-devices";
import type { VoiceClient, VoiceRoom } from "../src/state/app/voice-client";

export const person = (id: string, on: Partial<Participant> = {}) =>
  ({ id, user: `u-${id}`, name: id, role: "speaker", joinedAt: 0, camera: false, screen: false, ...on }) as Participant;

export const track = { id: "t", getSettings: () => ({}), stop: () => {} } as unknown as MediaStreamTrack;

/** Events can be made from outside. */
class Source<Events extends Record<string, (...args: never[]) => void>> extends Emitter<Events> {
  override emit<K extends keyof Events>(event: K, ...args: Parameters<Events[K]>): void {
    super.emit(event, ...args);
  }
}

/** A room that does at once what it is asked, as the client's does. */
export class Room extends FakePublisher {
  name = "tea";
  self = person("me");
  participants = new Map([
    ["me", this.self],
    ["ben", person("ben")],
  ]);
  messages = [];
  mediaState = "connected";
  key: string | undefined;
  encryption = { state: "on", withoutKey: [] };
  override microphone: MediaStreamTrack | null = track;
  readonly captions = fakeCaptions(() => []);
  isSpeaking = () => false;
  level = () => 0;
  setAttributes = async () => {};
  setVolume = vi.fn();
  setScreenVolume = vi.fn();
  watch = vi.fn();
  isVideoDelayed = vi.fn<(id: string) => boolean>(() => false);
  videoStatus = vi.fn((): VideoStatus => "receiving");
  setLowered = vi.fn();
  setScreenMode = vi.fn(async () => {});
  readonly leave = vi.fn(async () => {});
  readonly showVideo = vi.fn(async () => {});
  readonly videoOf = vi.fn((): MediaStreamTrack | null => track);
  readonly setCamera = vi.fn(async (next: MediaStreamTrack | null) =>
    this.emit("camera", (this.camera = next), undefined),
  );
  readonly shareScreen = vi.fn(async () => {});
  readonly stopScreen = vi.fn(async () => {});

  async setMuted(muted: boolean): Promise<void> {
    if (muted !== this.muted) this.emit("muted", (this.muted = muted));
  }

  async setMicrophone(next: MediaStreamTrack | null): Promise<void> {
    this.emit("microphone", (this.microphone = next), undefined);
  }

  /** The track ends, and the room mutes us. */
  loseMicrophone(): void {
    this.emit("microphone", (this.microphone = null), { reason: "missing" } as MicrophoneError);
    void this.setMuted(true);
  }
}

export class Sounds extends Source<SoundsEvents> {
  readonly play = vi.fn(async () => {});
  readonly of = vi.fn(async (): Promise<Sound[]> => []);
}

export class Client extends Source<ClientEvents> {
  state = "connected";
  user = { id: "u-me", name: "me" };
  calls: Call[] = [];
  readonly asides = new FakeAsides([person("ben"), person("cem")]);
  readonly sounds = new Sounds();
  readonly ownState = new OwnState(() => Promise.reject(new Error("unexpected request")));
  readonly files = { load: async () => new Blob() };
  readonly voice = new VoiceController(this as unknown as VoiceClient);
  suspend = () => "resume-1";
  readonly connect = vi.fn(async () => this.user);
  readonly close = vi.fn(async () => {});
  readonly join = vi.fn(async (name: string, _options?: object) => Object.assign(new Room(), { name }));
  readonly call = vi.fn();
  readonly answer = vi.fn();
  readonly hangup = vi.fn(async (_id: string) => undefined);
}

export const asRoom = (room: Room) => room as unknown as VoiceRoom;

export function connectionTo(client: Client): Connection {
  const connection = new Connection(() => client as unknown as VoiceClient);
  connection.open("me");
  return connection;
}

/** Seats the user in a room that has been joined. Its name says whether it is a call's. */
export function sessionIn(page: Page, room: Room, connection = connectionTo(new Client())): Session {
  const isCall = room.name.startsWith("call:");
  const made: { session?: Session } = {};
  const memory = isCall ? { kept: "unset" as const } : new JoinPreference(page.preferences, () => made.session?.voice);
  // The preference of an earlier session must not mute the room that a test has prepared.
  if (!room.muted && !isCall) page.preferences.joinAs = "talk";
  const devices = seatDevices(page, new Navigation(page.dialog));
  const seat = connection.client!.voice.adopt(asRoom(room), { devices, memory })!;
  return (made.session = new Session(page, connection, seat));
}

/** A page in English whose devices open at once, and give `track`. */
export function fakePage(): Page {
  vi.stubGlobal("matchMedia", () => ({ matches: false }));
  vi.stubGlobal("navigator", { languages: ["en"], mediaDevices: {} });
  vi.stubGlobal("window", Object.assign(new EventTarget(), { isSecureContext: true }));
  vi.stubGlobal("document", Object.assign(new EventTarget(), { hidden: false, hasFocus: () => true }));
  const page = new Page(null);
  page.preferences.sounds = false;
  for (const device of [page.microphone, page.camera]) {
    vi.spyOn(device, "open").mockImplementation(async () => (device.track = track));
    vi.spyOn(device, "close").mockImplementation(() => void (device.track = null));
  }
  vi.spyOn(page.toasts, "show");
  return page;
}
