import type { Person, PublicProfile, User } from "@hubbub/client";
import { untrack } from "svelte";
import { SvelteMap, SvelteSet } from "svelte/reactivity";
import { en, type Dictionary } from "../../i18n/en";
import { hueOf } from "../../text/hue";
import type { Connection } from "./connection.svelte";
import { Names, userIdOf, type Named } from "./names.svelte";
import type { VoiceClient } from "./voice-client";

/** Lookups within this window are batched. */
const batchDelayMs = 30;
const maxBatchSize = 100;

/**
 * A cache of user profiles (avatar and color). Profiles are fetched on first use, updated by server events and
 * refetched after a reconnect.
 */
export class People {
  readonly names = new Names(
    (id) => this.of(id),
    () => this.#connection.user?.id,
  );
  readonly #cache = new SvelteMap<string, PublicProfile | null>();
  readonly #lent = new SvelteMap<string, PublicProfile>();
  /** Users whose last lookup failed. */
  readonly #failed = new SvelteSet<string>();
  /** Users who have had an account while they were cached. A ban hides the account, and may reset its name. */
  readonly #accounts = new SvelteSet<string>();
  readonly #t: () => Dictionary;
  readonly #connection: Connection;
  #queued = new Set<string>();
  #fetching: Promise<void> | undefined;
  #followed: VoiceClient | null = null;
  #stops: (() => void)[] = [];

  constructor(connection: Connection, t = () => en) {
    this.#connection = connection;
    this.#t = t;
  }

  /** A user's name as plain text, with what `PersonName` shows beside it. */
  label(person: Named): string {
    const t = this.#t().people;
    const name = this.nameOf(person);
    const mark = this.names.markOf(person);
    const handle = this.names.handle({ id: userIdOf(person), name });
    const notes = [mark && t.marks[mark], handle].filter((note) => note !== undefined);
    return notes.length > 0 ? t.marked(name, notes.join(" ")) : name;
  }

  /** An account's present name, however old the data that names it. Other users have the name that is given. */
  nameOf(person: Named): string {
    // The room keeps its participants current.
    const isParticipant = "id" in person && "user" in person;
    return (!isParticipant && this.accountName(userIdOf(person))) || person.name;
  }

  /** A message's author. */
  authorOf({ user: id, name }: { readonly user: string; readonly name: string }): User {
    return { id, name: this.nameOf({ id, name }) };
  }

  /** Undefined for all but accounts, and until loaded. */
  accountName(id: string): string | undefined {
    if (id === "") return undefined; // a deleted user
    const profile = this.of(id);
    return profile?.account || this.#accounts.has(id) ? profile?.name : undefined;
  }

  /** The user's profile color, or their default one. */
  hue(id: string): number {
    return this.of(id)?.hue ?? hueOf(id);
  }

  isLoading(id: string): boolean {
    return this.#connection.home !== undefined && !this.#has(id) && !this.#failed.has(id);
  }

  /** Resolves when the users' profiles have loaded or failed to. Await it before a label that cannot change later. */
  async loaded(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.of(id);
    if (ids.some((id) => !this.#has(id))) await this.#fetching;
  }

  /** Undefined for guests and until loaded. */
  of(id: string): PublicProfile | undefined {
    const person = this.#lent.get(id) ?? this.#cache.get(id);
    if (person === undefined) this.#enqueue(id);
    return person ?? undefined;
  }

  /** Updates a cached profile. */
  changed(person: Person): void {
    const { login, namesake, name } = this.#cache.get(person.id) ?? {};
    this.#cache.set(person.id, { ...(login && { login }), ...(namesake && { namesake }), ...person });
    this.#noteAccount(person);
    // Only a lookup says whether another account has the new name.
    if (name !== person.name) this.#enqueue(person.id);
  }

  /** Serves profiles that a list has loaded and keeps current, until the returned function is called. */
  lend(profiles: readonly PublicProfile[]): () => void {
    untrack(() => {
      for (const profile of profiles) this.#lent.set(profile.id, profile);
    });
    return () => {
      for (const { id } of profiles) this.#lent.delete(id);
    };
  }

  #noteAccount({ id, account }: Person): void {
    if (!account) return;
    this.#accounts.add(id);
    this.names.meetMember();
  }

  #has(id: string): boolean {
    return this.#lent.has(id) || this.#cache.has(id);
  }

  #enqueue(id: string): void {
    if (!this.#connection.client?.home) return;
    this.#queued.add(id);
    this.#fetching ??= new Promise((resolve) => setTimeout(resolve, batchDelayMs)).then(() => this.#fetch());
  }

  async #fetch(): Promise<void> {
    const { client } = this.#connection;
    if (client && client !== this.#followed) this.#follow(client);
    while (this.#queued.size > 0) {
      const users = [...this.#queued].slice(0, maxBatchSize);
      for (const id of users) this.#queued.delete(id);
      try {
        const found = (await client?.accounts.people(users)) ?? [];
        const people = new Map(found.map((person) => [person.id, person]));
        for (const id of users) this.#cache.set(id, people.get(id) ?? null);
        for (const person of found) this.#noteAccount(person);
      } catch {
        for (const id of [...users, ...this.#queued]) this.#failed.add(id);
        // Show initials for now. The next use retries.
        this.#queued.clear();
      }
    }
    this.#fetching = undefined;
  }

  #follow(client: VoiceClient): void {
    for (const stop of this.#stops.splice(0)) stop();
    this.#followed = client;
    this.#stops = [
      client.on("person", (person) => this.changed(person)),
      // Changes made while disconnected were not delivered.
      client.on("state", (state) => {
        if (state === "connected") for (const id of this.#cache.keys()) this.#enqueue(id);
      }),
    ];
  }
}
