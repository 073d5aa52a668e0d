import type { PublicProfile, User } from "@hubbub/client";
import { untrack } from "svelte";
import { SvelteSet } from "svelte/reactivity";
import { handleOf } from "../../text/handle";
import { nameKey } from "../../text/name-key";
import { kindOfUser } from "../../text/user-kind";

export type UserMark = "guest" | "bot" | "agent" | "phone" | "stream";
/** A user, or a participant or message that names its user ID as `user`. */
export type Named = User | { readonly user: string; readonly name: string; readonly agent?: boolean };

export const userIdOf = (person: Named): string => ("user" in person ? person.user : person.id);

/** Decides what stands beside a user's name, so that nobody passes for another. */
export class Names {
  readonly #profileOf: (id: string) => PublicProfile | undefined;
  readonly #ownId: () => string | undefined;
  /** By name key, the user ID of each name on the page. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing renders it
  readonly #shown = new Map<string, string[]>();
  /** The name keys that several users on the page have. */
  readonly #shared = new SvelteSet<string>();
  /** Among guests alone, no name is verified and the mark would be on all of them. */
  #metMember = $state(false);

  constructor(profileOf: (id: string) => PublicProfile | undefined, ownId: () => string | undefined) {
    this.#profileOf = profileOf;
    this.#ownId = ownId;
  }

  /** Until their profile has loaded, a member who signed up as a guest counts as one. */
  mark(id: string): UserMark | undefined {
    const profile = this.#profileOf(id);
    if (profile?.account) return profile.bot ? "bot" : undefined;
    const kind = kindOfUser(id);
    return kind !== "guest" || this.#metMember || kindOfUser(this.#ownId() ?? id) !== "guest" ? kind : undefined;
  }

  /** Whether it is a bot account or a `bot:` ID. */
  isBot(id: string): boolean {
    return this.mark(id) === "bot";
  }

  /** Like `mark`, for a person who may be a participant. */
  markOf(person: Named): UserMark | undefined {
    if ("agent" in person && person.agent) return "agent";
    return "bot" in person && person.bot === true ? "bot" : this.mark(userIdOf(person));
  }

  /** Undefined unless another user has a similar name. */
  handle(person: Named): string | undefined {
    const id = userIdOf(person);
    const profile = this.#profileOf(id);
    if (!profile?.namesake && !this.#shared.has(nameKey(person.name))) return undefined;
    return handleOf(id, profile);
  }

  /** Notes that the server has users who are not guests. */
  meetMember(): void {
    this.#metMember = true;
  }

  /** Counts a name as on the page, until the returned function is called. */
  show(person: Named): () => void {
    const [id, key] = [userIdOf(person), nameKey(person.name)];
    const users = this.#shown.get(key) ?? [];
    const update = () => {
      if (users.length > 0) this.#shown.set(key, users);
      else this.#shown.delete(key);
      untrack(() => (users.some((user) => user !== users[0]) ? this.#shared.add(key) : this.#shared.delete(key)));
    };
    if (id !== "" && !kindOfUser(id)) this.meetMember();
    users.push(id);
    update();
    return () => {
      users.splice(users.indexOf(id), 1);
      update();
    };
  }
}
