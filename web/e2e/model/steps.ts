import { setTimeout as delay } from "node:timers/promises";
import fc from "fast-check";
import type { Screen } from "./page.ts";
import type { Tab, World } from "./world.ts";

const HOUR = 3_600_000;

interface Action {
  readonly weight: number;
  /** Whether it makes sense in a tab. Without it, any will do. */
  readonly when?: (screen: Screen, tab: Tab) => boolean;
  /** It happens to the user, who touches nothing. */
  readonly passive?: true;
  /** The user may be muted afterwards, also in a call. */
  readonly mutes?: true;
  /** `choice` selects among its variants. A string that it returns describes them. */
  readonly run: (tab: Tab, choice: number, world: World) => string | void | Promise<string | void>;
}

const pick = <T>(all: readonly T[], choice: number) => all[choice % all.length]!;
const otherUser = (tab: Tab, choice: number, { users }: World) =>
  pick(
    users.filter((user) => user !== tab.device.user),
    choice,
  );
const inVoice = ({ room }: Screen) => room !== undefined;
const inRoom = ({ room }: Screen) => room !== undefined && !room.startsWith("call:");
const isEmbedded = (_: Screen, tab: Tab) => tab.options.kind !== "app";
const takesCalls = (_: Screen, tab: Tab) => tab.options.kind !== "element";
const takesRings = (_: Screen, tab: Tab) => tab.page.ring !== undefined;

function call(tab: Tab, user: string, withCamera: boolean, world: World): void {
  tab.tookCall = true;
  world.onlyListened.delete(tab.device.user);
  tab.page.call(user, withCamera);
}

function answer(tab: Tab, withCamera: boolean, world: World): void {
  tab.tookCall = true;
  tab.overslept = false;
  world.onlyListened.delete(tab.device.user);
  tab.page.answer(withCamera);
}

/** Rings somebody who is not with the user, if there is such a one, and returns them. */
function ring(tab: Tab, choice: number, world: World): string {
  const absent = world.users.filter((user) => user !== tab.device.user && !tab.page.screen().names.includes(user));
  const user = absent.length > 0 ? pick(absent, choice) : otherUser(tab, choice, world);
  tab.page.ring?.(user);
  return user;
}

function acceptRing(tab: Tab, world: World): void {
  tab.tookCall = true;
  tab.overslept = false;
  // The app enters a group call like a room, so a mute by anybody carries over.
  tab.mayBeMuted ||= tab.options.kind === "app";
  world.onlyListened.delete(tab.device.user);
  tab.page.acceptRing?.();
}

