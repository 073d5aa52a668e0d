// The rules of the voice controller, as the hooks show them.
import { useEffect } from "react";
import { describe, expect, it, vi } from "vitest";
import type { Call } from "../src/core/protocol.js";
import * as Hubbub from "../src/react/index.js";
import { FakeAudio, FakePeerConnection, FakeTrack } from "./fakes/browser.js";
import { probe, providerPage } from "./fakes/provider.js";
import { perform } from "./fakes/react.js";

const page = providerPage();
const tokenOf = (sub: string, exp = 1) => `e30.${btoa(JSON.stringify({ sub, exp })).replaceAll("=", "")}.x`;
const [ann, bob] = [
  { id: "u-ann", name: "Ann" },
  { id: "u-bob", name: "Bob" },
];

function grantListener(): void {
  page.server.answers["connect"] = () => {
    const welcome = page.server.welcome(false);
    return { result: { ...welcome, grants: { ...welcome.grants, role: "listener" } } };
  };
}

function useRoomOnMount(name: string) {
  const room = Hubbub.useRoom(name);
  useEffect(() => void room.join(), [room.join]);
  return room;
}

/** Shows the hooks that most tests need. */
async function showHooks(options: Parameters<typeof Hubbub.useRoom>[1] = {}) {
  const hooks = probe(() => ({
    lounge: Hubbub.useRoom("lounge", options),
    garden: Hubbub.useRoom("garden"),
    microphone: Hubbub.useMicrophone(),
    camera: Hubbub.useCamera(),
    calls: Hubbub.useCalls(),
    room: Hubbub.useCurrentRoom(),
    client: Hubbub.useClient(),
    connection: Hubbub.useConnection(),
  }));
  await page.show(hooks);
  return hooks;
}

describe("a listener", () => {
  it("who joins before the client has connected is not asked for the microphone", async () => {
    page.roles = { stage: "listener" };
    const stage = probe(() => useRoomOnMount("stage"));
    await page.show(stage);
    expect(stage.current).toMatchObject({ room: { name: "stage", muted: true }, joining: false, error: undefined });
    expect(page.browser.devices.requested).toEqual([]);
  });

  it.each([{}, { microphone: true, camera: true }])(
    "by the room's rule is asked for no device: %o",
    async (options) => {
      page.roles = { lounge: "listener" };
      const hooks = await showHooks(options);
      await perform(hooks.current.lounge.join);
      expect([hooks.current.room?.name, page.browser.devices.requested]).toEqual(["lounge", []]);
      expect(FakeAudio.open.length, "it plays").toBeGreaterThan(0);
    },
  );

  it("by their token joins muted, and is heard in a room that makes them a host", async () => {
    grantListener();
    page.roles = { lounge: "listener", garden: "host" };
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join);
    expect([page.last("join")?.["muted"], page.count("update")]).toEqual([true, 0]);
    await perform(hooks.current.garden.join, 5_000);
    expect([hooks.current.microphone.enabled, hooks.current.room?.microphone]).toEqual([true, page.microphone]);
  });

  it("learns why they cannot unmute or show video, without a prompt", async () => {
    page.roles = { lounge: "listener" };
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join);
    await perform(() => Promise.all([hooks.current.microphone.toggle(), hooks.current.camera.toggle()]));
    const refused = { enabled: false, restriction: "listener", error: { data: { restriction: "listener" } } };
    expect(hooks.current).toMatchObject({ microphone: refused, camera: refused });
    expect(page.browser.devices.requested).toEqual([]);
  });

  it.each([
    ["was made one", () => page.update({ role: "listener" })],
    ["came as one", undefined],
  ])("who %s after speaking enters the next room muted", async (_, demote) => {
    page.roles = { stage: "listener" };
    const [hooks, stage] = [probe(() => Hubbub.useRoom("lounge")), probe(() => Hubbub.useRoom("stage"))];
    await page.show(hooks, stage);
    await perform(hooks.current.join);
    await (demote ? demote() : perform(stage.current.join, 5_000));
    await perform(hooks.current.leave);
    await perform(hooks.current.join, 5_000);
    expect(hooks.current.room?.muted).toBe(true);
  });
});

