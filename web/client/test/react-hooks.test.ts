import { describe, expect, it, vi } from "vitest";
import * as Hubbub from "../src/react/index.js";
import { FakeAudio, fakeCamera, FakePeerConnection, FakeTrack } from "./fakes/browser.js";
import { probe, providerPage } from "./fakes/provider.js";
import { perform } from "./fakes/react.js";
import { participant } from "./fakes/server.js";

const page = providerPage();
const lounge = probe(() => Hubbub.useRoom("lounge"));
const requestedDevice = () => page.browser.devices.requested.at(-1)?.deviceId;

describe("devices", () => {
  it("are previewed before joining, and the choice applies to the room", async () => {
    const [list, preview] = [probe(() => Hubbub.useMediaDevices("microphone")), probe(Hubbub.useMicrophonePreview)];
    await page.show(lounge, list, preview);
    expect([list.current.devices, preview.current.track]).toEqual([[{ id: "m1", label: "One" }], page.microphone]);
    expect(page.browser.devices.requested).toHaveLength(1);

    await perform(() => list.current.select("m1"));
    expect([list.current.selected, requestedDevice(), page.microphone.readyState]).toEqual([
      "m1",
      { exact: "m1" },
      "ended",
    ]);

    const previewed = preview.current.track;
    await perform(lounge.current.join);
    expect([requestedDevice(), previewed?.readyState]).toEqual([{ exact: "m1" }, "ended"]);
    expect(preview.current.track).toBe(lounge.current.room?.microphone);
  });

  it("of a preview reach no room, and close with their component", async () => {
    const preview = probe(Hubbub.useCameraPreview);
    await page.show(lounge);
    await perform(lounge.current.join);
    const camera = (page.browser.devices.next = fakeCamera());
    await page.show(lounge, preview);
    expect([preview.current.track, lounge.current.room?.camera]).toEqual([camera, null]);
    await page.show(lounge);
    expect(camera.readyState).toBe("ended");
  });

  it("that open after their preview has gone are closed", async () => {
    page.promptFor(2_000);
    await page.show(probe(Hubbub.useMicrophonePreview));
    await page.show();
    await perform(() => {}, 2_000);
    expect(page.microphone.readyState).toBe("ended");
  });

  it("that are blocked say so", async () => {
    page.browser.devices.next = "NotAllowedError";
    const preview = probe(Hubbub.useCameraPreview);
    await page.show(preview);
    expect(preview.current).toMatchObject({ track: null, error: { name: "CameraError", reason: "denied" } });
  });

  it("are switched in a room, except one that is off or fails", async () => {
    const lists = probe(() => ({
      microphone: Hubbub.useMediaDevices("microphone"),
      camera: Hubbub.useMediaDevices("camera"),
    }));
    await page.show(lounge, lists);
    await perform(lounge.current.join);
    const headset = (page.browser.devices.next = new FakeTrack());
    await perform(() => Promise.all([lists.current.microphone.select("m1"), lists.current.camera.select("v1")]));
    expect([FakePeerConnection.last.sending, lounge.current.room?.camera]).toEqual([headset, null]);
    page.browser.devices.next = "NotReadableError";
    await perform(() => lists.current.microphone.select("m2"));
    expect(lists.current.microphone).toMatchObject({ selected: "m1", error: { reason: "busy" } });
  });

  it("include the speaker, on which a later room plays", async () => {
    const speakers = probe(() => Hubbub.useMediaDevices("speaker"));
    await page.show(lounge, speakers);
    await perform(() => speakers.current.select("s1"));
    await perform(lounge.current.join);
    expect(new Set(FakeAudio.open.map(({ sinkId }) => sinkId))).toEqual(new Set(["s1"]));
  });
});

it("a participant's level is polled", async () => {
  const level = probe(() => Hubbub.useAudioLevel("Bob"));
  await page.show(lounge, level);
  await perform(lounge.current.join);
  vi.spyOn(lounge.current.room!, "level").mockImplementation((id) => (id === "Bob" ? 0.456 : 0));
  await perform(() => {}, 100);
  expect(level.current).toBe(0.46);
});

