import { encryptionRefusalOf, HubbubError } from "@hubbub/client";
import type { Seat } from "@hubbub/client/internal/voice";
import { hasTokenInUrl } from "../../text/access-token";
import { describeFiles } from "../../text/files";
import { roomFromPath, defaultRoom, toRoomName } from "../../text/room-name";
import { hideSpoilers } from "../../text/spoiler";
import type { Calls } from "./calls.svelte";
import type { Connection, PrivateMessage } from "../app/connection.svelte";
import type { EndReason, Navigation } from "./navigation.svelte";
import type { Page } from "../app/page.svelte";
import type { People } from "../app/people.svelte";
import type { VoiceRoom } from "../app/voice-client";
import { endReason } from "./end-reason";
import { Entrance, type Entry, type RoomRequest } from "./entrance";
import { followSession } from "./follow-session.svelte";
import { confirmJoining, isUninformed, type Consent } from "./join-consent";
import type { Session } from "./session.svelte";
import { suspendedSession, type SuspendedSession } from "../app/suspended";
import { Tabs } from "./tabs.svelte";
import { isUnattended } from "./unattended-recording";

/** Describes a move that the user did not initiate. */
export interface Moved {
  /** The host's name; empty for an idle move. */
  readonly by: string;
  readonly from: string;
  readonly room: string;
  /** The move ended the user's screen share. */
  readonly screenStopped?: boolean;
}

