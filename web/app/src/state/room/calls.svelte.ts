import { HubbubError, type Call, type CallMedia, type EncryptionMemory, type User } from "@hubbub/client";
import { Ringtone } from "../../audio/ringtone";
import { CallNotification } from "./call-notification";
import type { Connection } from "../app/connection.svelte";
import type { CurrentCall, Navigation } from "./navigation.svelte";
import type { Page } from "../app/page.svelte";
import { suspendedCall } from "../app/suspended";
import { kindOfUser } from "../../text/user-kind";

/** How a call ended. */
export type OutcomeKind =
  | "declined"
  | "busy"
  | "inCall" // the user is, in another tab or on another device
  | "dnd"
  | "offline"
  | "unanswered" // outgoing
  | "missed"
  | "elsewhere" // incoming
  | "ended"
  | "interrupted" // nobody hung up
  | "left" // the user entered voice in another tab or on another device
  | "forbidden"
  | "failed";

export interface Outcome {
  kind: OutcomeKind;
  person: User;
  media: CallMedia;
  /** Call duration in milliseconds. */
  duration?: number;
  /** The room that the user left for the call. */
  back: string;
  /** With `left`: the room or call that the user has entered. */
  to?: string;
}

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
}

const newCall: EncryptionMemory = { offered: false, encrypted: false, consented: false };
/** An earlier release saved nothing, so the call may have been encrypted. */
const unknownCall: EncryptionMemory = { offered: true, encrypted: true, consented: false };

/** The other person's camera and screen. */
const callVideoSlots = 2;
/** How long an outcome is shown, in milliseconds; longer when there is a room to go back to. */
const outcomeDurationMs = 9_000;
const outcomeWithReturnDurationMs = 60_000;
/** Milliseconds to wait for the other person's call after ours was refused as a duplicate of it. */
const crossedCallTimeout = 2_000;

/** Incoming and outgoing calls, from the first ring to the outcome that is shown afterwards. */
export class Calls {
  /** Ringing incoming calls, oldest first. */
  incoming = $state.raw<readonly Call[]>([]);
  /** The outgoing call. `call` is set once the server has responded. */
  outgoing = $state.raw<{ person: User; media: CallMedia; call?: Call } | null>(null);
  /** The id of the incoming call that was accepted here, until its room is joined. */
  accepting = $state<string>();
  outcome = $state.raw<Outcome | null>(null);

  readonly #page: Page;
  readonly #connection: Connection;
  readonly #navigation: Navigation;
  readonly #ring = new Ringtone();
  readonly #notification = new CallNotification();
  /** Calls that are shown without a sound, because of the user's quiet hours or since another tab rings. */
  readonly #silent = new Set<string>();
  #dismissTimer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the pointer or the keyboard is on the outcome. */
  #reading = false;
  /** An outcome with a room to go back to, hidden while another call is under way. */
  #shelved: Outcome | null = null;
  /** What the current call began with, for a reload before its room is joined. */
  #encryption = newCall;

  constructor(page: Page, connection: Connection, navigation: Navigation) {
    this.#page = page;
    this.#connection = connection;
    this.#navigation = navigation;
    connection.oncall = (call) => this.receive(call);
  }