it("hands queue in the order in which they were raised, and a host changes roles", async () => {
  const [hand, role] = [probe(Hubbub.useHand), probe(Hubbub.useRole)];
  await page.show(lounge, hand, role);
  await perform(lounge.current.join);
  await perform(hand.current.toggle);
  expect(page.last("update")).toEqual({ hand: true });
  await page.update({ hand: true, handSince: 2 });
  await page.notify("participant_joined", {
    version: 3,
    participant: participant("Bob", { hand: true, handSince: 1 }),
  });
  expect([hand.current.raised, hand.current.queue.map(({ name }) => name)]).toEqual([true, ["Bob", "Ann"]]);

  await perform(() => hand.current.lower("Bob"));
  expect(page.last("moderate")).toEqual({ participant: "Bob", action: "lower_hand" });
  page.server.answers["moderate"] = () => ({ error: { code: 403, message: "only a host may do that" } });
  await perform(() => role.current.setRole("Bob", "listener"));
  expect(page.last("moderate")).toEqual({ participant: "Bob", action: "role", role: "listener" });
  expect(role.current).toMatchObject({ role: "speaker", error: { code: 403 } });
});

it("a private message has a receipt or an error", async () => {
  const message = probe(Hubbub.useSendWhisper);
  await page.show(message);
  await perform(() => message.current.send("u-bob", "psst"));
  expect([page.last("whisper"), message.current]).toMatchObject([
    { to: "u-bob", text: "psst" },
    { receipt: { status: "delivered" } },
  ]);
  page.server.answers["whisper"] = () => ({ error: { code: 403, message: "blocked" } });
  await perform(() => message.current.send("u-bob", "psst"));
  expect(message.current).toMatchObject({ receipt: undefined, error: { code: 403 } });
});

describe("a voice whisper", () => {
  const [ann, bob] = [
    { id: "u-ann", name: "Ann" },
    { id: "u-bob", name: "Bob" },
  ];
  const whispers = probe(Hubbub.useVoiceWhispers);
  const connectLast = () => perform(() => FakePeerConnection.last.become("connected"));

  /** Returns the room's connection and the whisper's. */
  async function chooseBob() {
    const aside = { id: "a1", from: ann, to: [bob.id], people: [ann, bob] };
    page.server.answers["aside"] = () => ({ result: { answer: "answer", aside } });
    await page.show(lounge, whispers);
    await perform(lounge.current.join);
    const room = FakePeerConnection.last;
    await perform(() => whispers.current.setRecipients([bob.id]));
    await connectLast();
    return [room, FakePeerConnection.last] as const;
  }

  it("reaches only its recipients from press to release", async () => {
    const [room, whisper] = await chooseBob();
    expect(whispers.current).toMatchObject({ reached: [bob], held: false, audience: [] });
    await perform(whispers.current.press);
    expect([room.sending, whisper.sending?.readyState, whispers.current.audience]).toEqual([null, "live", [bob]]);
    await perform(whispers.current.release, 1_000);
    expect([room.sending, whisper.sending, whispers.current.held]).toEqual([page.microphone, null, false]);
  });

  it.each([
    ["the window loses the focus", () => perform(() => window.dispatchEvent(new Event("blur")), 1_000)],
    ["its component unmounts", () => page.show(lounge).then(() => perform(() => {}, 1_000))],
  ])("mutes the user if %s during a press", async (_, interrupt) => {
    const [room, whisper] = await chooseBob();
    await perform(whispers.current.press);
    await interrupt();
    expect([lounge.current.room?.muted, room.sending]).toEqual([true, null]);
    expect(whisper.sending?.readyState).not.toBe("live");
  });

  it("that is pressed before the microphone has opened keeps that from the room", async () => {
    page.promptFor(5_000);
    await page.show(lounge, whispers);
    await perform(lounge.current.join, 2_000);
    await perform(whispers.current.press, 5_000);
    expect([lounge.current.room?.muted, whispers.current.error?.reason]).toEqual([true, "microphone"]);
  });

  it("reconnects after it has ended, but not after a refusal", async () => {
    await chooseBob();
    page.server.answers["aside"] = () => ({ error: { code: 403, message: "blocked" } });
    await page.notify("aside", { aside: { id: "a1", from: ann, to: [bob.id], people: [], ended: true } }, 10_000);
    expect([page.count("aside"), whispers.current]).toMatchObject([2, { recipients: [], error: { code: 403 } }]);
  });

  it("is received only while a component has the hook, and can be replied to", async () => {
    const aside = { id: "a2", from: bob, to: [ann.id], people: [{ ...bob, speaking: true }, ann] };
    page.server.answers["join_aside"] = () => ({ result: { answer: "answer" } });
    await page.show(lounge);
    await perform(lounge.current.join);
    await page.notify("aside", { aside });
    expect(page.count("join_aside")).toBe(0);
    await page.show(lounge, whispers);
    await page.notify("aside", { aside });
    await connectLast();
    expect(whispers.current.incoming).toMatchObject([{ id: "a2", from: bob, speakers: [bob] }]);
    await perform(() => whispers.current.press("a2"));
    expect(page.last("speak_aside")).toEqual({ aside: "a2", speaking: true });
  });
});
