import type { Ring } from "@hubbub/client";
import { untrack } from "svelte";
import { SvelteSet } from "svelte/reactivity";
import { ringWords } from "../../i18n/ring-words";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import type { Calls } from "./calls.svelte";
import { isCallRoom } from "./describe-end";
import type { Navigation } from "./navigation.svelte";
import type { Rooms } from "./rooms.svelte";

export interface RingParts {
  readonly page: Page;
  readonly connection: Connection;
  readonly navigation: Navigation;
  readonly calls: Calls;
  readonly rooms: Rooms;
}

/** Answers the rings for the user, and says how the user's own have ended. It is not part of the first download. */
export class Rings {
  readonly #parts: RingParts;
  /** The rings that the user has answered here, until the server has stopped them. */
  readonly #answered = new SvelteSet<string>();

  constructor(parts: RingParts) {
    this.#parts = parts;
  }

  /** The rings and proposals that wait for the user's answer. */
  get received(): readonly Ring[] {
    const { rings, user } = this.#parts.connection;
    return rings.filter(({ id, to }) => to.id === user?.id && !this.#answered.has(id));
  }

  /** The ring to show. A 1:1 call that rings at the same time comes first. */
  get incoming(): Ring | undefined {
    return this.#parts.calls.incoming.length === 0 ? this.received.find(({ adds }) => !adds) : undefined;
  }

  /** The other party of this tab's call wants to add somebody. */
  get proposal(): Ring | undefined {
    const own = this.#parts.navigation.session?.roomInfo.name;
    return this.received.find(({ adds, room }) => adds && room === own);
  }

  /** Call once during component initialization. */
  follow(): void {
    const { connection, navigation, calls } = this.#parts;
    $effect(() => connection.client?.rings?.on("ring", (ring) => this.#report(ring)));
    // A call that has grown ends like one between two: when nobody else is in it or is being rung.
    $effect(() => {
      const { groupCall, session } = navigation;
      if (!groupCall || groupCall.conversation !== undefined || session?.roster.people.length !== 1) return;
      if (!connection.rings.some(({ room }) => room === groupCall.room)) untrack(() => calls.hangUp());
    });
  }

  /** Joins a ring's room, which accepts it. If that does not happen, the ring is declined. */
  async join(ring: Ring): Promise<void> {
    const { navigation, rooms } = this.#parts;
    this.#answered.add(ring.id);
    if (await rooms.confirmLeaving()) await this.#enter(ring);
    if (navigation.session?.roomInfo.name !== ring.room) await this.decline(ring);
  }

  async decline({ id }: Ring): Promise<void> {
    const { connection } = this.#parts;
    this.#answered.add(id);
    await connection.finish(connection.client?.rings?.stop(id));
  }

  async approve({ id }: Ring): Promise<void> {
    const { connection, page } = this.#parts;
    this.#answered.add(id);
    const approved = connection.client?.rings?.approve(id);
    if (approved) await page.attempt(approved);
  }

  #enter({ room, conversation, from }: Ring): Promise<void> {
    const { calls, rooms } = this.#parts;
    if (isCallRoom(room)) return calls.joinGroup({ room, conversation }, from);
    calls.cancel();
    rooms.name = room;
    return rooms.join();
  }

  /** A group chat's call shows by itself who is rung and who has joined. */
  #report({ id, from, to, state, adds, conversation }: Ring): void {
    const wasAnswered = this.#answered.delete(id);
    if (adds || wasAnswered) return;
    const { connection, navigation, page } = this.#parts;
    const { labels, language, toasts } = page;
    const { outcome } = language.t.call;
    if (to.id === connection.user?.id) {
      if (state === "missed" || state === "cancelled") toasts.show(outcome.missed(labels.label(from)));
      return;
    }
    if (conversation !== undefined) return;
    const name = labels.label(to);
    const ringing = ringWords(language.locale).ringingNames(name);
    toasts.withdraw(ringing);
    if (state === "ringing" && navigation.room !== "") toasts.show(ringing);
    if (state === "declined") toasts.show(outcome.declined(name));
    if (state === "missed") toasts.show(outcome.unanswered(name));
  }
}
