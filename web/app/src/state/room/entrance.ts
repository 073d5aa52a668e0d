import { HubbubError, isRoomKey } from "@hubbub/client";
import type { Seat, SeatRequest } from "@hubbub/client/internal/voice";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import { wasReplaced } from "../app/replaced-keys";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";
import { JoinPreference } from "./join-preference";
import type { Navigation, Route } from "./navigation.svelte";
import { seatDevices } from "./seat-devices";
import type { Session } from "./session.svelte";

export type RoomRequest = Partial<SeatRequest<VoiceRoom>>;

/** A join or a switch that is under way. */
export interface Entry {
  readonly Session: typeof Session;
  /** Where it began. If the user goes elsewhere meanwhile, it is abandoned. */
  readonly place: Route;
  readonly path: string;
}

/**
 * Requests the seats of rooms, with their keys and the page's devices. Its methods resolve to the new session, or to
 * undefined if the user has chosen otherwise meanwhile. They reject if the user could not enter.
 */
export class Entrance {
  readonly #page: Page;
  readonly #connection: Connection;
  readonly #navigation: Navigation;
  readonly #show: (seat: Seat<VoiceRoom>, room: VoiceRoom, entry: Entry) => void;
  readonly #preference: JoinPreference;
  #entry: Entry | undefined;

  /** `show` navigates to a seat's room. */
  constructor(
    page: Page,
    connection: Connection,
    navigation: Navigation,
    show: (seat: Seat<VoiceRoom>, room: VoiceRoom, entry: Entry) => void,
  ) {
    this.#page = page;
    this.#connection = connection;
    this.#navigation = navigation;
    this.#show = show;
    this.#preference = new JoinPreference(page.preferences, () => navigation.session?.voice);
  }

  join(userName: string, name: string, request: RoomRequest): Promise<Session | undefined> {
    return this.#enter(userName, name, ({ voice }, keyed) => {
      const { seat } = voice.join(name, {
        ...request,
        ...keyed,
        muted: request.muted === true || this.#page.memory.deafened !== undefined,
        devices: seatDevices(this.#page, this.#navigation),
        memory: this.#preference,
        title: (room) => this.#page.titles.of(room.name),
        seated: (seat, room) => this.#seated(seat, room),
      });
      return seat.entered();
    });
  }

  /** The session is the previous room's if this one has refused the user. */
  switchTo(name: string, from: Session, mutesIn: (room: VoiceRoom) => boolean): Promise<Session | undefined> {
    return this.#enter(this.#page.name, name, ({ voice }, keyed) =>
      voice.switchTo(name, { ...keyed, muted: !from.voice.talks || from.voice.deafened, mutesIn }),
    );
  }

  async #enter(
    userName: string,
    name: string,
    request: (client: VoiceClient, keyed: { key?: string }) => Promise<unknown>,
  ): Promise<Session | undefined> {
    const { place, session: before } = this.#navigation;
    const { keys, language, toasts } = this.#page;
    const [key, path] = [keys.of(name), location.pathname];
    const downgrades = key === undefined && keys.isEncrypted(name);
    if (downgrades && !(await this.#confirmUnencrypted(name))) return undefined;
    const Session = await this.#navigation.loadSession();
    if (key !== undefined) await assertUsable(key);
    if (this.#navigation.place !== place) return undefined;
    if (!Session) throw new HubbubError(0, "invalid", language.t.app.loadFailed);
    if (before?.video.screen) toasts.show(language.t.moves.screenStopped);
    before?.close();
    const client = this.#connection.open(userName);
    const stopForwarding = before && forwardControls(before, client);
    const entry = { Session, place, path };
    this.#entry = entry;
    const requested = request(client, key === undefined ? {} : { key });
    const { stay } = client.voice;
    await requested;
    stopForwarding?.();
    if (this.#entry !== entry) return undefined;
    if (this.#navigation.place === place) throw stay?.seat.error ?? new HubbubError(0, "closed", "the join has ended");
    return stay?.seat.state === "seated" ? (this.#navigation.session ?? undefined) : undefined;
  }

  #seated(seat: Seat<VoiceRoom>, room: VoiceRoom): void {
    if (this.#entry?.place !== this.#navigation.place) return void seat.leave();
    const { keys } = this.#page;
    if (room.key === undefined && keys.isEncrypted(room.name)) keys.markUnencrypted(room.name);
    this.#show(seat, room, this.#entry);
  }

  /** Asks before the user enters, without a key, a room that this device knows as encrypted. */
  async #confirmUnencrypted(room: string): Promise<boolean> {
    const { place } = this.#navigation;
    const { confirmation, language, titles } = this.#page;
    const words = language.t.keyLinks.unencrypted;
    const agreed = await confirmation.ask({
      ...words,
      title: words.title(titles.of(room)),
      testid: "join-unencrypted",
    });
    if (this.#navigation.place !== place) return false;
    if (!agreed && place.kind === "returning") this.#navigation.go({ kind: "lobby" });
    return agreed;
  }
}

async function assertUsable(key: string): Promise<void> {
  if (await wasReplaced(key))
    throw new HubbubError(403, "forbidden", "the room's link was changed", { keyChanged: true });
  if (!isRoomKey(key))
    throw new HubbubError(403, "forbidden", "the link's key is damaged", { encryption: "wrong_key" });
}

/** A closed session stays on screen until the next room is joined. Its controls apply to that one until they are stopped. */
function forwardControls({ voice }: Session, client: VoiceClient): () => void {
  const stopRemote = client.ownState.on("toggle", (what, on) => voice.toggle(what, on));
  voice.onswitching = (muted) => void client.voice.setMuted(muted).catch(() => {}); // a refusal leaves the user muted
  return () => {
    stopRemote();
    voice.onswitching = () => {};
  };
}
