import type { Client } from "../client.js";
import { recognitionLanguage } from "../captions/language.js";
import { tokenFrom } from "../connection/token-url.js";
import { onDevicesChanged } from "../media/microphone.js";
import type { Missed } from "../media/room-options.js";
import type { Participant } from "../core/protocol.js";
import { parseRoomLink } from "../keylink/room-link.js";
import type { Room } from "../room.js";
import { providesName, type Token } from "./credentials.js";
import type { HubbubRoomEvents } from "./events.js";
import { Panel } from "./panel.js";
import { describeRestriction } from "./restriction.js";
import { RoomController } from "./room-controller.js";
import { languageOf, wordsOf, type Words } from "./words.js";

type Events = HubbubRoomEvents & HTMLElementEventMap;

export interface HubbubRoom {
  addEventListener<K extends keyof Events>(
    type: K,
    listener: (this: HubbubRoom, event: Events[K]) => void,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(
    type: string,
    listener: EventListenerOrEventListenerObject,
    options?: boolean | AddEventListenerOptions,
  ): void;
}

declare global {
  interface HTMLElementTagNameMap {
    "hubbub-room": HubbubRoom;
  }
}

/** HTMLElement is undefined during server-side rendering. */
const Base = typeof HTMLElement === "undefined" ? (class {} as unknown as typeof HTMLElement) : HTMLElement;

/** Milliseconds for which the element says what did not work while the page was hidden. */
const MISSED_DURATION = 15_000;

/** Attributes that are properties, too. */
const NAMES = ["server", "room", "name", "token", "muted", "captions", "exclusive"] as const;

/**
 * `<hubbub-room>`: an embeddable voice room.
 *
 * Attributes: `server` (`https://host`, by default the page's origin); `room`; `name`, `token` or `token-url` (with
 * none, the user enters a name); `room-key` for end-to-end encryption; `muted`; `captions`; `exclusive`;
 * `follow-moves`; `mute-after-absence`; `lang`, which is inherited.
 *
 * Changes made in one task are applied together after it, except that muting is immediate.
 */
export class HubbubRoom extends Base {
  static readonly observedAttributes = [
    ...NAMES,
    "room-key",
    "token-url",
    "follow-moves",
    "mute-after-absence",
    "lang",
  ];
  /** Default for elements without a `server` attribute. */
  static server: string | undefined;
  /** Starts the encryption worker, for a bundler that does not emit it by itself. Set it before joining. */
  static encryptionWorker: (() => Worker) | undefined;

