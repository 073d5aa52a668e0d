import { HubbubError, type ConnectionState, type User } from "@hubbub/client";
import type { Page } from "../app/page.svelte";
import type { Voice } from "./voice.svelte";
import type { VoiceAside, VoiceClient, VoiceRoom } from "../app/voice-client";

/** Milliseconds between two attempts to reconnect to the chosen people. */
const reconnectDelayMs = 1500;
/** The server's limit on recipients. */
const maxRecipients = 8;

/** An incoming voice whisper. */
export interface IncomingWhisper {
  readonly aside: VoiceAside;
  /** The id and name of the current or last speaker. */
  readonly id: string;
  readonly name: string;
  readonly speaking: boolean;
  /** It is a reply in the user's own whisper. */
  readonly own: boolean;
  /** Everyone who would hear a reply. */
  readonly audience: readonly User[];
  readonly mayReply: boolean;
}

export interface VoiceWhispersDeps {
  readonly page: Page;
  readonly client: VoiceClient;
  readonly room: VoiceRoom;
  readonly voice: Voice;
  readonly inCall: boolean;
  /** Announces a sentence to screen readers. */
  readonly announce: (sentence: string) => void;
}

/**
 * Voice whispers in one room: the chosen recipients, who hears the user, and who whispers to them.
 *
 * It fails closed. The room hears nothing from `press` to `release`, whatever happens to the whisper.
 * If the release cannot be observed, the user is muted.
 */
export class VoiceWhispers {
  /** The chosen recipients. They outlast reloads and changes of room. */
  to = $state.raw<readonly User[]>([]);
  /** The recipients who are currently connected. */
  reached = $state.raw<readonly User[]>([]);
  /** The whisper whose key or button is held, if any. */
  held = $state.raw<VoiceAside>();
  /** Everyone who hears the held whisper. */
  audience = $state.raw<readonly User[]>([]);
  /** Users who joined during the held reply. The user did not choose them, so the reply is paused. */
  newcomers = $state.raw<readonly User[]>([]);
  /** Whispers to the user, the newest first. */
  heard = $state.raw<readonly IncomingWhisper[]>([]);
  /** The whisper that the key replies to; undefined while there are chosen recipients. */
  keyReply = $state.raw<VoiceAside>();