/** Joins and leaves rooms: from the lobby, by URL, after a reload, or by taking over from another tab. */
export class Rooms {
  /** The room name in the lobby's field, initialized from the URL. */
  name: string = $state(roomFromPath(location.pathname) || defaultRoom);
  /** Whether the user followed a link that names the room. */
  invited = $state(roomFromPath(location.pathname) !== "");
  joining = $state(false);
  /** The validation error shown in the lobby. */
  error = $state("");
  readonly tabs = new Tabs(() => this.#handOver());
  /** The move into the current room; null once acknowledged. */
  moved = $state.raw<Moved | null>(null);
  /** Whether the user views something other than the joined room. */
  isViewingElsewhere: () => boolean = () => false;

  readonly #page: Page;
  readonly #connection: Connection;
  readonly #navigation: Navigation;
  readonly #calls: Calls;
  readonly #people: People;
  readonly #entrance: Entrance;
  /** Private messages received while there was no chat. */
  #whispers: PrivateMessage[] = [];
  /** Set during a join that the user has not asked for, which must not replace another view. */
  #keepsView: (() => boolean) | undefined;
  /** Resolves once `joining` is cleared. */
  #joined: Promise<unknown> | undefined;

  constructor(page: Page, connection: Connection, navigation: Navigation, calls: Calls, people: People) {
    this.#page = page;
    this.#connection = connection;
    this.#navigation = navigation;
    this.#calls = calls;
    this.#people = people;
    this.#entrance = new Entrance(page, connection, navigation, (...seated) => this.#show(...seated));
    followSession(navigation, this.tabs, () => this.withdrawScreenStopped());
    if (!this.invited && page.claims?.room) this.name = page.claims.room;
    connection.onwhisper = (whisper) => this.#onPrivateMessage(whisper);
    connection.onmoved = ({ by, from, room }) => void this.moveTo({ by: by.name && page.labels.label(by), from, room });
  }

  /** Joins the room called `name`. `noticeShown`: the user has seen that it is being recorded; `broadcastShown` likewise. */
  async join(noticeShown = false, broadcastShown = false, textOnly = false): Promise<void> {
    const {
      language: { t },
      name,
      claims: pass,
      preferences,
    } = this.#page;
    const room = toRoomName(this.name);
    if (this.joining) return;
    this.error = "";
    if (name === "") return this.#showError(t.lobby.nameMissing);
    if (room === "") return this.#showError(t.lobby.roomMissing);
    if (!pass?.name) preferences.name = name;
    await this.#joinAsPreferred(
      room,
      noticeShown ? "given" : confirmJoining(this.#page, this.#navigation, room, broadcastShown),
      textOnly,
    );
  }

  /** Joins a room of the live room list. `noticeShown`: the list says that it is being recorded. */
  async joinFromList(room: string, noticeShown: boolean): Promise<void> {
    if (!(await this.confirmLeaving()) || this.joining) return;
    this.error = "";
    const list = this.#connection.client?.roomList;
    if (list?.loaded === false) return this.#joinAsPreferred(room, confirmJoining(this.#page, this.#navigation, room)); // no notice was shown
    const broadcastShown = list?.rooms.get(room)?.broadcast !== undefined;
    await this.#joinAsPreferred(room, noticeShown ? "given" : broadcastShown ? "broadcast only" : "not asked");
  }

  /** Moves the user to another room and announces it. */
  async moveTo(moved: Moved): Promise<void> {
    if (this.joining) await this.#joined; // the room's microphone may still be opening
    const sharing = this.#navigation.session?.video.screen;
    if (this.#navigation.room !== moved.from || !(await this.#switchRoom(moved.room))) return;
    this.moved = sharing ? { ...moved, screenStopped: true } : moved;
    const { language, titles, toasts } = this.#page;
    const { t } = language;
    const { place } = this.#navigation;
    if (place.kind !== "room") return;
    const { announcer, capture, roomInfo } = place.session;
    // These views have no banner.
    if (place.background || roomInfo.settings?.textOnly) {
      const notices = [capture.recording && t.lobby.recorded, capture.broadcast && t.broadcast.notice];
      return toasts.show([t.moves.movedTo(moved.by, titles.of(moved.room)), ...notices.filter(Boolean)].join(" "));
    }
    // The banner reports it instead, and stays until a presenter returns from another window.
    toasts.withdraw(t.moves.screenStopped);
    announcer.announce(t.moves.brought(moved.by, titles.of(moved.from)));
  }

  /** Removes the notices about an earlier screen share. */
  withdrawScreenStopped(): void {
    this.#page.toasts.withdraw(this.#page.language.t.moves.screenStopped);
    if (this.moved?.screenStopped) this.moved = { ...this.moved, screenStopped: false };
  }

  /** Moves an idle user to the idle room, or else out of voice. */
  async removeIdle(to: string): Promise<void> {
    const from = this.#navigation.room;
    if (to) await this.moveTo({ by: "", from, room: to });
    if (from !== "" && this.#navigation.room === from) this.leave("idle");
  }

  /** Returns to the room that the user was moved from. */
  async goBack(): Promise<void> {
    const { moved } = this;
    if (!moved) return;
    const consent = await confirmJoining(this.#page, this.#navigation, moved.from);
    if (consent === "declined" || this.moved !== moved || !(await this.confirmLeaving())) return;
    this.moved = null;
    await this.#switchRoom(moved.from, (room) => isUninformed(room, consent));
  }

  /** Takes over the session of the tab that is in the room. */
  async takeOver(room: string): Promise<void> {
    if (this.joining) return;
    this.joining = true;
    this.name = room;
    const suspended = await this.tabs.takeOver(room);
    this.joining = false;
    if (suspended) await this.#resume({ ...suspended, claim: undefined });
    else await this.join();
  }

  /** Rejoins a previous room. */
  async rejoin(room: string): Promise<void> {
    const { place } = this.#navigation;
    this.name = room;
    if (place.kind === "ended" && place.reason === "replaced" && this.tabs.has(room)) await this.takeOver(room);
    else await this.join();
  }

  /** Leaves the room, after `confirmLeaving`. */
  async requestLeave(): Promise<void> {
    if (await this.confirmLeaving()) this.leave();
  }

  /**
   * Resolves to whether the user still wants to leave the room. If nobody else there could stop its
   * recording, asks them, and stops it if they choose so.
   */
  async confirmLeaving(): Promise<boolean> {
    const { session } = this.#navigation;
    if (!session?.capture.recording || !session.permissions.may("stop_recording")) return true;
    const others = session.roster.people.filter(({ id }) => id !== session.roster.self.id);
    const mayRecord = this.#connection.client?.roomList?.rooms.get(session.roomInfo.name)?.lasting?.record;
    if (!isUnattended(others, mayRecord, (user) => this.#people.of(user)?.account === true)) return true;
    const answer = await this.#page.confirmation.choose(this.#page.language.t.confirm.leaveRecording);
    if (answer === "yes" && session.capture.recording) await session.hostActions.record(false);
    return answer !== "cancel" && this.#navigation.session === session;
  }

  leave(reason: "left" | "idle" = "left"): void {
    const { place } = this.#navigation;
    if (place.kind === "room") this.#end(reason, place.session.roomInfo.name);
  }

  /** Shows the lobby with the default room name. */
  goHome(): void {
    this.#navigation.go({ kind: "lobby" });
    this.invited = false;
    this.#page.keys.forget(defaultRoom); // it would keep the user out of the room that the lobby offers
    this.name = this.#page.claims?.room ?? defaultRoom;
    this.#pushAddress("");
  }

  /** Saves the session on page unload so that the next page can resume it. */
  suspend(): void {
    const { place } = this.#navigation;
    const suspended = place.kind === "room" ? place.session.suspend() : undefined;
    if (suspended) suspendedSession.save({ ...withoutSecrets(suspended), path: location.pathname });
    this.tabs.enter("");
  }

  /** Resumes the session after a reload. */
  async restore(): Promise<void> {
    const suspended = suspendedSession.take();
    if (!suspended) return;
    if (suspended.room === roomFromPath(location.pathname)) return this.#resume(suspended);
    // The user was reading something else. Only an encrypted room's own address has its key.
    if (suspended.path !== location.pathname || suspended.key !== undefined) return;
    this.#keepsView = () => true;
    await this.#resume(suspended).finally(() => (this.#keepsView = undefined));
  }

  /**
   * Reloads when a link with another access token changes only this tab's URL fragment. In a room or call, only a frame
   * does: its page renews the token or switches the user that way.
   */
  reloadOnNewToken(): void {
    const { kind } = this.#navigation.place;
    const idle = (kind === "lobby" || kind === "ended") && !this.#calls.busy;
    if (hasTokenInUrl(location) && (idle || window.parent !== window)) location.reload();
  }

  /** Handles the browser's back and forward buttons. */
  syncFromUrl(): void {
    const { place } = this.#navigation;
    if (place.kind === "call" || place.kind === "returning") return; // browsing does not hang up
    const room = roomFromPath(location.pathname);
    this.invited = room !== "";
    if (room) this.name = room;
    if (
      place.kind === "room" &&
      place.session.roomInfo.name === room &&
      place.session.roomInfo.key === this.#page.keys.of(room)
    )
      return;
    this.#navigation.go({ kind: "lobby" });
  }

  /** Joins in the preferred microphone state: unmuted, muted or listen-only. */
  async #joinAsPreferred(room: string, consenting: Consent | Promise<Consent>, textOnly = false): Promise<void> {
    const { place } = this.#navigation;
    const { microphone, name, preferences } = this.#page;
    const requestedAt = Date.now();
    const listens = textOnly || preferences.joinAs === "listen";
    this.name = room;
    if (listens) microphone.close();
    void this.#navigation.loadSession();
    await this.#whileJoining(async () => {
      this.#connectMeanwhile(name, room).catch(() => {}); // joining reports it
      if (!listens) void this.#openMicrophoneMeanwhile(room);
      const consent = await consenting;
      if (consent === "declined" || this.#navigation.place !== place) return;
      await this.#join(name, room, {
        ...(listens && { microphone: false }),
        muted: listens || !preferences.joinsTalking,
        requestedAt,
        // The user can still choose to join muted.
        mutesIn: (joined) => !preferences.joinsTalking || isUninformed(joined, consent),
      });
    });
    this.#navigation.session?.voice.closeUnusedMicrophone();
  }

  /**
   * The media connection is ready before the join, so a microphone that opens after it would delay a speaker. It opens
   * early only if that needs no prompt, and the seat closes it for a listener.
   */
  async #openMicrophoneMeanwhile(room: string): Promise<void> {
    const { microphone } = this.#page;
    if (this.#connection.roleIn(room) === "listener") return;
    const isAllowed = await microphone.allowed();
    if (isAllowed && this.joining) await microphone.ready();
  }

  /** Connects, which seats the user nowhere, while the room is looked up. */
  async #connectMeanwhile(name: string, room: string): Promise<void> {
    const connection = this.#connection;
    await connection.prepare();
    if (!this.joining || connection.client) return;
    const client = connection.open(name, undefined, connection.earlySocket.take());
    await client.connect({ media: this.#page.keys.of(room) === undefined });
  }

  async #resume(suspended: SuspendedSession): Promise<void> {
    const { claims: pass, preferences } = this.#page;
    const { name, room, resume, key, claim, camera } = suspended;
    if (key !== undefined) this.#page.keys.markEncrypted(room);
    if (key) this.#page.keys.replace(room, key); // this tab's link may be from before a change
    this.#navigation.go({ kind: "returning", room });
    if (!pass?.name) preferences.name = name;
    this.name = room;
    if (!suspended.deafened) this.#page.memory.deafened = undefined; // the session may come from another tab
    // Connect first, since the grace period is short. Joining reports any failure.
    await this.#connection
      .prepare()
      .then(() => this.#connection.open(name, resume).connect())
      .catch(() => {});
    const muted = !suspended.talks || suspended.deafened || !suspended.microphone;
    const request = { ...(!suspended.microphone && { microphone: false }), muted, camera, claim };
    const session = await this.#whileJoining(() => this.#join(name, room, request));
    session?.restore(suspended);
    session?.captions.resumed();
  }

  /** Resolves to the new session, if there is one. */
  async #join(userName: string, name: string, request: RoomRequest): Promise<Session | undefined> {
    const { session } = this.#navigation;
    const isThere = session?.roomInfo.name === name && session.roomInfo.key === this.#page.keys.of(name);
    if (isThere) return undefined;
    this.#calls.hangUp();
    const { place } = this.#navigation;
    return this.#entrance.join(userName, name, request).catch((error: unknown) => {
      if (this.#navigation.place === place) this.#onJoinFailed(error, name);
      return undefined;
    });
  }

  /**
   * Switches rooms, preserving mute, deafen, camera state and the recipient of private messages. The user returns to the
   * previous room if the new one refuses.
   */
  async #switchRoom(name: string, mutesIn: (room: VoiceRoom) => boolean = () => false): Promise<boolean> {
    const { place } = this.#navigation;
    if (place.kind !== "room" || this.joining) return false;
    const { target } = place.session.chat;
    const { language, titles, toasts } = this.#page;
    const reportRefusal = () => toasts.show(language.t.moves.refused(titles.of(name)));
    this.#keepsView = this.isViewingElsewhere;
    try {
      const session = await this.#whileJoining(() => this.#entrance.switchTo(name, place.session, mutesIn));
      const hasArrived = session?.roomInfo.name === name;
      if (session && !hasArrived) reportRefusal();
      if (hasArrived && target) session.chat.restore({ entries: [], draft: "", target });
      return hasArrived;
    } catch (error) {
      reportRefusal();
      const hasLeft = this.#navigation.place === place && place.session.isClosed;
      if (hasLeft) this.#onJoinFailed(error, place.session.roomInfo.name);
      return false;
    } finally {
      this.#keepsView = undefined;
    }
  }

