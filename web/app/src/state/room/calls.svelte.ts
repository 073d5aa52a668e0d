import { HubbubError } from "@hubbub/client";
import type { Call, CallMedia, EncryptionMemory, User } from "@hubbub/client";
import type { OwnCall, Seat, SeatRequest } from "@hubbub/client/internal/voice";
import { Ringtone } from "../../audio/ringtone";
import { CallNotification } from "./call-notification";
import { CallOutcomes, groupOutcomeOf, reasonOf, type OutcomeKind } from "./call-outcomes.svelte";
import type { Connection } from "../app/connection.svelte";
import type { CurrentCall, GroupCallPlace, Navigation } from "./navigation.svelte";
import type { Page } from "../app/page.svelte";
import { suspendedCall, takeCall } from "../app/suspended";
import type { VoiceRoom } from "../app/voice-client";
import { kindOfUser } from "../../text/user-kind";
import { seatDevices } from "./seat-devices";
import type { Session } from "./session.svelte";

/** The initial state of a call, restored after a reload or chosen when accepting. */
interface JoinState {
  readonly since?: number;
  readonly back?: string;
  readonly muted?: boolean;
  readonly deafened?: boolean;
  readonly camera?: boolean;
  readonly encryption?: EncryptionMemory;
  /** The call is this tab's, even if its session has not outlasted the reload. */
  readonly takeOver?: boolean;
  readonly group?: GroupCallPlace;
  readonly claim?: number | undefined;
}

const newCall: EncryptionMemory = { offered: false, encrypted: false, consented: false };
/** An earlier release saved nothing, so the call may have been encrypted. */
const unknownCall: EncryptionMemory = { offered: true, encrypted: true, consented: false };

/** The other person's camera and screen. A group call adds more on demand. */
const callVideoSlots = 2;
/** Milliseconds to wait for the other person's call after ours was refused as a duplicate of it. */
const crossedCallTimeout = 2_000;

/** Shows and rings the calls of the voice controller, from the first ring to the outcome afterwards. */
export class Calls {
  /** Ringing incoming calls, oldest first. */
  incoming = $state.raw<readonly Call[]>([]);
  /** The outgoing call. `call` is set once the server has responded. */
  outgoing = $state.raw<{ person: User; media: CallMedia; call?: Call } | null>(null);
  /** The id of the incoming call that was accepted here, until its room is joined. */
  accepting = $state<string>();
  readonly outcomes = new CallOutcomes();

  readonly #page: Page;
  readonly #connection: Connection;
  readonly #navigation: Navigation;
  readonly #ring = new Ringtone();
  readonly #notification = new CallNotification();
  /** Calls that are shown without a sound, because of the user's quiet hours or since another tab rings. */
  readonly #silent = new Set<string>();
  /** What the current call began with, for a reload before its room is joined. */
  #encryption = newCall;
  /** The call that was placed or answered here, until it is over or the user ends it. */
  #own: OwnCall<VoiceRoom> | undefined;
  /** The seat of the user's group call, which has no `OwnCall`. */
  #groupSeat: Seat<VoiceRoom> | undefined;

  constructor(page: Page, connection: Connection, navigation: Navigation) {
    this.#page = page;
    this.#connection = connection;
    this.#navigation = navigation;
    connection.oncall = (call) => this.receive(call);
  }

  get current(): CurrentCall | null {
    return this.#navigation.call;
  }