  get current(): CurrentCall | null {
    return this.#navigation.call;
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
    this.#shelveOutcome();
    const { client } = this.#connection;
    // Trigger the permission prompt now rather than when the callee answers.
    if (!client || !(await this.#page.microphone.ready())) {
      this.cancel();
      if (client) this.#page.dialog.open = "microphone";
      return;
    }
    if (!this.outgoing) return;
    // The call does not wait for the camera, and goes on without one.
    if (media === "video") void this.#page.camera.ready();
    this.#ring.start("outgoing");
    try {
      const call = await client.call(person.id, media);
      // Cancelled before it began.
      if (this.outgoing === null) void client.hangup(call.id).catch(() => {});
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
    const call = this.outgoing?.call;
    this.outgoing = null;
    this.#updateRingtone();
    if (call) this.#hangUp(call.id);
    this.#restoreOutcome();
  }

  /** Accepts with or without the user's own camera. The other person's is shown in either case. */
  async accept(call: Call, withCamera = false): Promise<void> {
    if (this.accepting || this.current) return;
    this.accepting = call.id;
    if (this.outgoing) this.cancel();
    this.#shelveOutcome();
    this.#updateRingtone();
    const { camera, microphone } = this.#page;
    if (withCamera) void camera.ready();
    else camera.close();
    // Without a microphone the user can still listen. The call's mute button asks again.
    await microphone.ready();
    try {
      const accepted = await this.#connection.client!.answer(call.id, true);
      this.#remove(call);
      await this.#enter(accepted, call.from, { camera: withCamera });
    } catch (error) {
      const tooLate = error instanceof HubbubError && (error.code === 409 || error.code === 404);
      const elsewhere = this.#connection.client?.calls.some(({ id }) => id === call.id);
      this.#remove(call);
      this.#end(!tooLate ? "failed" : elsewhere ? "elsewhere" : "missed", call.from, call.media);
    } finally {
      this.accepting = undefined;
      this.#remove(call);
    }
  }

  async decline(call: Call): Promise<void> {
    this.#remove(call);
    await this.#connection.finish(this.#connection.client?.answer(call.id, false));
  }

  hangUp(): void {
    const { current } = this;
    if (!current) return;
    this.#end("ended", current.person, current.media);
    this.#hangUp(current.id);
  }

  dismiss(): void {
    clearTimeout(this.#dismissTimer);
    this.outcome = this.#shelved = null;
    this.#reading = false;
  }

  /** Keeps the outcome while the pointer or the keyboard is on it (WCAG 2.2.1). */
  readOutcome(reading: boolean): void {
    this.#reading = reading;
    this.#scheduleDismiss();
  }

  receive(call: Call): void {
    const own = call.from.id === this.#connection.client?.user?.id;
    if (call.state === "ringing") {
      if (!own) this.#onRinging(call);
      else if (this.outgoing?.person.id === call.to.id && !this.outgoing.call)
        this.outgoing = { ...this.outgoing, call };
      return;
    }
    if (own) this.#onOutgoingChanged(call);
    else this.#onIncomingChanged(call);
  }

  /** Saves the call on page unload so that the next page can resume it. */
  suspend(): void {
    const { current } = this;
    if (!current) return;
    const { session } = this.#navigation;
    // A microphone that only a held key keeps open must come back muted.
    const [muted, camera] = [session ? !session.voice.talks : false, session?.video.camera != null];
    const resume = this.#connection.client?.suspend();
    if (resume === undefined) return;
    const { id, person, media, since, back } = current;
    this.#page.memory.carriedRoom = back;
    suspendedCall.save({
      call: id,
      with: { person, media },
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
    const suspended = suspendedCall.take();
    if (!suspended) return;
    this.#navigation.go({ kind: "returning", room: "" });
    let begun = suspended.with;
    try {
      await this.#connection.prepare();
      const client = this.#connection.open(suspended.name, suspended.resume);
      const user = await client.connect();
      const call = client.calls.find(({ id, state }) => id === suspended.call && state === "accepted");
      // The peer hung up, or the grace period expired.
      if (!call) return void (begun && this.#show("ended", begun.person, begun.media, undefined, suspended.back));
      begun = { person: call.from.id === user.id ? call.to : call.from, media: call.media };
      if (suspended.camera) void this.#page.camera.ready();
      // The grace period is short, so join first if the browser would prompt for permission.
      const asks = !(await this.#page.microphone.allowed());
      if (!asks) await this.#page.microphone.ready();
      await this.#enter(call, begun.person, {
        encryption: unknownCall,
        ...suspended,
        takeOver: call.elsewhere === true,
      });
      this.#navigation.session?.captions.resumed();
      if (asks && !suspended.muted && !suspended.deafened) void this.#navigation.session?.voice.toggleMuted();
    } catch {
      if (begun) this.#end("failed", begun.person, begun.media);
    } finally {
      if (this.#navigation.place.kind === "returning") this.#navigation.go({ kind: "lobby" });
    }
  }

  /** A call that the user placed, on this device or another, has a new state. */
  #onOutgoingChanged(call: Call): void {
    if (this.current?.id === call.id) return this.#end(call.interrupted ? "interrupted" : "ended", call.to, call.media);
    if (this.outgoing?.call?.id !== call.id) return;
    if (call.interrupted) return this.#end("interrupted", call.to, call.media);
    switch (call.state) {
      case "accepted": {
        const { camera } = this.#page; // on, or about to be
        const entered = this.#enter(call, call.to, { camera: camera.track !== null || camera.opening });
        void entered.catch(() => {
          this.#end("failed", call.to, call.media);
          this.#hangUp(call.id); // the other person would wait in vain
        });
        break;
      }
      case "cancelled": // on another device
        this.outgoing = null;
        this.#updateRingtone();
        this.#restoreOutcome();
        break;
      default:
        this.#end(
          call.state === "declined" ? "declined" : call.state === "missed" ? "unanswered" : "ended",
          call.to,
          call.media,
        );
    }
  }

  #onIncomingChanged(call: Call): void {
    if (this.current?.id === call.id)
      return this.#end(call.interrupted ? "interrupted" : "ended", call.from, call.media);
    if (this.accepting === call.id || !this.incoming.some(({ id }) => id === call.id)) return;
    this.#remove(call);
    if (call.state === "accepted") this.#show("elsewhere", call.from, call.media);
    else if (call.state !== "declined") this.#show("missed", call.from, call.media);
  }

  #onRinging(call: Call): void {
    if (this.current || this.incoming.some(({ id }) => id === call.id)) return;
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

  #remove(call: Call): void {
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

  /** Joins the call's room. A room that the user is in is left. */
  async #enter(call: Call, person: User, entry: JoinState): Promise<void> {
    const {
      since = Date.now(),
      back = this.#navigation.room || this.#returnRoom,
      muted = false,
      deafened = false,
      camera = false,
      encryption = newCall,
    } = entry;
    this.#encryption = encryption;
    const current = { id: call.id, person, media: call.media, since, back };
    this.#ring.stop();
    if (this.#navigation.session?.video.screen) this.#page.toasts.show(this.#page.language.t.moves.screenStopped);
    this.#navigation.go({ kind: "call", call: current, session: null });
    const Session = await this.#navigation.loadSession();
    if (this.current !== current) return; // hung up meanwhile
    if (!Session) throw new Error("the code for calls could not be loaded");
    const {
      microphone: { track },
      preferences,
    } = this.#page;
    const silent = muted || deafened || !track || preferences.talkMode !== "open";
    const options = { muted: silent, slots: 2, video: callVideoSlots, ...(track && { microphone: track }) };
    const room = await this.#connection.client!.join(call.room, {
      ...options,
      ...(entry.takeOver && { takeOver: true }),
      encryption: "ask",
      encryptionMemory: encryption,
      refuseUnencrypted: preferences.refuseUnencrypted.value,
    });
    if (this.current !== current) return void room.leave(); // hung up meanwhile
    const ended = (reason: string, to = call.room) => {
      if (reason !== "replaced") return this.#end("failed", person, call.media);
      this.#page.leavesDevicesOff = true;
      this.#end("left", person, call.media);
      this.outcome &&= { ...this.outcome, back: "", to };
    };
    const session = new Session(this.#page, this.#connection, room, { inCall: true, ended });
    if (deafened) session.voice.restoreDeafened(!muted && preferences.talkMode === "open");
    this.#navigation.go({ kind: "call", call: current, session });
    this.outgoing = null;
    this.#updateRingtone();
    if (camera) session.video.restoreCamera();
  }

  #end(kind: OutcomeKind, person: User, media: CallMedia): void {
    const { current } = this;
    const lasted = current && kind === "ended" ? Date.now() - current.since : undefined;
    this.#show(kind, person, media, lasted, current?.back);
    this.outgoing = null;
    if (current) this.#navigation.go({ kind: "lobby" });
    this.#updateRingtone();
  }

  #show(kind: OutcomeKind, person: User, media: CallMedia, lasted?: number, back = this.#returnRoom): void {
    this.outcome = { kind, person, media, back, ...(lasted !== undefined && { duration: lasted }) };
    this.#shelved = null;
    this.#scheduleDismiss();
  }

