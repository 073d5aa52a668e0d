import type { Participant, WatchedVideo } from "@hubbub/client";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { BlockFilter } from "../src/state/app/block-filter.svelte";
import { VideoChoices } from "../src/state/room/video-choices.svelte";
import { Video } from "../src/state/room/video.svelte";
import { Volumes } from "../src/state/room/volumes";
import { Watching, type Target } from "../src/state/room/watching.svelte";
import { asRoom, fakePage, person, Room } from "./fakes";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const on = (id: string) => person(id, { camera: true, screen: true });

function watching(people: Participant[] = ["a", "b", "c"].map(on)) {
  const watch = vi.fn<(videos: readonly WatchedVideo[] | null) => void>();
  const choices = new VideoChoices({ incomingVideo: true }, new BlockFilter(() => []));
  const state = { speakers: [] as string[] };
  const part = new Watching({
    room: { watch, participants: new Map(people.map((one) => [one.id, one])) },
    choices,
    people: () => people,
    recentSpeakers: () => state.speakers,
    hasVideo: false,
  });
  const show = (participant: string, height = 180, more: Partial<Target> = {}) => {
    const report = part.add({ participant, source: "camera", ...more });
    report({ height, visible: true });
    return (visible: boolean) => report({ height, visible });
  };
  /** The list after so many milliseconds, as text. */
  const list = (after = 0) => {
    part.update();
    vi.advanceTimersByTime(after + 40);
    return watch.mock.lastCall?.[0]?.map((video) => Object.values(video).join(" "));
  };
  return { choices, state, show, list };
}

describe("the watch list", () => {
  test("has the enlarged tile, screens, recent speakers, the rest, then cameras that are off", () => {
    const { state, show, list } = watching([person("a"), ...["b", "c", "d", "e"].map(on)]);
    state.speakers = ["a", "d"];
    for (const id of ["a", "b", "d"]) show(id, 183);
    show("c", 600, { source: "screen" });
    show("b", 100, { source: "screen" });
    show("e", 360, { large: true, zoom: 2 });
    expect(list()).toEqual([
      "e camera 720",
      "b screen 100",
      "c screen",
      "d camera 180",
      "b camera 180",
      "a camera 180",
    ]);
  });

  test("is not sent in a voice room", () => {
    const { show, list } = watching([person("a")]);
    show("a");
    expect(list()).toBeUndefined();
  });

  test("names a video that is shown twice once, with the greater height", () => {
    const { show, list } = watching();
    show("a", 200, { large: true });
    show("a", 400);
    expect(list()).toEqual(["a camera 400"]);
  });

  test("drops a video three seconds after it went out of sight, unless it returns", () => {
    const { show, list } = watching();
    const [a, b] = [show("a"), show("b")];
    a(false);
    expect(list()).toEqual(["b camera 180", "a camera 180"]);
    b(false);
    vi.advanceTimersByTime(2_000);
    b(true);
    expect(list(5_000)).toEqual(["b camera 180"]);
    b(false);
    expect(list(3_000)).toEqual([]);
    a(true);
    expect(list()).toEqual(["a camera 180"]);
  });

  test("follows a new speaker immediately, but reorders at most every two seconds", () => {
    const { state, show, list } = watching();
    const order = (after = 0) => list(after)?.map((entry) => entry[0]);
    for (const id of ["a", "b", "c"]) show(id);
    state.speakers = ["c"];
    expect(order()).toEqual(["c", "a", "b"]);
    state.speakers = ["b"];
    expect(order(1_000)).toEqual(["c", "a", "b"]);
    expect(order(1_000)).toEqual(["b", "c", "a"]);
  });

  test("follows the user's choices without a grace period", () => {
    const { choices, show, list } = watching();
    for (const id of ["a", "b"]) show(id);
    choices.set(on("a"), "camera", false);
    expect(list()).toEqual(["b camera 180"]);
    choices.set(on("a"), "camera", true);
    choices.setIncoming(false);
    expect(list()).toEqual([]);
    choices.set(on("b"), "camera", true);
    expect(list()).toEqual(["b camera 180"]);
  });
});

describe("a remote video", () => {
  const ben = on("ben");
  function joined() {
    const [page, room] = [fakePage(), new Room()];
    const people = [person("me"), ben];
    const video = new Video(page, asRoom(room), () => people, false, new BlockFilter(() => []));
    const volumes = new Volumes(page.preferences, asRoom(room), { people, person: () => ben }, () => {});
    volumes.isScreenStopped = (who) => video.choices.stoppedScreen(who);
    video.choices.onscreenchange = (who) => volumes.applyScreen(who);
    return { room, video, volumes, screenVolume: (): unknown => room.setScreenVolume.mock.lastCall?.[1] };
  }

  test.each([
    ["bandwidth", "Your connection is slow"],
    ["no_slot", "Too many videos"],
    ["codec", "Format not supported"],
    ["not_watched", ""],
    ["loading", ""],
  ] as const)("with the status %s keeps its place and says %j", (status, text) => {
    const { room, video } = joined();
    room.videoStatus.mockReturnValue(status);
    room.videoOf.mockReturnValue(null);
    expect([video.whyAbsent(ben, "camera"), video.presenter]).toEqual([text, ben]);
  });

  test("that is stopped is hidden, even if an older node keeps sending it", () => {
    const { video } = joined();
    video.choices.set(ben, "camera", false);
    expect([video.of(ben, "camera"), video.whyAbsent(ben, "camera")]).toEqual([null, "Not watching"]);
  });

  test("is silent while its screen is stopped, also in later shares, until it is watched", () => {
    const { room, video, volumes, screenVolume } = joined();
    volumes.setScreenVolume("ben", 0.4);
    video.choices.set(ben, "screen", false);
    expect(screenVolume()).toBe(0);
    room.emit("participantUpdated", { ...ben, screen: false }, ben);
    room.emit("participantJoined", { ...ben, id: "rejoined", screen: false });
    room.emit("participantUpdated", ben, { ...ben, screen: false });
    expect([screenVolume(), video.choices.watches(ben, "screen")]).toEqual([0, false]);
    video.choices.set(ben, "screen", true);
    expect([screenVolume(), video.choices.watches(ben, "screen")]).toEqual([0.4, true]);
  });

  test("has audible screen audio without incoming video, unless it is stopped or turned down", () => {
    const { video, volumes } = joined();
    video.choices.setIncoming(false);
    expect(volumes.isScreenAudible(ben)).toBe(true);
    volumes.setScreenVolume("ben", 0);
    expect(volumes.isScreenAudible(ben)).toBe(false);
    volumes.setScreenVolume("ben", 1);
    video.choices.set(ben, "screen", false);
    expect(volumes.isScreenAudible(ben)).toBe(false);
  });

  test("that is paused or delayed keeps the user's connection from being called good", () => {
    const { room, video } = joined();
    expect([video.ownQuality("good"), video.ownQuality(undefined)]).toEqual(["good", "unknown"]);
    room.isVideoDelayed.mockImplementation((id) => id === "ben");
    expect([video.isDelayed(ben, "screen"), video.ownQuality("good")]).toEqual([true, "fair"]);
    room.videoStatus.mockReturnValue("bandwidth");
    expect(video.isDelayed(ben, "screen")).toBe(false);
    expect([video.ownQuality("good"), video.ownQuality("poor")]).toEqual(["fair", "poor"]);
  });

  test("keeps its screen's audio when the voice is turned down, or incoming video off", () => {
    const { video, volumes, screenVolume } = joined();
    video.choices.setIncoming(false);
    volumes.setVolume("ben", 0);
    expect(screenVolume()).toBe(1);
  });
});
