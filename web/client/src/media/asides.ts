import { Emitter } from "../core/emitter.js";
import { HubbubError, toHubbubError } from "../core/errors.js";
import type { Connection, Player } from "./transport/connection.js";
import type { Listening } from "./transport/listening.js";
import { Peer } from "./peer.js";
import { FALLBACK_DELAY, Transports } from "./transports.js";
import type { Aside as AsideState, AsidePerson, User } from "../core/protocol.js";
import type { NotifyFn, RequestFn } from "../connection/rpc-types.js";
import { sleep } from "../core/sleep.js";
import { Gate } from "../encryption/gate.js";
import type { HeldBack } from "./held-back.js";
import type { WhisperKey, WhisperKeys } from "../encryption/whisper-keys.js";

export interface AsidesParts {
  request: RequestFn;
  notify: NotifyFn;
  configuration: () => Promise<RTCConfiguration>;
  /** @internal The client's. Without it, whispers use only WebRTC. */
  transports?: Transports;
  /** Withholds the microphone from the room. Returns undefined if there is no microphone. */
  holdBack: () => HeldBack | undefined;
  /** The current room, whose deafen, volumes and encryption apply to whispers too. */
  room: () =>
    | {
        readonly deafened: boolean;
        readonly self?: { readonly user: string };
        readonly whisperKeys: WhisperKeys | undefined;
        readonly gate?: Gate;
        volumeOfUser(user: string): number;
      }
    | undefined;
  /** Called when an incoming voice whisper has been joined. */
  incoming: (aside: Aside) => void;
  /** `Asides.audience` may have changed. */
  changed?: () => void;
}

/** `heard` is an alias of `incoming`. Without `room`, no room's deafen, volumes or encryption apply. */
type AsidesOptions = Omit<AsidesParts, "room" | "incoming"> &
  Partial<Pick<AsidesParts, "room">> &
  (
    | { incoming: AsidesParts["incoming"]; heard?: AsidesParts["incoming"] }
    | { incoming?: undefined; heard: AsidesParts["incoming"] }
  );

/** State shared by all voice whispers of a client. */
interface Shared {
  readonly listening: Listening;
  readonly transports: Transports;
  /** By user ID. Users without an entry play at their room volume. */
  volumes: ReadonlyMap<string, number>;
  /** Cuts the release delay of other whispers short, so that they do not carry the start of this one. */
  readonly silenceOthers: (aside: Aside) => void;
  /** The whisper that is between `speak` and `stop`. */
  pressed?: Aside | undefined;
}

export type AsideEvents = {
  /** The participants, speakers or connection state changed, or the whisper ended. */
  changed: () => void;
};

/**
 * Milliseconds for which the whisper continues after `stop`. Users release the key during the last syllable, which must
 * not reach the room.
 */
const RELEASE_DELAY = 350;
/** Milliseconds that `speak` waits for the connection. */
const CONNECT_TIMEOUT = 10_000;

/**
 * A voice whisper: audio for selected users over a separate peer connection. It ends with the signaling connection and
 * is not resumed.
 */
export class Aside extends Emitter<AsideEvents> {
  readonly #parts: AsidesParts;
  readonly #shared: Shared;
  #state: AsideState;
  #peer: Connection | undefined;
  /** The last connection that was replaced because its encryption worker never started. */
  #replaced: Connection | undefined;
  #playback: Player | undefined;
  /** Set if it is end-to-end encrypted. */
  #key: WhisperKey | undefined;
  #held: HeldBack | undefined;
  #speaking = false;
  /** Incremented by `speak` and `stop`, so that the latest call wins. */
  #generation = 0;
  /** `speak` is waiting for the connection. */
  #awaited = false;

  /** @internal Use `Client.asides`. */
  constructor(parts: AsidesParts, shared: Shared, state: AsideState) {
    super();
    this.#parts = parts;
    this.#shared = shared;
    this.#state = state;
    this.on("changed", () => parts.changed?.());
  }

  get id(): string {
    return this.#state.id;
  }

  get from(): User {
    return this.#key?.from() ?? this.#state.from;
  }

  /** User IDs of the recipients. */
  get to(): readonly string[] {
    return this.#state.to;
  }

  /** The users currently connected, including the local user. */
  get people(): readonly AsidePerson[] {
    const key = this.#key;
    return key ? this.#state.people.map((one) => ({ ...one, name: key.nameOf(one.id) })) : this.#state.people;
  }

  get ended(): boolean {
    return this.#state.ended === true;
  }

