import type { Captions } from "./captions/captions.js";
import type { RoomChat } from "./messaging/room-chat.js";
import type { MemberNames } from "./encryption/member-names.js";
import type { RoomEncryption } from "./encryption/room-encryption.js";
import { HubbubError } from "./core/errors.js";
import type { Link } from "./connection/link.js";
import type { Answered } from "./media/media.js";
import { Mute } from "./media/mute.js";
import type { RoomEvents } from "./media/room-options.js";
import type { Connection } from "./media/transport/connection.js";
import type { JoinMedia } from "./media/media-handlers.js";
import type { JoinResult, KeyChange, LeaveReason, Participant } from "./core/protocol.js";
import { Roster } from "./roster.js";
import type { Rejoin, Session } from "./connection/session.js";
import type { RoomAudio } from "./media/audio.js";
import type { Video } from "./media/video.js";
import type { Params, RequestFn, ServerNotification } from "./connection/rpc-types.js";

const JOIN_TRIES = 3;
/** In larger rooms the server batches and delays updates. */
const SMALL_ROOM = 20;
/** Maximum delay of notifications about our own changes, in milliseconds. */
const NOTIFICATION_DELAY = { small: 300, large: 3_000 };
const NO_PARTICIPANTS: ReadonlyMap<string, Participant> = new Map();

export interface MembershipParts {
  session: Session;
  /** Sends a request unless the room has been left. */
  request: RequestFn;
  takeOver: boolean;
  claim: number | undefined;
  /** The user has entered the room `to` in another session, and the server has taken us out of this one. */
  displaced: (to: string) => void;
  /** A host has muted the user, who is muted, or may have while the connection was down. */
  keptMuted: () => void;
  /** The room's name. */
  name: string;
  audio: RoomAudio;
  video: Video;
  chat: RoomChat;
  captions: Captions;
  encryption: RoomEncryption | undefined;
  emit: <K extends keyof RoomEvents>(event: K, ...args: Parameters<RoomEvents[K]>) => void;
}

/**
 * The local participant's membership of a room. It joins, rejoins on each new link, feeds notifications to the roster
 * and reconciles our own state with the server's.
 */
export class Membership {
  readonly #parts: MembershipParts;
  /** State to resend after rejoining as a new participant. */
  readonly #published: { hand?: boolean; attributes?: Record<string, string> } = {};
  // Set from the first `join` response, before the room is handed out.
  #link!: Link;
  #selfId!: string;
  #mute!: Mute;
  #roster!: Roster;
  /** Last known state, for the interval between removal and the `left` event. */
  #selfBefore!: Participant;
  #leftBecause: LeaveReason | undefined;
  /** Last emitted values. */
  #locked = false;
  #recording: string | undefined;
  #broadcast: string | undefined;
  /** The room's `merges` when the chat last caught up. */
  #merges: number | undefined;
  #left = false;
  #claim: number | undefined;

  constructor(parts: MembershipParts) {
    this.#parts = parts;
    this.#claim = parts.claim;
  }

  get link(): Link | undefined {
    return this.#link;
  }

  get claim(): number | undefined {
    return this.#claim;
  }

  get selfId(): string {
    return this.#selfId;
  }

