import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import type { Page } from "../src/state/app/page.svelte";
import { Preferences } from "../src/state/app/preferences.svelte";
import { Sidebar } from "../src/state/home/sidebar.svelte";
import type { Session } from "../src/state/room/session.svelte";
import { FakeStorage } from "./fake-storage";
import { fakePage, Room, sessionIn } from "./fakes";

let storage: FakeStorage;
let page: Page;
let other: Preferences;

beforeEach(() => {
  storage = FakeStorage.install();
  page = fakePage();
  other = new Preferences();
});

test("a tab saves only what its user changed, and the others follow", () => {
  page.preferences.talkMode = "push";
  other.collapsed = ["Games"];
  expect(new Preferences()).toMatchObject({ talkMode: "push", collapsed: ["Games"] });
  storage.deliver();
  expect([other.talkMode, page.preferences.collapsed]).toEqual(["push", ["Games"]]);
});

test("volumes merge by user", () => {
  page.preferences.setVolume("ada", 0.5);
  other.setVolume("ben", 2);
  const reloaded = new Preferences();
  expect([reloaded.volumeOf("ada"), reloaded.volumeOf("ben")]).toEqual([0.5, 2]);
});

test("the sidebar follows other tabs", () => {
  const [one, two] = [new Sidebar(() => false), new Sidebar(() => false)];
  one.toggle();
  storage.deliver();
  expect([two.collapsed, storage.getItem("hubbub.sidebar")]).toEqual([true, "folded"]);
});

test("with full storage, a choice lasts as long as the page", () => {
  storage.full = true;
  other.setVolume("ada", 0.5);
  other.setVolume("ben", 2);
  expect([other.volumeOf("ada"), other.volumeOf("ben")]).toEqual([0.5, 2]);
});

test.each(["{", "null", '"loud"', "7"])("the corrupt entry %s opens as the default", (text) => {
  for (const name of ["talkKey", "volumes", "soundboard"]) storage.setItem(`hubbub.preference.${name}`, text);
  storage.setItem("hubbub.preferences.migrated", text);
  expect(new Preferences()).toMatchObject({ talkKey: { code: "Space" }, volumes: [], soundboard: 0.7 });
});

describe("earlier releases", () => {
  const of20261224 = {
    ...{ name: "Ada", locale: "zh-CN", theme: "dark", microphone: "m", speaker: "s", camera: "c", joinAs: "muted" },
    ...{ talkMode: "push", talkKey: { code: "KeyB", name: "B" }, sounds: false, chatOpen: false, peopleOpen: true },
    ...{ reachable: true, corner: "top-left", emoji: ["🎉"] },
  };
  const of20261227 = {
    ...of20261224,
    ...{ soundboard: 0, volumes: [["ben", 0]], noise: "strong", echoCancellation: false, autoGainControl: false },
    music: true,
  };
  const latest = {
    ...of20261227,
    ...{ gate: "manual", threshold: -40, inputVolume: 1.5, stereo: true, blur: true, screenMode: "motion" },
    ...{ collapsed: ["Games"], captions: true, captionLanguage: "en-US", leveling: false, incomingVideo: false },
    screenVolumes: [["ben", 2]],
  };
  const writeAll = (values: object) => storage.setItem("hubbub.preferences", JSON.stringify(values));
  beforeEach(() => storage.items.clear());

  test.each([of20261224, of20261227, latest])("what they stored opens whole (%#)", (values) => {
    writeAll(values);
    expect(new Preferences()).toMatchObject(values);
  });

  test("their open tabs cannot undo a choice", () => {
    writeAll(latest);
    new Preferences().theme = "light";
    writeAll({ ...latest, talkMode: "open", stereo: false });
    expect(new Preferences()).toMatchObject({ theme: "light", talkMode: "push", stereo: true });
  });

  test("push-to-talk that is chosen there counts, unless a mode was chosen here", () => {
    const here = new Preferences();
    writeAll({ talkMode: "push" });
    expect(new Preferences().talkMode).toBe("push");
    here.talkMode = "toggle";
    expect(new Preferences().talkMode).toBe("toggle");
  });
});

test("another tab cannot make a listener's lobby open the microphone", () => {
  page.preferences.joinAs = "listen";
  other.joinAs = "muted";
  storage.deliver();
  expect(page.preferences.joinAs).toBe("listen");
});

describe("in voice", () => {
  let room: Room;
  let session: Session;
  const elsewhere = (values: Partial<Preferences>) => {
    storage.deliver();
    Object.assign(other, values);
    storage.deliver();
  };
  beforeEach(() => {
    room = Object.assign(new Room(), { setMusic: async () => {} });
    session = sessionIn(page, room);
  });

  test("push-to-talk from another tab mutes, and voice activity does not unmute", () => {
    elsewhere({ talkMode: "push" });
    expect(room.muted).toBe(true);
    session.voice.pushStart();
    elsewhere({ talkMode: "open", joinAs: "talk" });
    expect([room.muted, page.preferences.talkMode, page.preferences.joinsTalking]).toEqual([true, "open", false]);
  });

  test("devices and blur are followed after leaving", () => {
    const opened = vi.spyOn(page.camera, "open");
    page.preferences.blur = true;
    elsewhere({ microphone: "other", camera: "other", blur: false, noise: "off" });
    expect(page.preferences).toMatchObject({ microphone: "", camera: "", blur: true, noise: "off" });
    expect(opened).not.toHaveBeenCalled();
    session.close();
    expect(page.preferences).toMatchObject({ microphone: "other", camera: "other", blur: false });
  });

  test("a volume applies immediately", () => {
    other.setVolume("u-ben", 0.25);
    storage.deliver();
    expect(room.setVolume).toHaveBeenCalledWith("ben", 0.25);
  });
});

test("only src/storage uses localStorage", () => {
  const root = join(import.meta.dirname, "../src");
  const users = readdirSync(root, { recursive: true, encoding: "utf8" }).filter(
    (file) => /\.(ts|svelte)$/u.test(file) && /\blocalStorage[.[]/u.test(readFileSync(join(root, file), "utf8")),
  );
  expect(users).toEqual(["storage/local.ts"]);
});
