import type { Person } from "@hubbub/client";

/** Server ranks, as in docs/protocol/access.md. A room's hosts rank below moderators, and may restrict each other. */
const ranks = { member: 0, moderator: 1, owner: 2 } as const;

export interface AuthoritySources {
  /** The signed-in account's role. */
  readonly role: () => Person["role"];
  /** Whether the user's access token has `admin`. */
  readonly admin: () => boolean;
  readonly timedOut: () => boolean;
  readonly hosts: (room: string) => boolean;
  readonly excludesModerators: (room: string) => boolean;
  /** Undefined until it has loaded, and for unknown users. */
  readonly profileOf: (user: string) => Person | undefined;
}

/**
 * What the user may do to others, as far as the app can know. It selects the controls to show; the server decides, and
 * names its reason where the app cannot know, such as for another user's token with `admin`.
 */
export class Authority {
  readonly #sources: AuthoritySources;

  constructor(sources: AuthoritySources) {
    this.#sources = sources;
  }

  /** Whether, as a host, the user could remove, ban, demote or move this user, or delete their messages. */
  mayRestrict(user: string, room: string | undefined): boolean {
    return !this.#sources.timedOut() && this.#rankOf(user, room) <= this.#ownRank(room);
  }

  /** Server moderators cannot be timed out, or muted in a room. */
  isImmune(user: string, room?: string): boolean {
    return this.#rankOf(user, room) >= ranks.moderator;
  }

  mayTimeOut(user: string): boolean {
    return this.#ownRank() >= ranks.moderator && !this.isImmune(user);
  }

  mayBanFromRoom(user: string, room: string | undefined): boolean {
    return room !== undefined && this.#sources.hosts(room) && this.mayRestrict(user, room);
  }

  /** It takes an account. Bots are deleted instead. */
  mayBanFromServer(user: string): boolean {
    const role = this.#sources.role();
    if (this.#sources.profileOf(user)?.bot) return false;
    return role === "owner" || (role === "moderator" && !this.isImmune(user));
  }

  #ownRank(room?: string): number {
    return Math.max(this.#rankIn(room, this.#sources.role()), this.#sources.admin() ? ranks.moderator : 0);
  }

  #rankOf(user: string, room?: string): number {
    return this.#rankIn(room, this.#sources.profileOf(user)?.role);
  }

  #rankIn(room: string | undefined, role: Person["role"] = "member"): number {
    const excluded = role === "moderator" && room !== undefined && this.#sources.excludesModerators(room);
    return ranks[excluded ? "member" : role];
  }
}