  /** The room that was left for an earlier call. It is offered until the user dismisses it or joins a room. */
  get #returnRoom(): string {
    return (this.outcome ?? this.#shelved)?.back ?? "";
  }

  #shelveOutcome(): void {
    const shelved = this.#returnRoom ? (this.outcome ?? this.#shelved) : null;
    this.dismiss();
    this.#shelved = shelved;
  }

  #restoreOutcome(): void {
    this.outcome ??= this.#shelved;
    this.#shelved = null;
    this.#scheduleDismiss();
  }

  #scheduleDismiss(): void {
    clearTimeout(this.#dismissTimer);
    if (!this.outcome || this.#reading || this.outcome.kind === "left") return; // the user is elsewhere
    this.#dismissTimer = setTimeout(
      () => this.dismiss(),
      this.outcome.back ? outcomeWithReturnDurationMs : outcomeDurationMs,
    );
  }

  #hangUp(id: string): void {
    void this.#connection.finish(this.#connection.client?.hangup(id));
  }
}

function reasonOf(error: unknown): OutcomeKind {
  if (error instanceof HubbubError && error.data["doNotDisturb"]) return "dnd";
  const reason = error instanceof HubbubError ? error.reason : "failed";
  return reason === "busy" || reason === "offline" || reason === "forbidden" ? reason : "failed";
}
