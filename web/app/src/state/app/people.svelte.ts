import type { Person, PublicProfile, User } from "@hubbub/client";
import { untrack } from "svelte";
import { SvelteMap, SvelteSet } from "svelte/reactivity";
import { en, type Dictionary } from "../../i18n/en";
import { hueOf } from "../../text/hue";
import type { Connection } from "./connection.svelte";
import { Names, type Named } from "./names.svelte";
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
    const mark = this.names.markOf(person);
    const notes = [mark && t.marks[mark], this.names.handle(person)].filter((note) => note !== undefined);
    return notes.length > 0 ? t.marked(person.name, notes.join(" ")) : person.name;
  }

  /** A message's author. In a stored message, an account has its present name, as it would after a reload. */
  authorOf({ user: id, name, seq }: { readonly user: string; readonly name: string; readonly seq?: number }): User {
    return { id, name: (seq !== undefined && this.accountName(id)) || name };
  }

  /** Undefined for all but accounts, and until loaded. */
  accountName(id: string): string | undefined {
    const profile = this.of(id);
    return profile?.account ? profile.name : undefined;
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
    if (person.account) this.names.meetMember();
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
        if (found.some((person) => person.account)) this.names.meetMember();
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