const ACTIONS = {
  join: {
    weight: 14,
    run: (tab, choice, { rooms }) => {
      const room = pick([...rooms, rooms[0]!], choice);
      tab.page.join(room);
      return room;
    },
  },
  leave: { weight: 2, when: inRoom, run: ({ page }) => page.leave() },
  call: {
    weight: 5,
    when: takesCalls,
    run: (tab, choice, world) => {
      call(tab, otherUser(tab, choice, world), choice % 2 === 0, world);
      return `${otherUser(tab, choice, world)}${choice % 2 === 0 ? " with camera" : ""}`;
    },
  },
  answer: {
    weight: 10,
    when: ({ ringing }) => ringing === "incoming",
    run: (tab, choice, world) => {
      answer(tab, choice % 2 === 0, world);
      return choice % 2 === 0 ? "with camera" : "";
    },
  },
  /** The caller hangs up just before the answer reaches the server, or while the callee joins. */
  hangUpWhileAnswered: {
    weight: 2,
    when: takesCalls,
    run: async (tab, choice, world) => {
      const user = otherUser(tab, choice, world);
      call(tab, user, true, world);
      await world.quiet();
      const ringing = world.tabs.filter(
        ({ device, page }) => device.user === user && !device.asleep && page.screen().ringing === "incoming",
      );
      if (ringing.length === 0) return user;
      const callee = pick(ringing, choice >> 1);
      const after = pick([-1, 0, 1, 3, 10], choice);
      if (after < 0) tab.page.hangUp();
      answer(callee, true, world);
      if (after > 0) await delay(after);
      if (after >= 0) tab.page.hangUp();
      world.endedWhileAnswered++;
      return `${callee.name}, ${after} ms after the answer`;
    },
  },
  ring: { weight: 3, when: (screen, tab) => inVoice(screen) && takesRings(screen, tab), run: ring },
  acceptRing: { weight: 10, when: ({ rung }) => rung === true, run: (tab, _, world) => acceptRing(tab, world) },
  /** The five steps from a call to its third person, which rarely follow each other by chance. */
  growCall: {
    weight: 2,
    when: takesRings,
    run: async (tab, choice, world) => {
      const inSomeTab = async (applies: (screen: Screen) => boolean, act: (found: Tab) => void) => {
        await world.quiet();
        const able = world.tabs.filter(({ device, page }) => !device.asleep && page.ring && applies(page.screen()));
        if (able.length > 0) act(pick(able, choice));
      };
      const isRung = ({ rung }: Screen) => rung === true;
      call(tab, otherUser(tab, choice, world), choice % 4 === 0, world);
      await inSomeTab(
        ({ ringing }) => ringing === "incoming",
        (callee) => answer(callee, false, world),
      );
      await world.quiet();
      const added = ring(tab, choice, world);
      await inSomeTab(isRung, (party) => acceptRing(party, world));
      await inSomeTab(isRung, (third) => acceptRing(third, world));
      return `with ${otherUser(tab, choice, world)}, and ${added}`;
    },
  },
  hangUp: { weight: 2, when: (screen) => !!screen.ringing || inVoice(screen), run: ({ page }) => page.hangUp() },
  mute: { weight: 3, mutes: true, when: inVoice, run: ({ page }) => page.toggleMute() },
  deafen: { weight: 1, mutes: true, when: inVoice, run: ({ page }) => page.toggleDeafen() },
  pushToTalk: { weight: 2, mutes: true, when: inVoice, run: ({ page }, choice) => page.pushToTalk(choice % 2 === 0) },
  chooseWhisper: {
    weight: 1,
    when: inRoom,
    run: (tab, choice, world) => tab.page.toggleWhisperTarget(otherUser(tab, choice, world)),
  },
  whisper: {
    weight: 4,
    mutes: true,
    when: (screen, tab) => inVoice(screen) && tab.options.kind !== "element",
    run: async ({ page }, choice, world) => {
      const to = choice % 4 > 0 ? pick(page.screen().names, choice) : undefined;
      if (to) page.toggleWhisperTarget(to);
      if (to) await world.quiet();
      page.whisperKey(true);
      return to;
    },
  },
  endWhisper: { weight: 2, when: ({ whisperTo }) => !!whisperTo, run: ({ page }) => page.whisperKey(false) },
  camera: {
    weight: 2,
    when: inVoice,
    run: ({ page, device }, _, world) => {
      world.choseCamera.add(device.user);
      page.toggleCamera();
    },
  },
  share: { weight: 2, when: inVoice, run: ({ page }) => page.toggleScreen() },
  write: {
    weight: 5,
    when: inVoice,
    run: (tab, choice, world) => {
      const text = `text-${world.typed.size}-x`;
      const to = tab.page.type(text, choice % 2 === 0 ? undefined : otherUser(tab, choice >> 1, world));
      if (to) world.typed.set(text, { by: tab.device.user, to });
      if (choice % 3 === 1) tab.page.escape();
      if (choice % 5 !== 4) tab.page.send();
      return JSON.stringify({ text, to, escape: choice % 3 === 1, send: choice % 5 !== 4 });
    },
  },
  send: { weight: 1, when: inVoice, run: ({ page }) => page.send() },
  reload: { weight: 3, passive: true, run: (tab) => tab.reload(false) },
  closeTab: { weight: 1, run: (tab) => tab.reload(true) },
  closeClient: { weight: 3, when: isEmbedded, run: ({ page }) => page.unmount() },
  /** React's StrictMode runs an effect, its cleanup and the effect again. */
  remount: {
    weight: 2,
    when: isEmbedded,
    run: ({ page }, choice, { rooms }) => {
      page.join(pick(rooms, choice));
      page.unmount();
      if (choice % 3 > 0) page.mount();
    },
  },
  move: {
    weight: 2,
    passive: true,
    when: inRoom,
    run: (tab, _, world) => {
      const [from, { user }] = [tab.page.screen().room!, tab.device];
      const room = world.rooms.find((other) => other !== from);
      return world.moderate(from, user, () => ["move", { room, users: [user] }]);
    },
  },
  changeRole: {
    weight: 3,
    passive: true,
    when: inRoom,
    run: async (tab, _, world) => {
      const { room, isListener } = tab.page.screen();
      const role = isListener ? "speaker" : "listener";
      world.onlyListened.delete(tab.device.user);
      await world.moderate(room!, tab.device.user, (participant) => [
        "moderate",
        { participant, action: "role", role },
      ]);
      return role;
    },
  },
  kick: {
    weight: 1,
    passive: true,
    when: inRoom,
    run: (tab, _, world) =>
      world.moderate(tab.page.screen().room!, tab.device.user, (participant) => [
        "moderate",
        { participant, action: "remove" },
      ]),
  },
  loseConnection: {
    weight: 3,
    passive: true,
    run: ({ device }, choice, world) => {
      device.online = choice % 2 === 0;
      world.disconnect(device);
      return device.online ? "briefly" : "and stays offline";
    },
  },
  firewall: {
    weight: 4,
    passive: true,
    run: ({ device }, _, world) => {
      device.blocksWebRTC = !device.blocksWebRTC;
      for (const { document } of world.tabsOn(device)) for (const one of document.connections) one.followFirewall();
      return device.blocksWebRTC ? "closes" : "opens";
    },
  },
  sleep: {
    weight: 2,
    passive: true,
    when: inVoice,
    run: ({ device }, choice, world) => {
      const isLong = choice % 3 > 0;
      device.asleep = true;
      device.clockOffset += isLong ? 8 * HOUR : 0;
      world.disconnect(device);
      for (const tab of isLong ? world.tabsOn(device) : []) {
        tab.overslept = inVoice(tab.page.screen()) && !tab.page.screen().ringing;
        tab.mayBeMuted = true;
        tab.document.expired = true;
      }
      return isLong ? "for hours" : "briefly";
    },
  },
  restoreDevices: {
    weight: 4,
    passive: true,
    run: (_tab, _, world) => {
      for (const device of world.devices) if (!device.isReachable) world.restore(device);
    },
  },
  slowTokensAndDevices: { weight: 2, passive: true, run: ({ device }) => void (device.lag = device.lag ? 0 : 60) },
  restartServer: {
    weight: 1,
    passive: true,
    run: async (_tab, choice, world) => {
      await (choice % 2 === 0 ? world.server.kill() : world.server.stop());
      await world.server.start();
      for (const device of world.devices) if (device.isReachable) world.restore(device);
    },
  },
} satisfies Record<string, Action>;