  readonly #parts: VoiceWhispersDeps;
  readonly #stops: (() => void)[];
  /** The keys and pointers that are down. */
  readonly #holders = new Set<object>();
  readonly #remoteKey = {};
  /** The last speaker in each whisper. */
  readonly #last = new WeakMap<VoiceAside, User>();
  #user: string;
  #own: VoiceAside | undefined;
  #incoming: VoiceAside[] = [];
  /** The whisper of the last reply, and the ids of those who were in it when that began. */
  #reply: { readonly aside: VoiceAside; readonly to: readonly string[] } | undefined;
  /** The recipients of a press that waits for their whisper to connect. */
  #awaited: readonly User[] | undefined;
  #deafened: boolean;
  #closed = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(parts: VoiceWhispersDeps) {
    const {
      page: { memory },
      client,
      room,
      voice,
      inCall,
    } = parts;
    this.#parts = parts;
    this.#user = room.self.user;
    this.#deafened = voice.deafened;
    client.asides.listens = true;
    voice.onplaybackchange = () => this.applyPlayback();
    this.#stops = [
      client.on("aside", (aside) => this.#onIncoming(aside)),
      client.on("state", (state) => this.#connectionChanged(state)),
      room.on("participants", () => this.#incoming.length > 0 && this.#refresh()),
    ];
    this.#configurePlayback();
    if (memory.whisperHeld) this.#mute();
    memory.whisperHeld = false;
    if (!inCall) this.restore(memory.whisperTargetsOf(this.#user));
  }

  /** A whisper is held but nobody hears it. */
  get unheard(): boolean {
    return this.held !== undefined && this.audience.length === 0;
  }

  get inUse(): boolean {
    return this.held !== undefined || this.to.length > 0 || this.heard.length > 0;
  }

  isFor(user: string): boolean {
    return this.to.some(({ id }) => id === user);
  }

  /** Adds a user to the recipients, or removes them. */
  async toggle(user: User): Promise<void> {
    const { page, room } = this.#parts;
    const others = () => this.to.filter(({ id }) => id !== user.id);
    if (this.isFor(user.id)) return this.#choose(others());
    if (!room.microphone) {
      const track = await page.microphone.open();
      if (!track) return void (page.dialog.open = "microphone");
      await page.attempt(room.setMicrophone(track));
    }
    await this.#choose([...others(), user].slice(-maxRecipients));
  }

  clear(): void {
    void this.#choose([]);
  }

  /** Takes over the recipients of an earlier session. */
  restore(to: readonly User[]): void {
    if (to.length !== this.to.length || !to.every(({ id }) => this.isFor(id))) void this.#choose(to);
  }

  /** Speaks to the chosen people, or replies in `aside`, until `release` with the same `holder`. */
  press(holder: object, aside?: VoiceAside): void {
    const { page, client } = this.#parts;
    if (!this.inUse) page.toasts.show(page.language.t.aside.noTarget);
    if (aside && !this.held) this.#reply = { aside, to: aside.people.map(({ id }) => id) };
    const starts = !aside && !this.held && !this.#deafened;
    this.#hold(holder, aside ?? this.#own ?? client.asides.nobody());
    if (starts && !this.held?.speaking) this.#awaited = this.to;
  }

  /** The remote control's key acts as the page's own does. */
  followRemoteKey(change: "pressed" | "released" | "lost"): void {
    if (change === "pressed") return this.press(this.#remoteKey, this.keyReply);
    if (change === "lost") this.interrupt(this.#remoteKey);
    else this.release(this.#remoteKey);
  }

  /** Withholds the microphone from the room until `release`, without starting a whisper. */
  suppress(holder: object): void {
    if (!this.#holders.has(holder)) this.#hold(holder, this.#parts.client.asides.nobody());
  }

  release(holder: object): void {
    if (!this.#holders.delete(holder) || this.#holders.size > 0) return;
    this.#parts.page.memory.whisperHeld = false;
    this.#stopSpeaking();
  }

  /**
   * Ends a whisper whose release cannot be observed: that of `holder`, or any. The user may still be
   * whispering, so they are muted.
   */
  interrupt(holder?: object): void {
    if (this.#closed || (holder ? !this.#holders.has(holder) : this.#holders.size === 0)) return;
    this.#mute();
    for (const one of holder ? [holder] : [...this.#holders]) this.release(one);
  }

  /** Applies deafen, the output device and the users' volumes, as they are for the room. */
  applyPlayback(): void {
    const { deafened } = this.#parts.voice;
    this.#configurePlayback();
    if (deafened !== this.#deafened) {
      this.#deafened = deafened;
      if (this.to.length > 0) void this.#choose(this.to);
    }
    this.#refresh();
  }

  /** If a whisper is still held, `memory.whisperHeld` makes the next session start muted. */
  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    for (const stop of this.#stops.splice(0)) stop();
    // The room may outlive this session for a moment: the microphone stays held back until it ends.
    this.#parts.client.asides.listens = false;
    this.to = [];
    this.#own?.leave();
    for (const aside of this.#incoming) aside.disconnect(); // the next session is invited again
  }

  #hold(holder: object, aside: VoiceAside): void {
    this.#parts.voice.endReleaseDelay();
    this.#holders.add(holder);
    this.#parts.page.memory.whisperHeld = true;
    if (this.held || this.#closed) return;
    // A microphone that opens during the press would not be withheld from the room.
    if (!this.#parts.room.microphone) this.#parts.voice.silence();
    this.held = aside;
    this.newcomers = [];
    aside.speak().catch(() => this.#refresh()); // `unheard` reports it
    this.#refresh();
  }

  #stopSpeaking(): void {
    this.#parts.voice.endReleaseDelay();
    const { held } = this;
    this.held = this.#awaited = undefined;
    this.newcomers = [];
    void held?.stop();
    this.#refresh();
  }

  #mute(): void {
    const { page, voice } = this.#parts;
    if (!voice.muted) page.toasts.show(page.language.t.aside.interrupted);
    voice.silence();
  }

  #configurePlayback(): void {
    const {
      page: { preferences },
      client: { asides },
      voice,
    } = this.#parts;
    asides.setDeafened(voice.deafened);
    asides.setSpeaker(voice.speaker);
    asides.setVolumes(preferences.volumes);
  }

  async #choose(to: readonly User[]): Promise<void> {
    if (this.#closed) return;
    const before = this.#own;
    this.to = [...to]; // its identity tells a pending #begin that it is outdated
    this.#own = undefined;
    this.#parts.page.memory.saveWhisperTargets(this.#user, to);
    before?.leave();
    this.#refresh();
    await this.#begin();
  }

  async #begin(): Promise<void> {
    clearTimeout(this.#timer);
    const { page, client } = this.#parts;
    const { to } = this;
    if (to.length === 0 || this.#deafened || client.state !== "connected") return;
    try {
      const aside = await client.asides.begin(to.map(({ id }) => id));
      if (to !== this.to) return aside.leave();
      this.#own = aside;
      aside.on("changed", () => this.#ownChanged(aside));
      this.#ownChanged(aside);
    } catch (error) {
      if (to !== this.to) return;
      // 409: the server does not have the user back in the room, or undeafened, yet.
      const refused =
        error instanceof HubbubError &&
        error.code >= 400 &&
        error.code < 500 &&
        error.code !== 409 &&
        error.code !== 429;
      if (!refused) return this.#scheduleReconnect();
      this.clear();
      page.toasts.show(page.language.t.aside.refused);
    }
  }

  /** Reconnects to the same people after a pause. */
  #scheduleReconnect(): void {
    clearTimeout(this.#timer);
    if (this.to.length > 0) this.#timer = setTimeout(() => this.#own ?? void this.#choose(this.to), reconnectDelayMs);
  }

  #connectionChanged(state: ConnectionState): void {
    if (state !== "connected") return;
    const user = this.#parts.client.user?.id ?? this.#user;
    if (user !== this.#user) {
      // signed in to another account
      this.#user = user;
      this.clear();
    } else if (!this.#own) this.#scheduleReconnect();
  }

  #ownChanged(aside: VoiceAside): void {
    if (aside !== this.#own) return;
    if (aside.ended) {
      this.#own = undefined;
      this.#scheduleReconnect();
    } else if (aside.connected) this.#speakIfAwaited(aside);
    this.#refresh();
  }

  /** Starts the whisper of a press that came too early, unless the recipients have changed since. */
  #speakIfAwaited(aside: VoiceAside): void {
    const { held } = this;
    const awaited = this.#awaited;
    if (this.#closed || awaited?.length !== this.to.length || !awaited.every(({ id }) => this.isFor(id))) return;
    this.held = aside;
    // `speak` withholds the microphone before the placeholder returns it.
    aside.speak().catch(() => this.#refresh());
    if (aside.speaking) this.#awaited = undefined;
    if (held !== aside) void held?.stop();
  }

  #onIncoming(aside: VoiceAside): void {
    this.#incoming = [aside, ...this.#incoming];
    aside.on("changed", () => this.#refresh());
    this.#refresh();
  }

  /** The whisper's other participants. */
  #othersIn(aside: VoiceAside | undefined): User[] {
    return aside?.connected ? aside.people.filter(({ id }) => id !== this.#user) : [];
  }

  #refresh(): void {
    if (this.#closed) return;
    const { held } = this;
    const reply = this.#reply;
    if (held?.speaking && held === reply?.aside) {
      this.newcomers = this.#othersIn(held).filter(({ id }) => !reply.to.includes(id));
      if (this.newcomers.length > 0) held.silence();
    }
    this.audience = held?.audience ?? [];
    const present = this.#othersIn(this.#own);
    this.reached = this.to.filter(({ id }) => present.some((person) => person.id === id));
    this.#updateIncoming();
    // The key stays with the whisper that the user last replied to, whoever else begins one.
    const replies = this.to.length > 0 ? [] : this.heard.filter(({ mayReply }) => mayReply).map(({ aside }) => aside);
    this.keyReply = replies.find((aside) => aside === reply?.aside) ?? replies[0];
  }

  /** Updates the incoming whispers, and ducks the room while one is audible. */
  #updateIncoming(): void {
    const { page, room, announce: said } = this.#parts;
    // A button that is held stays until its release.
    this.#incoming = this.#incoming.filter((aside) => !aside.ended || aside === this.held);
    const isAudible = (user: string) => user !== this.#user && !this.#deafened && page.preferences.volumeOf(user) > 0;
    const before = this.heard;
    this.heard = [...(this.#own ? [this.#own] : []), ...this.#incoming].flatMap((aside) => {
      const speaker = aside.people.find(({ id, speaking }) => speaking && isAudible(id));
      if (speaker) this.#last.set(aside, speaker);
      const last = this.#last.get(aside);
      const own = aside === this.#own;
      // The user's own whisper has its own button, and shows a reply only while it lasts.
      if (!last || (own && !speaker)) return [];
      const audience = this.#othersIn(aside);
      const mayReply =
        !own &&
        audience.length > 0 &&
        !aside.listenOnly &&
        room.self.role !== "listener" &&
        !room.self.serverMuted &&
        !this.#deafened;
      return [{ aside, id: last.id, name: last.name, speaking: speaker !== undefined, own, audience, mayReply }];
    });
    const speaks = (list: readonly IncomingWhisper[]) => list.some(({ speaking }) => speaking);
    if (speaks(this.heard) !== speaks(before)) room.setLowered(speaks(this.heard));
    for (const { aside, name, speaking } of this.heard) {
      if (speaking && !before.some((one) => one.aside === aside && one.speaking))
        said(page.language.t.aside.whispers(name));
    }
  }
}