  get self(): Participant {
    return this.participants.get(this.#selfId) ?? this.#selfBefore;
  }

  get participants(): ReadonlyMap<string, Participant> {
    return this.#roster?.participants ?? NO_PARTICIPANTS;
  }

  get info(): Roster["info"] {
    return this.#roster.info;
  }

  get muted(): boolean {
    return this.#mute.muted;
  }

  get left(): boolean {
    return this.#left;
  }

  /** Whether the server reported a ban before closing the connection. */
  get banned(): boolean {
    return this.#leftBecause === "banned";
  }

  setMuted(muted: boolean): Promise<void> {
    return this.#mute.set(muted);
  }

  /** See `Mute.withhold`. */
  withhold(withheld: boolean): void {
    this.#mute.withhold(withheld);
  }

  /** Mutes without waiting for the server. */
  mute(): void {
    if (!this.#mute || this.#left || this.muted) return;
    this.#mute.set(true).catch(() => undefined); // retried on the next notification
  }

  async update(change: Params<"update">): Promise<void> {
    this.assertJoined();
    const group = this.#parts.encryption?.group;
    if (group && (change.name !== undefined || change.attributes)) await group.update(change);
    else await this.#parts.request("update", change, { repeat: true });
  }

  /** Like `update`, and resent after rejoining as a new participant. */
  async publish(change: { hand?: boolean; attributes?: Record<string, string> }): Promise<void> {
    await this.update(change);
    Object.assign(this.#published, change);
  }

  assertJoined(): void {
    if (this.#left) throw new HubbubError(0, "closed", "not in the room");
  }

  /** The first `join`. `takeSpare` may provide a connection that needs no offer. */
  async enter(muted: boolean, takeSpare: (link: Link) => Connection | undefined): Promise<void> {
    const { session, audio } = this.#parts;
    for (let tries = 1; ; tries++) {
      const link = await session.ready();
      const spare = takeSpare(link);
      const prepared = spare ? { peer: spare, description: { keepMedia: true } } : await audio.prepare();
      try {
        const joined = await this.#requestJoin(link, prepared?.description, muted);
        this.assertJoined();
        const isGone = spare !== undefined && !joined.keptMedia;
        this.#begin(link, joined, muted, isGone ? undefined : prepared?.peer);
        if (!isGone) return;
        spare.close();
        return void audio.media.start();
      } catch (error) {
        prepared?.peer.close();
        if (error instanceof HubbubError && error.isConnectionLoss && tries < JOIN_TRIES) continue;
        if (this.#link && !this.#left) link.notify("leave", {}); // the server has seated us
        throw error;
      }
    }
  }

  /** Rejoins on a new link. `mediaReady` resolves when media has switched over. */
  async rejoin(link: Link, { resumed, moving }: Rejoin): Promise<{ mediaReady: Promise<void> }> {
    const { audio } = this.#parts;
    if (this.#mute.mayMissHostMute) {
      this.#parts.keptMuted();
      this.mute();
    }
    let prepared = resumed && !moving && audio.canReuseConnection ? undefined : await audio.prepare();
    let joined: JoinResult;
    try {
      joined = await this.#requestJoin(link, prepared?.description).catch(async (error: HubbubError) => {
        if (error.code !== 409 || prepared || error.data["encryption"]) throw error;
        // A different node, which does not have our media connection.
        prepared = await audio.prepare();
        if (!prepared) throw error;
        return this.#requestJoin(link, prepared.description);
      });
    } catch (error) {
      prepared?.peer.close();
      throw error;
    }
    if (this.#left) {
      prepared?.peer.close();
      link.notify("leave", {});
      return { mediaReady: Promise.resolve() };
    }
    this.#link = link;
    this.#joined(joined);
    this.#parts.captions.rejoined();
    if (prepared) return { mediaReady: audio.media.adopt(prepared.peer, joined) };
    audio.media.setSlots(joined.slots);
    audio.media.recoverIfNeeded();
    return { mediaReady: Promise.resolve() };
  }

  /** Fetches a snapshot on the current link and, with `media`, another media connection. */
  async joinAgain(media?: JoinMedia): Promise<Answered> {
    const link = this.#link;
    const joined = await this.#requestJoin(link, media);
    if (link === this.#link && !this.#left) this.#joined(joined);
    return joined;
  }

  notification(link: Link, ...notification: ServerNotification): void {
    if (link !== this.#link || this.#left) return;
    const [method, params] = notification;
    if (method === "voice_moved") this.#parts.displaced(params.room);
    else if (method === "muted_by_host") this.#mutedByHost();
    else if (method === "sound_thinned") this.#parts.emit("soundThinned", params.most);
    else if (method === "slots") this.#parts.audio.media.setSlots(params.slots);
    else if (method === "layers") this.#parts.video.setLayers(params.source, params.wanted, params.bitrate);
    else if (method === "whispering") this.#parts.emit("whispering", params.participant, params.whispering);
    else if (method === "chat") this.#parts.chat.receive(params);
    else if (method === "caption") this.#parts.captions.receive(params);
    else if (method === "caption_pending") this.#parts.captions.receivePending(params);
    else if (method === "caption_gap") this.#parts.captions.receiveGap(params);
    else if (method === "caption_cancelled") this.#parts.captions.receiveCancelled(params.id);
    else if (method === "caption_problem") this.#parts.captions.setProblem(params.problem, params.cause);
    else this.#roster.apply(...notification);
  }

  /** Ends the membership without notifying the server. */
  release(): void {
    this.#left = true;
    this.#mute?.close();
  }

  #begin(link: Link, joined: JoinResult, muted: boolean, peer: Connection | undefined): void {
    const { audio, video, chat, emit } = this.#parts;
    this.#link = link;
    this.#claim = joined.claim;
    this.#selfId = joined.participant.id;
    this.#selfBefore = joined.participant;
    this.#mute = new Mute(muted, joined.participant.muted, {
      send: (value) => this.#parts.request("update", { muted: value }, { repeat: true }),
      delay: () => (this.participants.size > SMALL_ROOM ? NOTIFICATION_DELAY.large : NOTIFICATION_DELAY.small),
      changed: (value) => this.#mutedChanged(value),
    });
    this.#applyMute(this.muted);
    const names = this.#parts.encryption?.group?.names;
    if (names) names.onchange = () => this.#showNames(names);
    this.#roster = new Roster(joined.room, {
      arriving: (participant) => this.#withOwnMute(names?.arriving(participant) ?? participant),
      joined: (participant) => emit("participantJoined", participant),
      updated: (participant, before) => {
        // A host may have lowered it.
        if (participant.id === this.#selfId && before.hand !== participant.hand)
          this.#published.hand = participant.hand;
        video.participantUpdated(participant, before);
        emit("participantUpdated", participant, before);
      },
      left: (participant, reason) => {
        if (participant.id === this.#selfId) {
          this.#selfBefore = participant;
          this.#leftBecause = reason;
        }
        emit("participantLeft", participant, reason);
      },
      changed: () => this.#rosterChanged(),
      gap: () => void this.joinAgain().catch(() => this.#roster.snapshotFailed()),
    });
    this.#locked = joined.room.locked;
    this.#merges = joined.room.merges;
    audio.media.setQuality(joined.room.quality);
    this.#recording = joined.room.recording?.id;
    this.#broadcast = JSON.stringify(joined.room.broadcast);
    video.joined(joined.participant);
    if (peer) void audio.media.adopt(peer, joined);
    this.#parts.encryption?.roomChanged();
    this.#parts.captions.sync();
    chat.catchUp();
  }

  #joined({ room, participant, claim }: JoinResult): void {
    const { video, chat } = this.#parts;
    const isNew = participant.id !== this.#selfId;
    const otherRoom = room.createdAt !== this.info.createdAt;
    this.#claim = claim ?? this.#claim;
    this.#selfId = participant.id;
    this.#selfBefore = participant;
    if (otherRoom) chat.restart();
    else if (room.merges !== this.#merges) chat.invalidate();
    this.#merges = room.merges;
    this.#applyMute(this.muted); // this may be a node of another release
    this.#roster.reset(room, isNew);
    video.joined(participant);
    chat.catchUp();
    if (isNew && Object.keys(this.#published).length > 0) void this.update(this.#published).catch(() => undefined);
  }

  #rosterChanged(): void {
    const { locked, quality } = this.info;
    this.#parts.audio.media.setQuality(quality);
    this.#parts.audio.rosterChanged();
    this.#parts.video.rosterChanged();
    this.#parts.encryption?.roomChanged();
    this.#parts.captions.sync();
    this.#parts.emit("participants");
    const { recording } = this.info;
    if (recording?.id !== this.#recording) {
      this.#recording = recording?.id;
      this.#parts.emit("recording", recording);
    }
    const broadcast = JSON.stringify(this.info.broadcast);
    if (broadcast !== this.#broadcast) {
      this.#broadcast = broadcast;
      this.#parts.emit("broadcast", this.info.broadcast);
    }
    if (locked === this.#locked) return;
    this.#locked = locked;
    this.#parts.emit("locked", locked);
  }

  #requestJoin(link: Link, media: JoinMedia | undefined, muted = this.muted): Promise<JoinResult> {
    // Never send `muted: false`: a host may have muted us while we were disconnected.
    const params = {
      room: this.#parts.name,
      ...media,
      ...(muted ? { muted } : {}),
      ...(this.#parts.audio.acceptsMix ? { mix: true } : {}),
      ...(this.#claim !== undefined && { claim: this.#claim }),
      ...(this.#parts.takeOver && this.#roster === undefined && { takeOver: true }),
    };
    return this.#parts.encryption
      ? this.#requestEncryptedJoin(link, params, this.#parts.encryption)
      : this.#sendJoin(link, params);
  }

  /** A `join` after `leave` would seat the user again, with nothing on their screen. */
  async #sendJoin(link: Link, params: Params<"join">): Promise<JoinResult> {
    this.assertJoined();
    return link.request("join", params);
  }

  async #requestEncryptedJoin(link: Link, params: Params<"join">, encryption: RoomEncryption): Promise<JoinResult> {
    const join = async () =>
      this.#sendJoin(link, { ...params, ...(await encryption.joinParams(link.welcome.user.id)) });
    const joined = await join().catch(async (error: HubbubError) => {
      // The key was changed while we were away.
      const change = error.data["keyChange"] as KeyChange | undefined;
      if (change && (await encryption.keys?.follow(change))) return join();
      throw error;
    });
    const refusal = encryption.refusal(joined);
    if (!refusal) return joined;
    link.notify("leave", {});
    throw refusal;
  }

  /** Applies the result of checking the names in an encrypted room. */
  #showNames(names: MemberNames): void {
    for (const participant of this.participants.values()) {
      const name = names.shown(participant);
      if (name !== participant.name) this.#roster.patch(participant.id, { name });
    }
  }

  /** Shows the local mute state for ourselves. The server's value goes through `Mute`. */
  #withOwnMute(participant: Participant): Participant {
    if (participant.id !== this.#selfId) return participant;
    this.#mute.receive(participant.muted);
    return participant.muted === this.muted ? participant : { ...participant, muted: this.muted };
  }

  #mutedByHost(): void {
    this.#mute.receiveHostMute();
    if (this.muted) this.#parts.keptMuted();
  }

  #applyMute(muted: boolean): void {
    this.#parts.audio.setMuted(muted, this.#parts.session.welcome.separateScreenAudio === true);
  }

  #mutedChanged(muted: boolean): void {
    this.#applyMute(muted);
    if (this.#roster) this.#parts.captions.sync();
    this.#roster?.patch(this.#selfId, { muted });
    this.#parts.emit("muted", muted);
  }
}
