import { ModelMediaSocket, type ModelMedia } from "./media.ts";
import type { Screen, Source } from "./page.ts";
import type { Tab, World } from "./world.ts";

const SOURCES: readonly Source[] = ["microphone", "camera", "screen"];

/** A tab's screen beside what it really does. */
interface Observed {
  readonly tab: Tab;
  readonly user: string;
  readonly screen: Screen;
  /** The participants that the server has for the tab's sessions. */
  readonly seats: readonly string[];
  /** The connections that the server forwards from and to, with their room or voice whisper. */
  readonly live: readonly { readonly connection: ModelMedia; readonly place: string }[];
}

async function observe(tab: Tab): Promise<Observed> {
  const { sockets, connections, mediaSockets } = tab.document;
  const seats = (await Promise.all(sockets.map((socket) => socket.participant()))).filter((id) => id !== undefined);
  const usable = [...(tab.device.blocksWebRTC ? [] : connections), ...mediaSockets];
  const live = usable.flatMap((connection) => {
    const { attachment, isOpen } = connection;
    if (!attachment || !isOpen) return [];
    if ("whisper" in attachment) return [{ connection, place: `whisper ${attachment.whisper}` }];
    return seats.includes(attachment.participant) ? [{ connection, place: attachment.room }] : [];
  });
  return { tab, user: tab.device.user, screen: tab.page.screen(), seats, live };
}

const list = (users: readonly string[]) => `[${[...new Set(users)].sort().join(", ")}]`;

/** The users who get a source from a tab. */
function receivers(from: Observed, source: Source, all: readonly Observed[]): string[] {
  if (from.screen.isListener) return []; // the server forwards nothing
  const places = from.live.filter(({ connection }) => connection.sends(source)).map(({ place }) => place);
  return all
    .filter((to) => to.user !== from.user && to.live.some(({ place }) => places.includes(place)))
    .map(({ user }) => user);
}

/** The users who get a source according to a screen. */
function shown(screen: Screen, source: Source): readonly string[] {
  if (screen.isListener) return [];
  if (source === "microphone") return screen.whisperTo ?? (screen.muted ? [] : screen.names);
  return screen[source] ? screen.names : [];
}

function* ofTab(own: Observed, all: readonly Observed[]): Generator<string> {
  const { tab, screen, seats } = own;
  const { tracks, connections, mediaSockets, sockets } = tab.document;
  const lacksVideo = all.some(({ live }) => live.some(({ connection }) => connection instanceof ModelMediaSocket));
  for (const source of SOURCES) {
    const [actual, named] = [list(receivers(own, source, all)), list(shown(screen, source))];
    const mayBeFewer = lacksVideo && source !== "microphone";
    const isAsShown = mayBeFewer
      ? receivers(own, source, all).every((user) => shown(screen, source).includes(user))
      : actual === named;
    if (!isAsShown) yield `shows ${named} as the audience of its ${source}, which reaches ${actual}`;
    const reported = screen.audience[source];
    if (receivers(own, source, all).some((user) => !reported.includes(user)))
      yield `has the audience ${list(reported)} in the library for its ${source}, which reaches ${actual}`;
    const isOn = source === "microphone" ? screen.room : screen[source];
    if (!isOn && !screen.ringing && tracks.some((track) => track.source === source && track.readyState === "live"))
      yield `captures its ${source}, which its screen does not show${screen.closed ? ", after close()" : ""}`;
  }
  const media = [...connections, ...mediaSockets];
  if (screen.muted && !screen.whisperTo && media.some((one) => one.isOpen && one.sends("microphone")))
    yield "is muted, and sends its microphone";
  if (seats.length !== (screen.room ? 1 : 0)) yield `shows the room ${screen.room}, and has ${seats.length} seats`;
  if (screen.closed && [...sockets, ...mediaSockets].some(({ readyState }) => readyState < 2))
    yield "is connected after close()";
  if (screen.room?.startsWith("call:") && !tab.tookCall) yield "is in a call that it has neither placed nor answered";
  if (tab.overslept && (!screen.muted || screen.camera || screen.screen)) yield "sends again after a long sleep";
}

/** The rules of the voice controller, which a page that uses only the library must keep by itself. */
function* ofController({ tab, user, screen }: Observed, world: World): Generator<string> {
  const { kind } = tab.options;
  if (kind === "library") return;
  const inCall = screen.room?.startsWith("call:") === true;
  if (screen.isListener && (!screen.muted || screen.camera || screen.screen))
    yield "is a listener, and has a source on";
  if (world.onlyListened.has(user) && tab.document.tracks.some(({ source }) => source === "microphone"))
    yield "has asked a listener for the microphone";
  if (inCall && kind !== "element with client" && screen.muted && !tab.mayBeMuted)
    yield "is silent in a call, although the user has not muted";
  if (screen.camera && !inCall && !world.choseCamera.has(user)) yield "shows a call's camera to a room";
}

/** Returns the violated invariants, and the tabs whose microphone is heard. All devices must be awake and online. */
export async function check(world: World): Promise<{ violations: string[]; heard: Tab[] }> {
  const all = await Promise.all(world.tabs.map(observe));
  const violations = [...world.leaks];
  for (const user of world.users) {
    const rooms = all.filter((own) => own.user === user).flatMap(({ screen }) => screen.room ?? []);
    if (rooms.length > 1) violations.push(`${user} is in voice in ${rooms.sort().join(" and ")}`);
  }
  for (const own of all)
    for (const violation of [...ofTab(own, all), ...ofController(own, world)])
      violations.push(`${own.tab.name} ${violation}`);
  const heard = all.filter((own) => receivers(own, "microphone", all).length > 0).map(({ tab }) => tab);
  return { violations, heard };
}