  get connected(): boolean {
    return !this.ended && this.#peer?.state === "connected";
  }

  /** Our role or `whisper` grant does not allow us to speak here. */
  get listenOnly(): boolean {
    return this.#state.listenOnly === true;
  }

  /** Whether the microphone is being sent to `people`. A host's mute clears it until the next `speak`. */
  get speaking(): boolean {
    return this.#speaking;
  }

  /** The users who hear the microphone through this whisper now. */
  get audience(): readonly User[] {
    const self = this.#parts.room()?.self?.user;
    return this.#speaking && this.connected ? this.people.filter(({ id }) => id !== self) : [];
  }

  /**
   * Sends the microphone only to `people` until `stop`. The room stops receiving the microphone immediately, even if
   * the whisper fails. It waits for a whisper that is still connecting. Rejects if it cannot be heard, or not with the
   * encryption that `Room.encryption` shows. A room that is joined before `stop` is joined muted.
   */
  async speak(): Promise<void> {
    const generation = ++this.#generation;
    this.#held ??= this.#parts.holdBack();
    this.#shared.pressed = this.#held && this;
    this.#shared.silenceOthers(this);
    if (!this.#held) throw new HubbubError(0, "microphone", "no microphone");
    if (this.#peer?.state === "new" || this.#peer?.state === "connecting") {
      this.#awaited = true;
      await this.#peer.settled(CONNECT_TIMEOUT);
      if (generation !== this.#generation || !this.#awaited || !this.#held)
        throw new HubbubError(0, "unheard", "voice whisper was stopped before it had connected");
    }
    if (this.#shared.listening.deafened)
      throw new HubbubError(0, "unheard", "voice whispers are unavailable while deafened");
    if (!this.connected) throw new HubbubError(0, "unheard", "voice whisper is not connected");
    if (!this.#gate.passes(this.#peer?.cipher))
      throw new HubbubError(0, "unheard", "voice whisper cannot be end-to-end encrypted");
    this.#speaking = true;
    this.#parts.changed?.();
    try {
      const announced = this.#parts.request("speak_aside", { aside: this.id, speaking: true }, { repeat: false });
      await Promise.all([this.#peer?.send("microphone", this.#held.track), announced]);
    } catch (error) {
      if (generation === this.#generation) this.silence();
      throw toHubbubError(error);
    }
  }

  /** Stops sending immediately. The room still hears nothing until `stop`. */
  silence(): void {
    this.#awaited = false;
    if (!this.#speaking) return;
    this.#speaking = false;
    void this.#peer?.send("microphone", null).catch(() => undefined); // fails only once closed
    this.#parts.notify("speak_aside", { aside: this.id, speaking: false });
    this.emit("changed");
  }

  /** Returns the microphone to the room after a short release delay. */
  async stop(): Promise<void> {
    const generation = ++this.#generation;
    if (this.#shared.pressed === this) this.#shared.pressed = undefined;
    await sleep(RELEASE_DELAY);
    if (generation !== this.#generation) return;
    this.silence();
    await this.#peer?.send("microphone", null).catch(() => undefined);
    if (generation !== this.#generation) return;
    this.#held?.release();
    this.#held = undefined;
  }

  /** Ends an outgoing whisper for everyone. Leaves an incoming one, which is not offered again. */
  leave(): void {
    if (!this.ended) this.#parts.notify("leave_aside", { aside: this.id });
    this.close();
  }

  /** Like `leave`, but an incoming whisper is offered again. Use it unless the user chose to leave. */
  disconnect(): void {
    if (!this.ended) this.#parts.notify("leave_aside", { aside: this.id, temporary: true });
    this.close();
  }

  /** @internal Encrypts all connections with this key, and ends the whisper when its members change. */
  useKey(key: WhisperKey): void {
    this.#key = key;
    if (this.ended) key.close();
    void key.outdated.then(() => this.leave());
  }

  /** @internal Joins or reconnects. */
  async join(): Promise<void> {
    await this.connect(async (offer) => {
      const params = { aside: this.id, offer };
      return (await this.#parts.request("join_aside", params, { repeat: false })).answer;
    });
  }

  /** @internal `negotiate` exchanges an SDP offer for the answer. */
  async connect(negotiate: (offer: string) => Promise<string>): Promise<void> {
    this.silence();
    const previous = this.#peer;
    const peer = await this.#shared.transports.open({
      slots: this.to.length,
      newCipher: () => this.#key?.frames.connection(),
      changed: (changed) => this.#peerChanged(changed),
    });
    this.#peer = peer;
    try {
      await peer.accept(await negotiate((await peer.offer()).offer));
    } catch (error) {
      peer.close();
      throw error;
    } finally {
      previous?.close();
    }
    this.#playback?.close();
    if (this.ended) return peer.close();
    this.#playback = peer.play(this.#shared.listening, () => undefined);
    this.#bindSlots();
    this.#applyVolumes();
    this.#playback.start();
    void this.#fallBackUnlessUp(peer);
  }

  /** @internal */
  receive(state: AsideState): void {
    this.#state = state;
    if (state.ended) return this.close();
    if (state.muted || state.listenOnly) this.silence();
    this.#bindSlots();
    this.#applyVolumes();
    this.emit("changed");
  }

  /** @internal Applies changed playback settings and encryption. */
  apply(): void {
    if (this.#shared.listening.deafened || !this.#gate.passes(this.#peer?.cipher)) this.silence();
    if (this.connected && this.#peer?.cipher?.isStale() && this.#gate.isOpen && this.#peer !== this.#replaced) {
      this.#replaced = this.#peer;
      void this.join().catch(() => this.disconnect());
    }
    this.#applyVolumes();
    this.#playback?.apply();
    void this.#playback?.applySpeaker().catch(() => undefined);
  }

  /** @internal Releases local resources only. The microphone stays withheld from the room until `stop`. */
  close(): void {
    this.#playback?.close();
    this.#peer?.close();
    this.#key?.close();
    this.#peer = this.#playback = undefined;
    this.#speaking = false;
    this.#state = { ...this.#state, people: [], ended: true };
    this.emit("changed");
  }

  get #gate(): Gate {
    return this.#parts.room()?.gate ?? Gate.UNENCRYPTED;
  }

  /**
   * Audio can arrive before the server has named the user in a slot. Until then the slot plays no
   * louder than the quietest user who could be in it, so that a silenced one is never heard.
   */
  #applyVolumes(): void {
    const { from, to, slots = {} } = this.#state;
    const volumeOf = (user: string) => this.#shared.volumes.get(user) ?? this.#parts.room()?.volumeOfUser(user) ?? 1;
    const unnamed = Math.min(1, ...[from.id, ...to].map(volumeOf));
    for (const mid of this.#peer?.receivers.keys() ?? []) {
      const user = slots[mid];
      this.#playback?.setVolume(mid, user === undefined ? unnamed : volumeOf(user));
    }
  }

  #bindSlots(): void {
    const { slots = {} } = this.#state;
    const mids = [...(this.#peer?.receivers.keys() ?? [])];
    this.#peer?.setOccupants(mids.map((mid) => ({ mid, participant: slots[mid] ?? null, source: "microphone" })));
  }

  /** A whisper stays on a WebSocket, since it is short. */
  async #fallBackUnlessUp(peer: Connection): Promise<void> {
    const { transports } = this.#shared;
    await peer.settled(FALLBACK_DELAY);
    const isDown = () => peer === this.#peer && peer instanceof Peer && !peer.hasPath && peer.state !== "failed";
    if (!isDown() || !(await transports.canFallBack()) || !isDown()) return;
    transports.failed(peer);
    await this.join().catch(() => this.disconnect());
  }

  #peerChanged(peer: Connection): void {
    if (peer !== this.#peer) return;
    if (peer.state === "connected" && peer.cipher?.isStale()) this.apply();
    this.emit("changed");
    if (peer.state === "disconnected") void this.#fallBackUnlessUp(peer);
    if (peer.state === "failed" && !peer.everConnected) this.#shared.transports.failed(peer);
    if (peer.state === "failed") void this.join().catch(() => this.disconnect());
  }
}

/** Manages outgoing and incoming voice whispers. Incoming ones play only if `listens` is set. */
export class Asides {
  /** Whether to accept incoming whispers. Senders can see whether they were accepted. */
  listens = false;
  readonly #parts: AsidesParts;
  readonly #shared: Shared;
  #deafened = false;
  readonly #open = new Map<string, Aside>();

  constructor(parts: AsidesOptions) {
    // Each is called as a method, since `parts` may be an instance of a class.
    this.#parts = {
      request: (method, params, options) => parts.request(method, params, options),
      notify: (method, params) => parts.notify(method, params),
      configuration: () => parts.configuration(),
      holdBack: () => parts.holdBack(),
      room: () => parts.room?.(),
      incoming: (aside) => (parts.incoming ? parts.incoming(aside) : parts.heard(aside)),
      changed: () => parts.changed?.(),
    };
    this.#shared = {
      listening: { deafened: false, speaker: "" },
      transports:
        parts.transports ?? new Transports({ configuration: this.#parts.configuration, webSocket: () => undefined }),
      volumes: new Map(),
      silenceOthers: (aside) => {
        for (const other of this.#open.values()) if (other !== aside) other.silence();
      },
    };
  }

  /**
   * Opens a whisper to the given users ahead of speaking, replacing any previous one. `Aside.people` lists who has
   * connected. In an end-to-end encrypted room it reaches only users in that room, and ends when one of them joins,
   * reloads or leaves: begin it again then.
   */
  async begin(users: readonly string[]): Promise<Aside> {
    const key = await this.#parts.room()?.whisperKeys?.create(users);
    const to = key?.to ?? users;
    const unknown = { id: "", from: { id: "", name: "" }, to, people: [] };
    const aside = new Aside(this.#parts, this.#shared, unknown);
    if (key) aside.useKey(key);
    try {
      await aside.connect(async (offer) => {
        const { answer, aside: state } = await this.#parts.request(
          "aside",
          { to, offer, ...(key && { commit: key.commit }) },
          { repeat: false },
        );
        const outdated = aside.ended;
        aside.receive(state);
        if (outdated) aside.leave();
        else this.#open.set(state.id, aside);
        return answer;
      });
    } catch (error) {
      aside.close();
      throw error;
    }
    return aside;
  }

  /**
   * Returns an ended whisper whose `speak` rejects but still withholds the microphone from the room. Use it when the
   * whisper key is held while disconnected.
   */
  nobody(): Aside {
    return new Aside(this.#parts, this.#shared, {
      id: "",
      from: { id: "", name: "" },
      to: [],
      people: [],
      ended: true,
    });
  }

  /** @internal Whether the user is still speaking into a whisper of the previous room. */
  takePressed(): boolean {
    const { pressed } = this.#shared;
    this.#shared.pressed = undefined;
    return pressed !== undefined;
  }

  /**
   * While deafened, here or by `Room.setDeafened`, nothing is played or sent and no aside is joined.
   * Also set the attribute `deafened` to `"yes"`: the server then reports us as unreachable.
   */
  setDeafened(deafened: boolean): void {
    this.#deafened = deafened;
    this.apply();
  }

  /** 0 to 2 by user id, also for users in other rooms. `Room.setVolume` applies to the rest. */
  setVolumes(volumes: Iterable<readonly [user: string, volume: number]>): void {
    this.#shared.volumes = new Map([...volumes].map(([user, volume]) => [user, Math.max(0, Math.min(2, volume))]));
    this.apply();
  }

  setSpeaker(deviceId: string): void {
    this.#shared.listening.speaker = deviceId;
    this.apply();
  }

  /** @internal Those who hear the microphone through any whisper. */
  get audience(): readonly User[] {
    return [...this.#open.values()].flatMap((aside) => aside.audience);
  }

  /** @internal Applies the listening preferences, ours and the room's. */
  apply(): void {
    this.#shared.listening.deafened = this.#deafened || this.#parts.room()?.deafened === true;
    for (const aside of this.#open.values()) aside.apply();
  }

  /** @internal */
  receive(state: AsideState): void {
    const known = this.#open.get(state.id);
    if (state.ended) this.#open.delete(state.id);
    if (known) known.receive(state);
    else if (!state.ended && this.listens && !this.#shared.listening.deafened) void this.#accept(state);
  }

  /** @internal Closes all whispers, which do not outlive their signaling connection. */
  connectionChanged(): void {
    const previous = [...this.#open.values()];
    this.#open.clear();
    for (const aside of previous) aside.close();
  }

  async #accept(state: AsideState): Promise<void> {
    const aside = new Aside(this.#parts, this.#shared, state);
    this.#open.set(state.id, aside);
    try {
      const keys = this.#parts.room()?.whisperKeys;
      if (keys) aside.useKey(await keys.open(state));
      else if (state.commit !== undefined)
        throw new HubbubError(409, "conflict", "an encrypted voice whisper needs an encrypted room");
      await aside.join();
      if (!this.listens)
        aside.disconnect(); // the UI would not show it
      else if (!aside.ended) this.#parts.incoming(aside);
    } catch {
      this.#open.delete(state.id); // the server will offer it again
      aside.close();
    }
  }
}
