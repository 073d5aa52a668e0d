import type {
  AffectedGrants,
  Door,
  RoomAccess,
  Invitation,
  InviteLink,
  LastingRoom,
  Role,
  RoomLogEntry,
  RoomPerson,
  ServerMute,
} from "./core/protocol.js";
import type { RequestFn } from "./connection/rpc-types.js";

export interface RoomSettings {
  /** Display name, up to 64 characters. Empty uses the room name. */
  title?: string;
  topic?: string;
  /** Defaults to `link`. */
  enter?: LastingRoom["enter"];
  /** With `enter: "invited"`, server moderators need a role of their own. */
  excludeModerators?: boolean;
  /** Removes the participants whom `enter` does not admit. By default, those who were there before it changed stay. */
  removeUnadmitted?: boolean;
  /** Adds a system message to the chat when it gains or loses readers. */
  announceReaders?: boolean;
  /** Defaults to `all`. */
  speak?: LastingRoom["speak"];
  /** Message retention in days. -1 is unlimited; 0 stores nothing. */
  keep?: number;
  /** Maximum participants. 0 uses the server's limit. */
  limit?: number;
  /** Audio bitrate cap per participant, 16 to 256 kbit/s. 0 means 128. */
  quality?: number;
  /** Idle timeout enforced by clients, 5 to 1,440 minutes. The default, 0, disables it. */
  idle?: number;
  /** Room that idle users move to. If empty (the default), they leave voice. */
  idleRoom?: string;
  /** Visibility of voice whispers. Defaults to `hidden`. */
  asides?: LastingRoom["asides"];
  /** Who may record. Defaults to `hosts`. */
  record?: LastingRoom["record"];
  /** Who may play and add soundboard sounds. Defaults to `all`. */
  sounds?: LastingRoom["sounds"];
  /** The heading in the room list. Empty for none. */
  category?: string;
  /** The room has no voice or video. */
  textOnly?: boolean;
  /** Only hosts may post. */
  announcement?: boolean;
  /** Seconds that users other than hosts must wait between messages, up to 21,600. The default, 0, disables it. */
  slowMode?: number;
}

/** What an ephemeral room keeps when it becomes persistent. */
export interface PromotionOptions {
  /** Stores its messages. The user must be in the room. */
  keepChat?: boolean;
  /** Its invitations, listen link and PIN keep working. It is the default with `enter: "link"`. */
  keepLinks?: boolean;
  /** Stores a role for each participant who needs one to stay, or to remain a host. The user must be in the room. */
  keepParticipants?: boolean;
}

type NewRoomSettings = RoomSettings & PromotionOptions & { protectCreator?: boolean };

export interface InviteLinkOptions {
  /** The lifetime in milliseconds, at most 366 days. By default any link is reused, and a new one lasts a week. */
  ttl?: number;
  /** `reuse`, the default, creates a link only if the user has none. `new` always does, and `existing` never. */
  mode?: "reuse" | "new" | "existing";
}

const read = { repeat: true };
const once = { repeat: false };

/**
 * Persistent rooms. Creating one requires an account; the other methods but `leave` require its host or a moderator.
 * All reject with a `HubbubError`.
 */
export class LastingRooms {
  readonly #request: RequestFn;

  /** @internal Use `Client.lastingRooms`. */
  constructor(request: RequestFn) {
    this.#request = request;
  }

  /**
   * Creates a room with the caller as host, or makes the caller's ephemeral room persistent. Rejects with `conflict` if
   * the name is taken. With `protectCreator`, other hosts cannot ban or demote the caller.
   */
  async make(name: string, settings: NewRoomSettings = {}): Promise<LastingRoom> {
    return (await this.promote(name, settings)).room;
  }

  /** Like `make`. `incomplete` means that some of an ephemeral room's chat, links or keys could not be stored. */
  async promote(name: string, settings: NewRoomSettings): Promise<{ room: LastingRoom; incomplete?: boolean }> {
    return this.#request("make_room", { name, ...settings }, once);
  }