describe("a speaker", () => {
  it("is heard without a further request, and nothing plays before their microphone is open", async () => {
    page.promptFor(200);
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join, 100);
    expect([page.count("join"), hooks.current.lounge.joining, FakeAudio.open.length]).toEqual([1, true, 0]);
    await perform(() => {}, 100);
    expect([FakePeerConnection.last.sending, page.count("update")]).toEqual([page.microphone, 0]);
    expect(FakeAudio.open.length).toBeGreaterThan(0);
  });

  it("is in the room and muted during a permission prompt, and is heard after it", async () => {
    page.promptFor(20_000);
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join, 2_000);
    expect(hooks.current).toMatchObject({ lounge: { room: { muted: true }, joining: false } });
    expect(FakeAudio.open.length).toBeGreaterThan(0);
    await perform(() => {}, 20_000);
    expect([hooks.current.microphone.enabled, page.last("update")]).toEqual([true, { muted: false }]);
  });

  it.each<[string, (hooks: Awaited<ReturnType<typeof showHooks>>["current"]) => unknown]>([
    ["the hook", ({ microphone }) => microphone.setEnabled(false)],
    ["the page's own code", ({ room }) => room?.setMuted(true)],
    ["a demotion", () => page.server.connection.notify("participant_updated", demotion())],
    ["a host", () => page.server.connection.notify("muted_by_host", { room: "lounge" })],
    ["hours of sleep", () => vi.setSystemTime(Date.now() + 8 * 3_600_000)],
  ])("stays muted if %s mutes them during the prompt", async (_, mute) => {
    page.promptFor(20_000);
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join, 2_000);
    await perform(() => mute(hooks.current), 20_000);
    expect([hooks.current.room?.muted, FakePeerConnection.last.sending]).toEqual([true, null]);
  });

  const demotion = () => ({ version: 2, participant: { ...page.server.self, muted: true, role: "listener" } });

  it("who requires a microphone is not left in the room without one", async () => {
    page.browser.devices.next = "NotAllowedError";
    const hooks = await showHooks({ microphone: true });
    await perform(hooks.current.lounge.join);
    expect(hooks.current.lounge).toMatchObject({ room: undefined, error: { reason: "denied" } });
    expect(page.count("leave")).toBe(1);
  });

  it("stays in their room if the client refuses the options of the next", async () => {
    const hooks = await showHooks({ key: "damaged" });
    await perform(hooks.current.garden.join);
    await perform(hooks.current.lounge.join);
    expect(hooks.current).toMatchObject({ garden: { room: { name: "garden" } }, lounge: { error: { code: 400 } } });
    expect(page.microphone.readyState).toBe("live");
  });
});