  #whileJoining<T>(work: () => Promise<T>): Promise<T> {
    this.joining = true;
    const done = work().finally(() => (this.joining = false));
    this.#joined = done.catch(() => {});
    return done;
  }

  #show(seat: Seat<VoiceRoom>, { name, key }: VoiceRoom, { Session, path }: Entry): void {
    const session = new Session(this.#page, this.#connection, seat, {
      ended: (reason, to) => this.#end(endReason(reason), name, to),
      onIdle: (to) => void this.removeIdle(to),
    });
    if (key === undefined) for (const whisper of this.#whispers.splice(0)) session.chat.receive(whisper);
    this.moved = null;
    const browsedOn = location.pathname !== path && roomFromPath(location.pathname) !== name;
    const background = this.#keepsView?.() ?? browsedOn;
    this.#navigation.go({ kind: "room", session, ...(background && { background }) });
    // Joining any room dismisses a call's offer to return.
    this.#calls.outcomes.dismiss();
    if (!background) this.#pushAddress(name);
  }

  /** Shows why the join failed. */
  #onJoinFailed(error: unknown, room: string): void {
    if (error instanceof HubbubError && error.data["encryption"] === "key_required")
      this.#page.keys.markEncrypted(room);
    if (!(error instanceof HubbubError)) this.#end("error", room);
    else if (error.reason === "invalid") this.#showError(error.message);
    else if (error.data["banned"] === true) this.#end("banned", room);
    else if (typeof error.data["elsewhere"] === "string") {
      const to = error.data["elsewhere"];
      this.#end("replaced", room, to === room ? undefined : to);
    } else
      this.#end(error.data["locked"] === true ? "locked" : endReason(encryptionRefusalOf(error) ?? error.reason), room);
  }

  /** Hands the session over to another tab. */
  #handOver(): SuspendedSession | undefined {
    const { place } = this.#navigation;
    if (place.kind !== "room" || this.#calls.busy) return undefined;
    const suspended = place.session.suspend();
    this.#end("replaced", place.session.roomInfo.name);
    this.#connection.close();
    return suspended;
  }

  #onPrivateMessage(whisper: PrivateMessage): void {
    if (this.#connection.blockFilter.has(whisper.from.id)) return;
    const { place } = this.#navigation;
    // Signed-in users see these as direct messages, and in the chat only of the room they were sent from.
    const outside = place.kind === "room" && place.session.roomInfo.key !== undefined && !whisper.encrypted;
    const elsewhere = place.kind !== "room" || place.session.roomInfo.name !== whisper.room || outside;
    if (this.#connection.home?.account && whisper.conversation !== undefined && elsewhere) return;
    if (place.kind === "room" && !place.session.isClosed) return place.session.chat.receive(whisper);
    this.#whispers = [...this.#whispers.slice(-199), whisper];
    const { language, toasts } = this.#page;
    const text = hideSpoilers(whisper.text) || describeFiles(whisper.files ?? [], language.t.files);
    toasts.show(`${language.t.people.whispersToYou(this.#page.labels.label(whisper.from))}: ${text}`);
  }

  /** Shows the lobby with a validation error. */
  #showError(error: string): void {
    this.error = error;
    this.#navigation.go({ kind: "lobby" });
  }

  #end(reason: EndReason, room: string, to?: string): void {
    this.#navigation.go({ kind: "ended", reason, room, ...(to !== undefined && { to }) });
  }

  /** Shows a room's address, or the root for "". */
  #pushAddress(room: string): void {
    const address = this.#page.keys.addressOf(room);
    const [, key = ""] = address.split("#");
    if (location.pathname !== address.split(/[?#]/u)[0]) history.pushState(null, "", address);
    // An invitation beside the key stays until `hideInvitation`.
    else if (!location.hash.includes(key)) history.replaceState(null, "", address);
  }
}

/** The tab may never come back, and its storage may be written to disk. After a reload, the address has the key. */
function withoutSecrets(suspended: SuspendedSession): SuspendedSession {
  if (suspended.key === undefined) return suspended;
  return { ...suspended, key: "", texts: { entries: [], draft: "", target: suspended.texts.target } };
}