  /** Updates only the given settings. A narrower `enter` revokes invitations and links, except those in `keepGrants`. */
  async change(room: string, settings: RoomSettings & { keepGrants?: readonly string[] }): Promise<LastingRoom> {
    return (await this.#request("change_room", { room, ...settings }, read)).room;
  }

  /** Server moderators only. Puts rooms in this order, and moves those named in `categories` to another category. */
  async arrange(rooms: readonly string[], categories: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.#request("arrange_rooms", { rooms, categories }, read);
  }

  /** Deletes the room and its messages. */
  async remove(room: string): Promise<void> {
    await this.#request("remove_room", { room }, once);
  }

  /** Creates an invitation valid for `ttl` milliseconds: a day by default, at most 366 days. */
  async invite(room: string, ttl?: number): Promise<Invitation> {
    return this.#request("invite", { room, ...(ttl !== undefined && { ttl }) }, read);
  }

  /**
   * Returns the user's invitation to a room as a short code for `/r/ROOM#token=CODE`, also for an ephemeral room. With
   * the mode `existing`, it rejects with `not_found` if they have none.
   */
  async inviteLink(room: string, options: InviteLinkOptions = {}): Promise<InviteLink> {
    return this.#request("invite_link", { room, ...options }, read);
  }

  /**
   * Describes a room as the user would find it after opening its link, without using the invitation `token`. Anyone may
   * call it. Rejects as joining would, or with `unauthorized` for an invitation that does not work.
   */
  async preview(room: string, token?: string): Promise<Door> {
    return this.#request("preview_room", { room, ...(token !== undefined && { token }) }, read);
  }

  /** Gives any signed-in user the access of an invitation, on the same connection. Resolves to the room's name. */
  async acceptInvitation(token: string): Promise<string> {
    return (await this.#request("accept_invitation", { token }, read)).room;
  }

  /** Adds the user's account to the private rooms of a sign-up link. Resolves to the names of those that are new. */
  async acceptLink(link: string): Promise<readonly string[]> {
    return (await this.#request("accept_link", { link }, read)).rooms;
  }

  /** Lists who can read or hear the room and why, 200 from `offset`, and the ways into it. */
  async access(room: string, offset = 0, order: { guestsLast?: boolean } = {}): Promise<RoomAccess> {
    return this.#request("room_access", { room, offset, ...order }, read);
  }

  /** Lists the grants that a ban of `users` concerns, or without them those that a new password would suspend. */
  async affectedGrants(which: { users?: readonly string[]; room?: string } = {}): Promise<AffectedGrants> {
    return this.#request("access_grants", which, read);
  }

  /** Revokes grants by ID, or with `invitations` all of those, listed or not. */
  async revoke(
    room: string,
    which: { grants?: readonly string[]; invitations?: boolean },
  ): Promise<{ unsaved?: boolean }> {
    return this.#request("revoke_grants", { room, ...which }, read);
  }

  /** Makes grants the caller's, so that they outlast their creator's ban. `room` is undefined for sign-up links. */
  async adopt(room: string | undefined, grants: readonly string[]): Promise<void> {
    await this.#request("adopt_grants", { ...(room !== undefined && { room }), grants }, read);
  }

  /** Removes a participant from outside the room. */
  async disconnect(room: string, user: string): Promise<void> {
    await this.#request("moderate", { room, user, action: "remove" }, once);
  }

  /** Lists users with a role or ban. */
  async people(room: string): Promise<readonly RoomPerson[]> {
    return (await this.#request("room_people", { room }, read)).people;
  }

  /** Lists the server muted users, present or not. */
  async serverMutes(room: string): Promise<readonly ServerMute[]> {
    return (await this.#request("room_people", { room }, read)).serverMutes ?? [];
  }

  /** Lifts a user's server mute, also while they are absent. */
  async liftServerMute(room: string, user: string): Promise<void> {
    await this.#request("moderate", { room, user, action: "server_unmute" }, { repeat: false });
  }

  /** `null` revokes a role or ban. */
  async setRole(room: string, user: string, role: Role | "banned" | null): Promise<void> {
    await this.#request("set_room_role", { room, user, role }, read);
  }

  /** Gives up the user's own role, and so their access to a private room. Rejects with `conflict` for the last host. */
  async leave(room: string): Promise<void> {
    await this.#request("leave_room", { room }, once);
  }

  /** Returns the audit log, newest first, 50 per page. `before` is an entry ID. */
  async log(room: string, before?: number): Promise<readonly RoomLogEntry[]> {
    const params = before === undefined ? { room } : { room, before };
    return (await this.#request("room_log", params, read)).entries;
  }
}