describe("a call", () => {
  const ringing: Call = {
    id: "c1",
    from: bob,
    to: ann,
    media: "video",
    room: "call:c1",
    state: "ringing",
    expiresAt: 1,
  };
  const placed: Call = { ...ringing, from: ann, to: bob };
  const plain = { encryption: "off" } as const;

  async function ring(options?: Parameters<typeof showHooks>[0]) {
    page.server.answers["answer"] = () => ({ result: { call: { ...ringing, state: "accepted" } } });
    page.server.answers["call"] = () => ({ result: { call: placed } });
    page.server.answers["hangup"] = () => ({ result: { call: { ...ringing, state: "ended" } } });
    const hooks = await showHooks(options);
    await perform(hooks.current.lounge.join);
    await page.notify("call", { call: ringing });
    return hooks;
  }

  it("opens the microphone of a user whose token makes them a listener", async () => {
    grantListener();
    page.roles = { lounge: "listener" };
    const hooks = await ring();
    await perform(() => hooks.current.calls.answer(ringing, plain), 5_000);
    expect(hooks.current.room).toMatchObject({ name: "call:c1", muted: false, microphone: page.microphone });
  });

  it.each([
    ["a host", false],
    ["the user", true],
  ])("after a mute by %s starts muted: %s. The next room does in either case", async (by, isMuted) => {
    const hooks = await ring();
    await (by === "a host" ? page.update({ muted: true }) : perform(hooks.current.microphone.toggle));
    await perform(() => hooks.current.calls.answer(ringing, plain), 5_000);
    expect([hooks.current.room?.name, hooks.current.room?.muted]).toEqual(["call:c1", isMuted]);
    await perform(hooks.current.garden.join, 5_000);
    expect([hooks.current.room?.name, hooks.current.room?.muted]).toEqual(["garden", true]);
  });

  it("turns its camera on once it is joined, and off when it ends", async () => {
    const hooks = await ring();
    await page.notify("call", { call: { ...ringing, state: "cancelled" } });
    const call = { ...placed, id: "c2", room: "call:c2" };
    page.server.answers["call"] = () => ({ result: { call } });
    await perform(() => hooks.current.calls.call(bob.id, "video", { ...plain, camera: true }));
    expect([hooks.current.room?.name, hooks.current.camera.enabled]).toEqual(["lounge", false]);
    await page.notify("call", { call: { ...call, state: "accepted" } }, 5_000);
    const { camera } = hooks.current.room!;
    expect(camera?.readyState).toBe("live");
    await page.notify("call", { call: { ...call, state: "ended" } });
    expect(camera?.readyState).toBe("ended");
  });

  it.each([
    ["refuses", { error: { code: 409, message: "the call has ended" } }],
    ["confirms", { result: { call: { ...ringing, state: "accepted" } } }],
  ])("that ends before the server %s the answer leaves the user in their room, without video", async (_, response) => {
    const hooks = await ring();
    page.server.answers["answer"] = (_, connection) => {
      connection.notify("call", { call: { ...ringing, state: "ended" } });
      return response;
    };
    let succeeded: boolean | undefined;
    await perform(async () => (succeeded = await hooks.current.calls.answer(ringing, { camera: true })), 5_000);
    expect([succeeded, hooks.current.room?.name, page.browser.devices.requested.length]).toEqual([false, "lounge", 1]);
  });

  it("whose answer got no response is joined if the server has accepted it", async () => {
    const hooks = await ring();
    page.server.answers["answer"] = () => "pending";
    await perform(() => hooks.current.calls.answer(ringing, plain));
    page.server.calls = [{ ...ringing, state: "accepted" }];
    await perform(() => page.server.connection.close(1006), 10_000);
    expect([hooks.current.room?.name, hooks.current.calls.active?.id]).toEqual(["call:c1", "c1"]);
  });

  it("that the page has taken over is active, and a room ends it", async () => {
    const hooks = await ring();
    await page.notify("call", { call: { ...ringing, state: "accepted", elsewhere: true } });
    expect(hooks.current.calls.elsewhere?.id).toBe("c1");
    await perform(() => hooks.current.client.join(ringing.room, { ...plain, takeOver: true }), 5_000);
    expect(hooks.current.calls).toMatchObject({ active: { id: "c1" }, elsewhere: undefined });
    await perform(hooks.current.garden.join, 5_000);
    expect([hooks.current.room?.name, page.count("hangup")]).toEqual(["garden", 1]);
  });

  it("is not muted if the user answers just after the page has slept", async () => {
    const hooks = await ring();
    vi.setSystemTime(Date.now() + 180_000);
    await perform(() => hooks.current.calls.answer(ringing, plain), 5_000);
    expect(hooks.current.room?.publishing).toMatchObject({ muted: false, afterAbsence: false });
  });
});