  /** The server lets other calls ring for a user who is in a group call, as in a room. */
  get #isInPair(): boolean {
    return this.current !== null && !this.#navigation.groupCall;
  }

  /** Whether any call is ringing or active. */
  get busy(): boolean {
    return this.outgoing !== null || this.current !== null || this.accepting !== undefined || this.incoming.length > 0;
  }

  async place(person: User, media: CallMedia = "audio"): Promise<void> {
    // A bot may answer before the user has read what the ringing dialog says.
    const bot = this.#page.labels.of(person.id)?.bot === true || kindOfUser(person.id) === "bot";
    if (bot && !(await this.#confirmUnencrypted(person))) return;
    if (this.outgoing || this.current || this.accepting) return;
    this.outgoing = { person, media };
    this.outcomes.shelve();
    const silenceSince = this.#navigation.session?.voice.watchSilence();
    const { client } = this.#connection;
    // Trigger the permission prompt now rather than when the callee answers.
    if (!client || !(await this.#page.microphone.ready())) {
      this.cancel();
      if (client) this.#page.dialog.open = "microphone";
      return;
    }
    if (!this.outgoing) return;
    const { camera } = this.#page;
    // The call does not wait for the camera, and goes on without one.
    if (media === "video") void camera.ready();
    this.#ring.start("outgoing");
    try {
      const placed = client.voice.place(person.id, media, (call) =>
        this.#enter(call, call.to, { ...silenceSince?.(), camera: camera.track !== null || camera.opening }),
      );
      this.#follow(client.voice.call, person, media);
      await placed;
    } catch (error) {
      if (this.outgoing?.person === person && client.calls.some(({ state }) => state === "accepted"))
        return this.#end("inCall", person, media);
      // When two people call each other at once, the server refuses the later call with 409. The
      // earlier one replaces it here, and may arrive after the refusal.
      if (error instanceof HubbubError && error.code === 409) {
        if (this.incoming.some(({ from }) => from.id === person.id)) return this.#dropCrossed(person);
        await new Promise((resolve) => setTimeout(resolve, crossedCallTimeout));
      }
      if (this.outgoing?.person === person) this.#end(reasonOf(error), person, media);
    }
  }

  #confirmUnencrypted(person: User): Promise<boolean> {
    const { confirmation, labels, language } = this.#page;
    const { call, encryption } = language.t;
    const text = encryption.sentences(encryption.callIsOff, encryption.callOff);
    return confirmation.ask({ title: call.callName(labels.label(person)), text, yes: call.call });
  }

  cancel(): void {
    if (!this.outgoing) return;
    this.#hangUp();
    this.#stopCalling();
    this.outcomes.restore();
  }

  /** Accepts with or without the user's own camera. The other person's is shown in either case. */
  async accept(call: Call, withCamera = false): Promise<void> {
    const voice = this.#connection.client?.voice;
    if (!voice || this.accepting || this.#isInPair) return;
    this.accepting = call.id;
    this.cancel();
    this.outcomes.shelve();
    this.#updateRingtone();
    if (withCamera) void this.#page.camera.ready();
    else this.#page.camera.close();
    const answered = voice.answer(call, (accepted) => this.#enter(accepted, call.from, { camera: withCamera }));
    this.#follow(voice.call, call.from, call.media);
    await answered.catch(() => {}); // `#follow` reports it
    await voice.call?.seat?.entered();
    this.accepting = undefined;
    this.#updateRingtone();
  }

  /** Joins a group call, instead of any room or other call. `person` has rung the user, or is a member of the chat. */
  async joinGroup(group: GroupCallPlace, person: User, entry: JoinState = {}): Promise<void> {
    const voice = this.#connection.client?.voice;
    if (!voice || this.accepting || this.#navigation.groupCall?.room === group.room) return;
    // As for a room, since many may be listening.
    const before = this.#navigation.session?.voice;
    const talks = this.current && before ? before.talks : this.#page.preferences.joinsTalking;
    const silence = { muted: !talks, deafened: before?.deafened === true };
    this.cancel();
    this.#hangUp();
    this.outcomes.shelve();
    if (!entry.camera) this.#page.camera.close(); // the room's
    const call = { id: group.room, media: entry.camera ? "video" : "audio" } as const;
    const request = this.#enter(call, person, { ...silence, ...entry, group });
    const title = () => this.#page.language.t.call.group;
    const { seat } = voice.join(group.room, { ...request, groupCall: true, title, claim: entry.claim });
    this.#followGroup(seat, person, call.media);
    await seat.entered();
  }

  async decline(call: Call): Promise<void> {
    this.#remove(call);
    await this.#connection.finish(this.#connection.client?.answer(call.id, false));
  }

  hangUp(): void {
    const { current } = this;
    if (!current) return;
    const isAlone = this.#navigation.session?.roster.people.length === 1;
    const ofGroup = isAlone ? "groupEnded" : "groupLeft";
    const kind = this.#navigation.groupCall ? ofGroup : "ended";
    this.#hangUp();
    this.#end(kind, current.person, current.media);
  }

  /** Rings for an incoming call, and says why it has stopped unless the user has answered it here. */
  receive(call: Call): void {
    if (call.from.id === this.#connection.client?.user?.id) return;
    if (call.state === "ringing") return this.#onRinging(call);
    if (this.#own?.call?.id === call.id || !this.incoming.some(({ id }) => id === call.id)) return;
    this.#remove(call);
    if (call.state === "accepted") this.outcomes.show("elsewhere", call.from, call.media);
    else if (call.state !== "declined") this.outcomes.show("missed", call.from, call.media);
  }

  /** Saves the call on page unload so that the next page can resume it. */
  suspend(): void {
    const { current } = this;
    if (!current) return;
    const { session, groupCall: group } = this.#navigation;
    // A microphone that only a held key keeps open must come back muted.
    const [muted, camera] = [session ? !session.voice.talks : false, session?.video.camera != null];
    const claim = this.#connection.client?.voice.room?.claim;
    const resume = this.#connection.client?.suspend();
    if (resume === undefined) return;
    const { id, person, media, since, back } = current;
    this.#page.memory.carriedRoom = back;
    suspendedCall.save({
      call: id,
      with: { person, media },
      ...(group && { group, claim }),
      resume,
      name: this.#page.name,
      since,
      at: Date.now(),
      back,
      muted,
      ...(session?.voice.deafened && { deafened: true }),
      camera,
      encryption: session?.roomInfo.encryptionMemory ?? this.#encryption,
    });
  }

  /** Resumes the call after a reload. */
  async restore(): Promise<void> {
    const suspended = takeCall();
    if (!suspended) return;
    this.#navigation.go({ kind: "returning", room: "" });
    const begun = suspended.with;
    try {
      await this.#connection.prepare();
      const client = this.#connection.open(suspended.name, suspended.resume);
      const user = await client.connect();
      if (suspended.group && begun) return await this.joinGroup(suspended.group, begun.person, suspended);
      const call = client.calls.find(({ id, state }) => id === suspended.call && state === "accepted");
      // The peer hung up, or the grace period expired.
      if (!call)
        return void (begun && this.outcomes.show("ended", begun.person, begun.media, undefined, suspended.back));
      const person = call.from.id === user.id ? call.to : call.from;
      const entry = { encryption: unknownCall, ...suspended, takeOver: call.elsewhere === true };
      client.voice.resumeCall(call, () => this.#enter(call, person, entry));
      this.#follow(client.voice.call, person, call.media);
      await client.voice.seat?.entered();
      this.#navigation.session?.captions.resumed();
    } catch {
      if (begun) this.#end("failed", begun.person, begun.media);
    } finally {
      if (this.#navigation.place.kind === "returning") this.#navigation.go({ kind: "lobby" });
    }
  }

  #follow(own: OwnCall<VoiceRoom> | undefined, person: User, media: CallMedia): void {
    if (!own || own === this.#own) return;
    this.#own = own;
    own.on("changed", () => {
      const { call, state } = own;
      if (own !== this.#own) return;
      if (state === "ringing" && call && this.outgoing) this.outgoing = { ...this.outgoing, call };
      if (state !== "over") return;
      this.#own = undefined;
      if (own.seat && call?.grown) this.#followGroup(own.seat, person, media);
      else if (own.seat) this.#onLeft(own, person, media);
      else if (call && own.callee === undefined) this.#onAnswerFailed(call, own.error);
      else if (call) this.#onNotAnswered(call); // `place` reports a refusal
    });
  }

  #followGroup(seat: Seat<VoiceRoom>, person: User, media: CallMedia): void {
    this.#groupSeat = seat;
    seat.on("changed", () => {
      if (seat !== this.#groupSeat || seat.state !== "closed") return;
      this.#groupSeat = undefined;
      const reason = seat.departure?.reason;
      if (reason === "closed") return; // the page is unloading
      this.#page.leavesDevicesOff ||= reason === "replaced";
      this.#end(groupOutcomeOf(seat), person, media);
    });
  }

  #onLeft({ call, seat }: OwnCall<VoiceRoom>, person: User, media: CallMedia): void {
    const { reason, why } = seat?.departure ?? {};
    if (reason === "closed") return; // the page is unloading
    if (call?.interrupted) return this.#end("interrupted", person, media);
    const hasFailed = call?.state === "accepted" && (reason !== undefined || seat?.error !== undefined);
    if (reason !== "replaced") return this.#end(hasFailed ? "failed" : "ended", person, media);
    this.#page.leavesDevicesOff = true;
    this.#end("left", person, media);
    this.outcomes.shown &&= { ...this.outcomes.shown, back: "", to: why?.elsewhere ?? seat?.name ?? "" };
  }

  #onAnswerFailed(call: Call, error: unknown): void {
    const isTooLate = error === undefined || (error instanceof HubbubError && [404, 409].includes(error.code));
    const goesOn = this.#connection.client?.calls.some(({ id }) => id === call.id);
    this.#remove(call);
    if (isTooLate) this.#end(goesOn ? "elsewhere" : "missed", call.from, call.media);
    else this.#end("failed", call.from, call.media);
  }

  #onNotAnswered({ state, interrupted, to, media }: Call): void {
    if (interrupted) return this.#end("interrupted", to, media);
    if (state === "cancelled") return this.cancel(); // on another device
    if (state === "missed") this.#end("unanswered", to, media);
    else this.#end(state === "declined" ? "declined" : "ended", to, media);
  }

  #onRinging(call: Call): void {
    if (this.#isInPair || this.incoming.some(({ id }) => id === call.id)) return;
    this.incoming = [...this.incoming, call];
    this.#dropCrossed(call.from);
    const { t } = this.#page.language;
    const { labels } = this.#page;
    const title = labels.loaded([call.from.id]).then(() => t.call.isCalling(labels.label(call.from)));
    if (this.#page.quiet.shouldRing(call.from.id))
      void this.#notification.show(title, t.call[call.media], call.id).then((mine) => {
        if (mine || !this.incoming.some(({ id }) => id === call.id)) return;
        this.#silent.add(call.id);
        this.#updateRingtone();
      });
    else this.#silent.add(call.id);
    this.#updateRingtone();
  }

  /** Abandons an unconfirmed call to a person whose own call is ringing here. */
  #dropCrossed(person: User): void {
    if (this.outgoing?.person.id === person.id && !this.outgoing.call) this.cancel();
  }

  #remove(call: Pick<Call, "id">): void {
    this.incoming = this.incoming.filter(({ id }) => id !== call.id);
    this.#silent.delete(call.id);
    if (this.incoming.length === 0) this.#notification.close();
    this.#updateRingtone();
  }

  #updateRingtone(): void {
    if (this.incoming.some(({ id }) => id !== this.accepting && !this.#silent.has(id))) this.#ring.start("incoming");
    else if (this.outgoing) this.#ring.start("outgoing");
    else this.#ring.stop();
  }

  /** Shows an accepted call instead of the user's room, and returns the request for its seat. */
  #enter(call: Pick<Call, "id" | "media">, person: User, entry: JoinState): SeatRequest<VoiceRoom> {
    const {
      since = Date.now(),
      back = this.#navigation.room || (this.current?.back ?? this.outcomes.returnRoom),
      muted = false,
      deafened = false,
      camera = false,
      encryption = newCall,
      group,
    } = entry;
    const { language, preferences, toasts } = this.#page;
    const current = { id: call.id, person, media: call.media, since, back, ...(group && { group }) };
    const talks = !muted && preferences.talkMode === "open";
    this.#encryption = encryption;
    this.#groupSeat = undefined; // the controller replaces it
    this.#remove(call);
    this.#ring.stop();
    if (this.#navigation.session?.video.screen) toasts.show(language.t.moves.screenStopped);
    this.#navigation.go({ kind: "call", call: current, session: null });
    let Loaded: typeof Session | undefined;
    const load = async () => {
      Loaded = await this.#navigation.loadSession();
      if (!Loaded) throw new Error("the code for calls could not be loaded");
    };
    return {
      ...(entry.takeOver && { takeOver: true }),
      video: callVideoSlots,
      encryption: "ask",
      encryptionMemory: encryption,
      refuseUnencrypted: preferences.refuseUnencrypted.value,
      muted: !talks || deafened,
      camera,
      devices: seatDevices(this.#page, this.#navigation),
      memory: { kept: "unset" }, // a call has a mute of its own
      ready: load(),
      seated: (seat, room) => {
        if (!Loaded || this.current !== current) return void seat.leave();
        const session = new Loaded(this.#page, this.#connection, seat);
        if (deafened) session.voice.restoreDeafened(talks);
        if (room.publishing.afterAbsence) this.#page.camera.close(); // the preview's
        this.outgoing = null;
        this.#navigation.go({ kind: "call", call: current, session });
        this.#updateRingtone();
      },
    };
  }

  #end(kind: OutcomeKind, person: User, media: CallMedia): void {
    const { current } = this;
    const isOrderly = kind === "ended" || kind === "groupEnded" || kind === "groupLeft";
    const lasted = current && isOrderly ? Date.now() - current.since : undefined;
    this.outcomes.show(kind, person, media, lasted, current?.back);
    if (current) this.#navigation.go({ kind: "lobby" });
    this.#stopCalling();
  }

  #stopCalling(): void {
    if (this.outgoing) this.#navigation.session?.voice.closeUnusedMicrophone();
    this.outgoing = null;
    this.#updateRingtone();
  }

  #hangUp(): void {
    const [own, groupSeat] = [this.#own, this.#groupSeat];
    this.#own = this.#groupSeat = undefined;
    if (own) void this.#connection.finish(own.hangUp());
    if (groupSeat) void this.#connection.finish(groupSeat.leave());
  }
}
