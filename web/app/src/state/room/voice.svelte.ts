import type { MicrophoneError, Missed } from "@hubbub/client";
import type { Seat } from "@hubbub/client/internal/voice";
import { deviceWords } from "../../i18n/device-words";
import type { Page } from "../app/page.svelte";
import type { TalkMode } from "../app/preferences.svelte";
import { playsMusic, type AttributePublisher } from "./attributes";
import { LivePublishing } from "./publishing.svelte";
import type { VoiceRoom } from "../app/voice-client";

const ROUND_TRIPS_KEPT = 5;
/** Milliseconds that speech takes through capture and the rewind buffer, at least. */
const CAPTURE_DELAY = 60;

/** Mute, deafen and push-to-talk state in one room. */
export class Voice {
  readonly muted = $derived.by(() => this.#afterClose.muted ?? this.#publishing.now.muted);
  readonly deafened = $derived.by(() => this.#afterClose.deafened ?? this.#publishing.now.deafened);
  readonly hasMicrophone = $derived.by(() => this.#publishing.now.microphone !== null);
  /** The microphone and video were turned off after a long absence, and the user has not acknowledged it. */
  readonly afterAbsence = $derived.by(() => this.#publishing.now.afterAbsence && !this.#absenceSeen);
  /** Push-to-talk is held. */
  pushing = $state(false);

  /** The remote control is what holds push-to-talk. */
  remote = $state(false);
  /** The output device in use; empty for the default. */
  speaker = "";
  /** Explains a server mute; empty without one. */
  whySilenced: () => string = () => "";
  /** Called when `deafened` or the output device has changed. */
  onplaybackchange: () => void = () => {};
  /** Called when push-to-talk cannot open the microphone. */
  onrefused: () => void = () => {};
  ontalkkeymuted: (muted: boolean) => void = () => {};
  /** Gets a mute or unmute after `close`, for the room that is being joined. */
  onswitching: (muted: boolean) => void = () => {};

  readonly #page: Page;
  readonly #seat: Seat<VoiceRoom>;
  readonly #room: VoiceRoom;
  readonly #publishing: LivePublishing;
  #absenceSeen = $state(false);
  #talkKeyMuted = $state(false);
  /** The controls stay on screen while the next room is joined. See `onswitching`. */
  readonly #afterClose = $state<{ muted?: boolean; deafened?: boolean }>({});
  readonly #publisher: AttributePublisher;
  readonly #stops: (() => void)[];
  /** The number of active `holdBack` calls, such as for voice messages. */
  #holds = $state(0);
  /** Whether to unmute when the last hold is released. */
  #unmuteAfterHold = false;
  /** Whether to unmute on undeafen. */
  #unmuteLater = false;
  /** How often the user was unmuted. */
  #unmutes = 0;
  /** Runs during the release delay of push-to-talk. */
  #releaseTimer: ReturnType<typeof setTimeout> | undefined;
  /** The latest round-trip times to the server, in milliseconds. */
  #roundTrips: number[] = [];

  constructor(page: Page, seat: Seat<VoiceRoom>, publisher: AttributePublisher) {
    const room = seat.room!;
    this.#page = page;
    this.#seat = seat;
    this.#room = room;
    this.#publisher = publisher;
    this.#publishing = new LivePublishing(room);
    this.#talkKeyMuted = page.memory.talkKeyMuted;
    room.microphoneDevice = () => page.microphone.device;
    // The settings can open a microphone for testing while the room has none.
    const republish = (track: MediaStreamTrack) => void (this.hasMicrophone && page.attempt(room.setMicrophone(track)));
    page.microphone.onreplaced = republish;
    // The noise filter may have replaced the track during the join.
    if (page.microphone.track && page.microphone.track !== room.microphone) republish(page.microphone.track);
    if (page.preferences.music) void page.attempt(room.setMusic(true));
    publisher.music(page.preferences.music);
    this.#stops = [
      () => (page.microphone.onreplaced = () => {}),
      this.#publishing.close,
      room.on("publishing", () => (this.#absenceSeen &&= room.publishing.afterAbsence)),
      room.on("muted", (muted) => this.#onMuted(muted)),
      room.on("quality", ({ roundTrip }) => {
        if (roundTrip !== undefined) this.#roundTrips = [...this.#roundTrips, roundTrip].slice(-ROUND_TRIPS_KEPT);
      }),
      room.on("returned", (missed) => this.#onReturned(missed)),
      room.on("soundThinned", () => page.toasts.show(page.language.t.music.thinned)),
      room.on("microphone", (track, error) => this.#onMicrophoneChanged(track, error)),
    ];
    // The participant still has the attributes set by its previous device.
    if (room.self.attributes?.["deafened"]) publisher.deafened(false);
    // A user who places or accepts a call wants to hear it.
    if (seat.place === "call") return;
    const { deafened } = page.memory;
    if (deafened?.user === room.self.user) this.restoreDeafened(deafened.talks);
    else page.memory.deafened = undefined;
  }

  /** Whether `holdBack` mutes the user, who then speaks for a voice message or a microphone test. */
  get heldBack(): boolean {
    return this.#holds > 0;
  }

  /** Whether the user cannot unmute: as a listener, or under a server mute. */
  get #barred(): boolean {
    return this.#room.self.role === "listener" || this.#room.self.serverMuted === true;
  }

  /** Whether the user is unmuted, or will be once a permission prompt has opened the microphone. */
  get #isOn(): boolean {
    return !this.muted || (this.#afterClose.muted === undefined && this.#seat.talks);
  }

  /** The local input level, 0 to 1, even while muted. */
  get microphoneLevel(): number {
    return this.#room.microphoneLevel;
  }

  /** Whether the user is unmuted, or will be after undeafening. */
  get talks(): boolean {
    return this.deafened ? this.#unmuteLater : this.#isOn && !this.pushing;
  }

  /** With push-to-talk, the remote control's mute blocks every talk key. It outlasts the room. */
  get talkKeyMuted(): boolean {
    return this.#talkKeyMuted && this.#page.preferences.talkMode === "push";
  }

  get hint(): string {
    return this.#page.talkHint;
  }

  /** What a presenter must be told about their screen's audio: a server mute stops it, or their own mute does not. */
  get screenAudio(): "muted" | "shared" | undefined {
    const { screen, screenAudioMuted } = this.#publishing.now;
    if (screenAudioMuted) return "muted";
    const mutes = this.muted || this.#page.preferences.talkMode === "push";
    return mutes && screen?.getAudioTracks().length ? "shared" : undefined;
  }

  /** Returns a function that tells whether the user has muted or deafened since now, and still is. */
  watchSilence(): () => { muted: boolean; deafened: boolean } {
    const { talks, deafened } = this;
    const unmutes = this.#unmutes;
    return () => ({
      muted: !this.talks && (talks || this.#unmutes > unmutes),
      deafened: this.deafened && (!deafened || this.#unmutes > unmutes),
    });
  }

  /** Forces mute until the returned function is called. */
  holdBack(): () => void {
    this.pushEnd();
    if (this.#holds++ === 0) this.#unmuteAfterHold = this.#isOn;
    this.#mute();
    let released = false;
    return () => {
      if (released) return;
      released = true;
      if (--this.#holds > 0) return;
      if (this.#unmuteAfterHold && this.muted && this.hasMicrophone && !this.deafened && !this.#barred)
        void this.#setMuted(false);
    };
  }

  /**
   * Mutes until the user unmutes, and cancels every pending unmute. A listener, for example, must
   * not have their microphone opened by a host who lets them speak.
   */
  silence(): void {
    this.pushing = this.#unmuteLater = this.#unmuteAfterHold = false;
    if (this.deafened) this.#saveDeafened();
    this.#mute();
  }

  dismissAbsence(): void {
    this.#absenceSeen = true;
  }

  async toggleMuted(): Promise<void> {
    if (this.talkKeyMuted) return this.#muteTalkKey(false);
    if (this.pushing && !this.muted) return this.pushEnd();
    if (this.#barred) return this.#page.toasts.show(this.whySilenced() || this.#page.language.t.controls.listenerHint);
    if (this.heldBack) return this.#page.toasts.show(this.#page.language.t.files.unheardHint);
    // Unmuting also undeafens.
    if (this.deafened) this.#deafen(false);
    if (!this.hasMicrophone) return this.#startMicrophone();
    if (this.muted && this.#page.preferences.talkMode === "push") return this.#showTalkHint();
    await this.#setMuted(!this.muted);
  }

  /** Obeys the remote control. `on` is the state that it wants, if it has one. */
  toggle(what: "mute" | "deafen", on?: boolean): void {
    if (what === "deafen") {
      if (on !== this.deafened) this.toggleDeafened();
    } else if (this.#page.preferences.talkMode === "push") {
      const mutes = on ?? !(this.talkKeyMuted || this.deafened);
      if (!mutes && this.deafened) this.#deafen(false);
      this.#muteTalkKey(mutes);
    } else if (on === true) this.silence();
    else if (on === undefined || this.muted) void this.toggleMuted();
  }

  /** Call it from an effect, which then depends on what it reports. */
  reportInputMode(): void {
    const { microphone, preferences } = this.#page;
    this.#publisher.input(microphone.remoteControlled ? preferences.talkMode : undefined, this.talkKeyMuted);
  }

  /** Mutes when the mode needs a key. */
  useTalkMode(mode: TalkMode): void {
    this.#page.preferences.talkMode = mode;
    if (mode !== "open") this.silence();
  }

  /** Unmutes while a key or the button is held. Has no effect when the microphone is open. */
  pushStart(): void {
    if (this.muted) this.endReleaseDelay();
    else this.#clearReleaseTimer();
    if (this.heldBack || this.pushing || !this.muted) return;
    if (!this.hasMicrophone || this.#barred || this.deafened || this.talkKeyMuted) return this.onrefused();
    this.pushing = true;
    this.remote = false;
    void this.#setMuted(false);
  }

  /**
   * Follows the remote control's push-to-talk. A press has taken a round trip to get here, so the microphone resumes
   * that far in the past. The shortest recent round trip keeps what was said before the press private.
   */
  pushRemotely(held: boolean): void {
    const isOpenAnyway = !this.muted && !this.pushing;
    if (held && isOpenAnyway) {
      this.#page.toasts.show(this.#words.openWithoutKey);
      return this.onrefused();
    }
    if (held && (!this.pushing || this.#releaseTimer !== undefined)) {
      const opens = this.muted;
      this.pushStart();
      this.remote = this.pushing;
      if (opens && this.remote && this.#roundTrips.length > 0)
        this.#page.microphone.rewind(Math.min(...this.#roundTrips));
    } else if (!held && this.remote) this.pushRelease();
  }

  /** The user let go of the key or button: mutes after the release delay, so that the last word is not cut off. */
  pushRelease(): void {
    const { releaseDelay, talkMode } = this.#page.preferences;
    if (!this.pushing || talkMode !== "push" || releaseDelay === 0) return this.pushEnd();
    const inTransit = this.remote && this.#page.microphone.remoteControlled ? CAPTURE_DELAY : 0;
    this.#releaseTimer ??= setTimeout(() => this.pushEnd(), releaseDelay + inTransit);
  }

  /** Mutes at once if only the release delay keeps the microphone open. */
  endReleaseDelay(): void {
    if (this.#releaseTimer !== undefined) this.pushEnd();
  }

  /** Ends push-to-talk at once. */
  pushEnd(): void {
    this.#clearReleaseTimer();
    this.remote = false;
    if (!this.pushing) return;
    this.pushing = false;
    void this.#setMuted(true);
  }

  /** Deafens and mutes, or restores both. */
  toggleDeafened(): void {
    if (this.deafened) {
      const talks = !this.heldBack && this.#unmuteLater && this.hasMicrophone && !this.#barred;
      this.#deafen(false);
      if (talks) void this.#setMuted(false);
      return;
    }
    this.pushEnd();
    this.#deafen(true, this.#isOn);
    this.#mute();
  }

  /** Restores the deafened state of an earlier session. `talks` unmutes on undeafen. */
  restoreDeafened(talks: boolean): void {
    this.#deafen(true, talks && !this.#barred && this.#page.preferences.talkMode !== "push");
    this.#mute();
  }

  /** Switches the microphone or applies new constraints. */
  async useMicrophone(deviceId: string): Promise<void> {
    const { microphone, preferences } = this.#page;
    void this.#page.attempt(this.#room.setMusic(preferences.music));
    this.#publisher.music(preferences.music);
    // The settings can open a microphone for testing while the room has none.
    if (!this.hasMicrophone && !microphone.track) return void (preferences.microphone = deviceId);
    const track = await microphone.choose(deviceId);
    if (track && this.hasMicrophone) await this.#page.attempt(this.#room.setMicrophone(track));
  }

  setStereoPlacement(placed: boolean): void {
    this.#room.setStereoPlacement(placed);
  }

  /** Music is left alone, and so are bots, which often play it. */
  setLeveling(enabled: boolean, isBot: (user: string) => boolean): void {
    this.#room.setLeveling(enabled, { except: (person) => playsMusic(person) || isBot(person.user) });
  }

  async stopMusic(): Promise<void> {
    this.#page.preferences.music = false;
    await this.useMicrophone(this.#page.preferences.microphone);
  }

  /** Plays the room and voice whispers on a device. Rejects if the browser refuses it. */
  async setSpeaker(deviceId: string): Promise<void> {
    this.speaker = deviceId;
    this.onplaybackchange();
    await this.#room.setSpeaker(deviceId);
  }

  /** Opens the preferred microphone, also after the room has lost its own. The mute state stays. */
  async reopenMicrophone(): Promise<void> {
    const track = await this.#page.microphone.open();
    if (track && this.#stops.length > 0) await this.#page.attempt(this.#room.setMicrophone(track));
  }

  /** Closes a microphone that was opened for a call or a room which the user has not entered. */
  closeUnusedMicrophone(): void {
    const isUnused = !this.hasMicrophone && !this.#seat.isOpeningMicrophone;
    if (isUnused && !this.#page.microphone.error) this.#page.microphone.close(); // which would clear the error
  }

  close(): void {
    this.#unmuteAfterHold = false; // a later release must not unmute the next room
    this.endReleaseDelay();
    this.#page.microphone.rewind(0);
    for (const stop of this.#stops.splice(0)) stop();
  }

  get #words(): ReturnType<typeof deviceWords> {
    return deviceWords(this.#page.language.locale);
  }

  #showTalkHint(): void {
    const { microphone, talkKeyName, toasts } = this.#page;
    toasts.show(microphone.remoteControlled ? this.#words.holdEitherKey(talkKeyName) : this.hint);
  }

  #muteTalkKey(muted: boolean): void {
    if (muted === this.#talkKeyMuted) return;
    this.#talkKeyMuted = this.#page.memory.talkKeyMuted = muted;
    this.pushEnd();
    this.ontalkkeymuted(muted);
  }

  #onReturned({ playback }: Missed): void {
    this.#page.toasts.show(playback ? this.#words.missedPlayback : this.#words.missedMicrophone);
  }

  #clearReleaseTimer(): void {
    clearTimeout(this.#releaseTimer);
    this.#releaseTimer = undefined;
  }

  /** Deafening outlasts the session: the next room starts with it. */
  #saveDeafened(): void {
    this.#page.memory.deafened = this.deafened ? { user: this.#room.self.user, talks: this.#unmuteLater } : undefined;
  }

  #mute(): void {
    if (this.#isOn) void this.#setMuted(true);
  }

  async #setMuted(muted: boolean): Promise<void> {
    if (this.#stops.length > 0) return this.#page.attempt(this.#seat.setMuted(muted));
    this.#afterClose.muted = muted;
    this.onswitching(muted || this.pushing); // the next room would not get the key's release
  }

  #deafen(deafened: boolean, unmuteLater = false): void {
    this.#unmuteLater = unmuteLater;
    if (this.#stops.length === 0) this.#afterClose.deafened = deafened;
    else this.#room.setDeafened(deafened);
    this.#saveDeafened();
    this.#publisher.deafened(deafened);
    this.onplaybackchange();
  }

  async #startMicrophone(): Promise<void> {
    const { microphone, preferences, toasts } = this.#page;
    const track = await microphone.open();
    if (!track) return void (this.#page.dialog.open = "microphone");
    await this.#page.attempt(this.#room.setMicrophone(track));
    if (!this.hasMicrophone) return; // lost already
    if (preferences.talkMode === "push") return toasts.show(this.hint);
    // The permission prompt may have been open for a long time.
    if (!this.#barred && !this.deafened && !this.heldBack) await this.#setMuted(false);
  }

  #onMuted(muted: boolean): void {
    if (muted) this.#page.microphone.rewind(0);
    else this.#unmutes++;
    if (this.#publishing.now.afterAbsence) return this.silence();
    if (!muted || !this.#seat.mutedByHost) return;
    // A host's mute overrides a held push-to-talk key.
    this.pushing = false;
    if (!this.#room.self.serverMuted) this.#page.toasts.show(this.#page.language.t.room.mutedByHost);
  }

  #onMicrophoneChanged(track: MediaStreamTrack | null, error: MicrophoneError | undefined): void {
    const { microphone, toasts, language } = this.#page;
    if (track) microphone.error = null;
    else if (error) {
      // The client mutes when the microphone is lost.
      this.pushing = this.#unmuteLater = false;
      microphone.lost(error.reason === "missing" ? "none" : error.reason);
      toasts.show(language.t.room.microphoneLost);
    }
  }
}