export type ActionName = keyof typeof ACTIONS;

export interface Step {
  readonly action: ActionName;
  /** Selects among the tabs in which the action makes sense. */
  readonly tab: number;
  readonly choice: number;
  /** Milliseconds until the next step. Without it, the next one waits until things have settled. */
  readonly next: number | null;
}

function stepsOf(actions: readonly ActionName[], maxLength: number): fc.Arbitrary<Step[]> {
  const step = fc.record({
    action: fc.constantFrom(...actions.flatMap((name) => Array<ActionName>(ACTIONS[name].weight).fill(name))),
    tab: fc.nat(41),
    choice: fc.nat(29),
    next: fc.constantFrom(null, null, null, 0, 0, 2, 8, 30),
  });
  return fc.noBias(fc.array(step, { maxLength, size: "max" }));
}

/**
 * Generates sequences of the given actions. They tend to begin with joins, so that there is an audience. Each leaves out
 * some actions other than `kept`, which makes the others meet more often (Groce et al., "Swarm Testing", 2012).
 */
export function sequences(only = Object.keys(ACTIONS) as ActionName[], kept: ActionName[] = []): fc.Arbitrary<Step[]> {
  const omitted = fc.noBias(fc.subarray(only.filter((name) => !["join", "answer", ...kept].includes(name))));
  return fc
    .tuple(stepsOf(["join"], 8), stepsOf(only, 70), omitted)
    .map(([joins, rest, without]) => [...joins, ...rest.filter(({ action }) => !without.includes(action))]);
}

/** Performs a step. Resolves to its description, or to undefined if no tab can take it. */
export async function perform(world: World, step: Step): Promise<string | undefined> {
  const action: Action = ACTIONS[step.action];
  const able = world.tabs.filter((tab) => !tab.device.asleep && (action.when?.(tab.page.screen(), tab) ?? true));
  if (able.length === 0) return undefined;
  const tab = pick(able, step.tab);
  if (!action.passive) tab.overslept = false;
  if (action.mutes) tab.mayBeMuted = true;
  const detail = await action.run(tab, step.choice, world);
  return `${tab.name}: ${step.action} ${typeof detail === "string" ? detail : ""}`.trim();
}