describe("a host's move", () => {
  const move = { id: "m1", from: "lounge", room: "garden", by: bob };

  it("is followed only with `followMoves`", async () => {
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join);
    await page.notify("moved", move, 5_000);
    expect([page.last("connect")?.["moves"], hooks.current.room?.name]).toEqual([undefined, "lounge"]);
  });

  it.each([true, false])("keeps the camera, and muted: %s. The first room's hook goes along", async (muted) => {
    page.props = { followMoves: true };
    const hooks = await showHooks({ muted });
    await perform(hooks.current.lounge.join);
    await perform(hooks.current.camera.toggle);
    await page.notify("moved", move, 5_000);
    expect(hooks.current.lounge).toMatchObject({ room: { name: "garden", muted }, moved: move });
    expect([page.last("connect")?.["moves"], hooks.current.camera.enabled]).toEqual([true, true]);
    const { microphone } = hooks.current.room!;
    await page.show();
    expect(microphone?.readyState).toBe("ended");
  });

  it("returns to the previous room if the new one refuses", async () => {
    page.props = { followMoves: true };
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join);
    const join = page.server.answers["join"]!;
    page.server.answers["join"] = (request, connection) =>
      request.params["room"] === "garden" ? { error: { code: 507, message: "full" } } : join(request, connection);
    await page.notify("moved", move, 5_000);
    expect(hooks.current.lounge).toMatchObject({
      room: { name: "lounge", muted: false },
      moved: undefined,
      error: { code: 507 },
    });
  });

  it("that arrives after hours of sleep leads there muted", async () => {
    page.props = { followMoves: true };
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join);
    vi.setSystemTime(Date.now() + 8 * 3_600_000);
    await page.notify("moved", move, 5_000);
    expect(hooks.current.room).toMatchObject({ name: "garden", muted: true });
  });
});

describe("a join while the server is down", () => {
  it.each([
    [0, false],
    [120_000, true],
  ])("is repeated when it is back, after %i ms muted: %s", async (outage, muted) => {
    page.server.reachable = false;
    const lounge = probe(() => useRoomOnMount("lounge"));
    await page.show(lounge);
    await perform(() => {}, outage);
    expect(lounge.current).toMatchObject({ joining: false, error: { reason: "unreachable" } });
    page.server.reachable = true;
    await perform(() => {}, 10_000);
    expect(lounge.current).toMatchObject({ room: { name: "lounge", muted }, error: undefined });
  });

  it("is cancelled by `leave`", async () => {
    page.server.reachable = false;
    const hooks = await showHooks();
    await perform(hooks.current.lounge.join);
    await perform(hooks.current.lounge.leave);
    page.server.reachable = true;
    await perform(() => {}, 10_000);
    expect([hooks.current.connection.state, page.count("join")]).toEqual(["connected", 0]);
  });
});

describe("a token", () => {
  it("that has expired is replaced, and the join is repeated", async () => {
    page.server.answers["connect"] = ({ params }) =>
      params["token"] === tokenOf("ann")
        ? { error: { code: 401, message: "expired" } }
        : { result: page.server.welcome(false) };
    const lounge = probe(() => useRoomOnMount("lounge"));
    page.props = { token: tokenOf("ann") };
    await page.show(lounge);
    expect(lounge.current.error).toMatchObject({ code: 401 });
    page.props = { token: tokenOf("ann", 2) };
    await page.show(lounge);
    expect(lounge.current).toMatchObject({ room: { name: "lounge" }, error: undefined });
  });

  it("function that fails is reported until it succeeds", async () => {
    page.props = { token: () => Promise.resolve(tokenOf("ann")) };
    const hooks = await showHooks();
    const next = vi.fn().mockRejectedValueOnce(new Error("401")).mockResolvedValue(tokenOf("ann", 2));
    page.props = { token: next };
    await page.show(hooks);
    expect(hooks.current.connection).toMatchObject({ state: "connected", error: { message: "401" } });
    await perform(() => {}, 10_000);
    expect(hooks.current.connection.error).toBeUndefined();
  });

  it.each(["leave", "join another"])("for one room is replaced by the provider's on %s", async (how) => {
    page.props = { token: tokenOf("ann") };
    const hooks = await showHooks({ token: tokenOf("ann", 2) });
    await perform(hooks.current.lounge.join);
    expect(page.last("renew")).toEqual({ token: tokenOf("ann", 2) });
    page.browser.devices.next = new FakeTrack();
    await perform(how === "leave" ? hooks.current.lounge.leave : hooks.current.garden.join, 5_000);
    expect(page.last("renew")).toEqual({ token: tokenOf("ann") });
  });
});

it("a restart is reported as such", async () => {
  const hooks = await showHooks();
  page.server.reachable = false;
  await perform(() => page.server.connection.close(1012, "reconnect elsewhere"), 0);
  expect(hooks.current.connection.error?.message).not.toContain("elsewhere");
});