  #panel: Panel | undefined;
  #token: Token;
  /** Fetches from `token-url`. */
  #fetchToken: Token;
  #client: Client | undefined;
  #missed: Missed | undefined;
  #missedTimer: ReturnType<typeof setTimeout> | undefined;
  readonly #controller: RoomController = new RoomController(this, {
    render: () => this.#show(),
    workerFactory: () => HubbubRoom.encryptionWorker,
    keyChanged: (key) => {
      if (this.#keyLink && !this.hasAttribute("room-key")) this.room = `${this.room}#k=${key}`;
      else this.roomKey = key;
      this.dispatchEvent(new CustomEvent("key", { detail: key }));
    },
    emit: (type, detail) => this.dispatchEvent(new CustomEvent(type, { detail })),
    whispered: (whisper) => {
      const isOurs = this.dispatchEvent(new CustomEvent("whisper", { detail: whisper, cancelable: true }));
      if (isOurs) this.#panel?.showWhisper(whisper, this.#words);
    },
    returned: (missed) => this.#showMissed(missed),
    userChanged: () => this.#panel?.clearWhispers(),
    announce: (event, name) =>
      this.#panel?.announce(event === "joined" ? this.#words.cameIn(name) : this.#words.wentOut(name)),
  });
  readonly #onPageHide = (event: PageTransitionEvent): void => {
    if (!event.persisted) this.#controller.suspend();
  };
  readonly #stops: (() => void)[] = [];

  get server(): string | undefined {
    return this.getAttribute("server") ?? HubbubRoom.server;
  }

  set server(server: string | undefined) {
    this.#set("server", server);
  }

  get room(): string {
    return this.#keyLink?.room ?? this.getAttribute("room") ?? "";
  }

  /** Changing it while joined moves to the new room. */
  set room(room: string) {
    this.#set("room", room);
  }

  /**
   * The key of an end-to-end encrypted room, from `generateRoomKey`. With one, even an empty one, the element never
   * joins unencrypted. Removing it leaves the room.
   */
  get roomKey(): string | undefined {
    return this.getAttribute("room-key") ?? this.#keyLink?.key;
  }

  set roomKey(key: string | undefined) {
    this.#set("room-key", key);
  }

  get name(): string {
    return this.getAttribute("name") ?? this.#controller.enteredName;
  }

  set name(name: string | undefined) {
    this.#set("name", name);
  }

  /**
   * An access token, or a function that is called for a new one before expiry. Another user's token, or none, ends the
   * session.
   */
  get token(): string | (() => Promise<string>) | undefined {
    return this.#token ?? (this.getAttribute("token") || this.#fetchToken);
  }

  set token(token: string | (() => Promise<string>) | undefined) {
    this.#token = token || undefined;
    if (!token) this.removeAttribute("token");
    this.#controller.changed();
  }

  /** An endpoint that responds to GET with an access token as text. It is used unless `token` is set. */
  get tokenUrl(): string | undefined {
    return this.getAttribute("token-url") ?? undefined;
  }

  set tokenUrl(url: string | undefined) {
    this.#set("token-url", url);
  }

  /** The mute state or, before joining, the initial state. */
  get muted(): boolean {
    return this.#controller.muted || (!this.#controller.active && isSet(this.getAttribute("muted")));
  }

  /** Undefined, which frameworks assign for a removed prop, changes nothing. */
  set muted(muted: boolean | undefined) {
    if (muted === undefined || muted === null) return;
    // Templates pass a bare attribute as the empty string.
    const mute = Boolean(muted) || String(muted) === "";
    this.#controller.setMuted(mute);
    if (!this.#controller.active) this.#set("muted", mute ? "" : undefined);
  }

  /** Whether captions are shown. The user's button changes it too. */
  get captions(): boolean {
    return isSet(this.getAttribute("captions"));
  }

  set captions(shown: boolean | undefined) {
    if (shown !== undefined && shown !== null) this.#setFlag("captions", shown);
  }

  /** One voice session per person. See `ClientOptions.exclusive`. */
  get exclusive(): boolean {
    return isSet(this.getAttribute("exclusive"));
  }

  set exclusive(exclusive: boolean | undefined) {
    this.#setFlag("exclusive", exclusive);
  }

  /** Lets hosts move the user to another room. `room` keeps its value, and `joined` is the room that they are in. */
  get followMoves(): boolean {
    return isSet(this.getAttribute("follow-moves"));
  }

  set followMoves(follows: boolean | undefined) {
    this.#setFlag("follow-moves", follows);
  }

  /** A user who was asleep or offline for long returns muted. See `ClientOptions.muteAfterAbsence`. */
  get muteAfterAbsence(): boolean {
    return isSet(this.getAttribute("mute-after-absence"));
  }

  set muteAfterAbsence(mutes: boolean | undefined) {
    this.#setFlag("mute-after-absence", mutes);
  }

  /**
   * The page's own client, to join with instead of a new one. A call that it joins then takes the user out of the
   * element's room, and joining that ends the call. The element never closes it, and leaves when it is replaced.
   */
  get client(): Client | undefined {
    return this.#client;
  }

  set client(client: Client | undefined) {
    this.#client = client ?? undefined;
    this.#controller.changed();
  }

  /** The joined `Room`. */
  get joined(): Room | undefined {
    return this.#controller.room;
  }

  /** All participants, including the local user, in join order. */
  get people(): readonly Participant[] {
    return [...(this.#controller.room?.participants.values() ?? [])];
  }

  /**
   * Joins the room, and then opens the microphone if the user may speak. Resolves after a permission prompt, whereas the
   * `joined` event does not wait for that. Rejects with a `HubbubError`, including when `leave` interrupts it.
   */
  join(): Promise<Room> {
    return this.#controller.join();
  }

  leave(): Promise<void> {
    return this.#controller.leave();
  }

  connectedCallback(): void {
    // Properties set before the element was upgraded shadow its accessors.
    for (const name of [...NAMES, "roomKey", "tokenUrl", "followMoves", "client"] as const) {
      if (!Object.hasOwn(this, name)) continue;
      const value = this[name];
      Reflect.deleteProperty(this, name);
      Reflect.set(this, name, value);
    }
    this.#panel ??= new Panel(this.attachShadow({ mode: "open" }), {
      join: (name) => {
        this.#controller.enteredName = name;
        void this.join().catch(() => undefined);
      },
      leave: () => void this.leave(),
      mute: () => (this.muted = !this.muted),
      toggleCaptions: () => (this.captions = !this.captions),
      toggleOwnCaptions: () => {
        const captions = this.joined?.captions;
        if (!captions) return;
        const language = recognitionLanguage(captions.settings.language || languageOf(this));
        void captions.captionOnDevice(captions.device === "on" || captions.device === "installing" ? null : language);
      },
      listen: () => void this.#controller.room?.resumePlayback(),
      allowUnencrypted: () => this.#controller.room?.allowUnencrypted(),
      choose: (deviceId) => this.#controller.selectMicrophone(deviceId),
    });
    // Before the client's own listener, which leaves for good.
    window.addEventListener("pagehide", this.#onPageHide, { capture: true });
    this.#stops.push(
      () => window.removeEventListener("pagehide", this.#onPageHide, { capture: true }),
      onDevicesChanged(() => void this.#controller.refreshMicrophones()),
    );
    this.#controller.changed();
  }

  disconnectedCallback(): void {
    for (const stop of this.#stops.splice(0)) stop();
    this.#controller.detached();
  }

  attributeChangedCallback(name: string, before: string | null, now: string | null): void {
    if (before === now) return;
    if (name === "token" && now !== null) this.#token = undefined;
    if (name === "token-url") this.#fetchToken = now ? tokenFrom(now) : undefined;
    if (name === "muted" && this.#controller.active && isSet(now) && !isSet(before)) this.#controller.setMuted(true);
    this.#controller.changed();
  }

  #set(name: string, value: string | undefined): void {
    if (value === undefined || value === null) this.removeAttribute(name);
    else this.setAttribute(name, value);
  }

  /** Templates pass a bare attribute as the empty string. */
  #setFlag(name: string, value: boolean | undefined): void {
    this.#set(name, Boolean(value) || String(value) === "" ? "" : undefined);
  }

  /** Set if `room` is the link of an encrypted room, whose key must not be used as a name. */
  get #keyLink(): ReturnType<typeof parseRoomLink> {
    const link = parseRoomLink(this.getAttribute("room") ?? "");
    return link?.key === undefined ? undefined : link;
  }

  get #words(): Words {
    return wordsOf(languageOf(this));
  }

  #showMissed(missed: Missed | undefined): void {
    clearTimeout(this.#missedTimer);
    if (missed) this.#missedTimer = setTimeout(() => this.#showMissed(undefined), MISSED_DURATION);
    this.#missed = missed;
    this.#show();
  }

  #show(): void {
    const { room, notice } = this.#controller;
    this.#panel?.show({
      words: this.#words,
      phase: room ? "in" : this.#controller.active ? "joining" : "out",
      needsName: !this.#client && !this.hasAttribute("name") && !providesName(this.token),
      people: this.people,
      self: room?.self.id ?? "",
      isSpeaking: (id) => room?.isSpeaking(id) ?? false,
      muted: this.muted,
      canSpeak: typeof this.#controller.restriction !== "object",
      playbackBlocked: room?.playbackBlocked ?? false,
      recorded: notice.recorded,
      transcribing: notice.transcribing,
      room,
      listeners: notice.broadcast?.listeners,
      namedSpeakers: notice.broadcast?.showSpeakers === true,
      microphones: this.#controller.microphones,
      microphone: room?.publishing.microphone?.getSettings().deviceId ?? "",
      message: this.#message(room),
    });
  }

  #message(room: Room | undefined): string {
    const words = this.#words;
    const { problem, microphoneProblem, reconnecting, mutedForRecording, restriction, movedTo, notice } =
      this.#controller;
    if (!room) return problem ? words.problems[problem] : "";
    if (reconnecting) return words.reconnecting;
    if (room.encryption.state === "failed") return describeFailure(words, room.encryption);
    if (room.mediaProblem === "blocked")
      return room.webSocketVoice === "unsupported" ? words.noFallback : words.soundBlocked;
    if (room.mediaProblem === "unsupported") return words.soundUnsupported;
    if (room.mediaProblem) return words.noSound;
    if (typeof restriction === "object") return describeRestriction(words, restriction);
    if (microphoneProblem) return words.microphones[microphoneProblem];
    if (room.publishing.afterAbsence) return words.mutedAfterAbsence;
    if (this.#missed) return words.missed[this.#missed.playback ? "playback" : "microphone"];
    if (mutedForRecording && room.recording) return words.joinedMuted;
    if (mutedForRecording && (room.broadcast || notice.transcribing)) return words.joinedMutedLive;
    if (restriction) return words.restrictions.lifted;
    return movedTo === undefined ? "" : words.movedTo(movedTo);
  }
}

function describeFailure(words: Words, { cause = "keys", fallback }: Room["encryption"]): string {
  const next = fallback ? [words.encryptionFallbacks[fallback]] : [];
  return [words.encryptionCauses[cause], words.encryptionFailed, ...next].join(" ");
}

/** React 18 renders `muted={false}` as `muted="false"`. */
function isSet(attribute: string | null): boolean {
  return attribute !== null && attribute !== "false";
}
