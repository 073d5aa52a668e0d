import type { Account } from "@hubbub/client";
import { SvelteMap } from "svelte/reactivity";

/** The accounts that a moderator has ticked. It outlasts a change of the list's search or order. */
export class MemberSelection {
  readonly #chosen = new SvelteMap<string, Account>();
  readonly #mayManage: (person: Account) => boolean;
  /** The ID of the account that was toggled last. */
  #anchor: string | undefined;

  constructor(mayManage: (person: Account) => boolean) {
    this.#mayManage = mayManage;
  }

  get all(): readonly Account[] {
    return [...this.#chosen.values()];
  }

  has({ id }: Account): boolean {
    return this.#chosen.has(id);
  }

  /** Disabled accounts count, since what they did may still be there. */
  add(people: readonly Account[]): void {
    for (const person of people) if (this.#mayManage(person)) this.#chosen.set(person.id, person);
  }

  remove({ id }: Account): void {
    this.#chosen.delete(id);
  }

  /** With `range`, the rows between this one and the one toggled last get its new state too. */
  toggle(person: Account, rows: readonly Account[], range: boolean): void {
    const [to, from] = [rows.indexOf(person), rows.findIndex(({ id }) => id === this.#anchor)];
    const affected = range && from >= 0 ? rows.slice(Math.min(from, to), Math.max(from, to) + 1) : [person];
    if (this.has(person)) for (const { id } of affected) this.#chosen.delete(id);
    else this.add(affected);
    this.#anchor = person.id;
  }

  clear(): void {
    this.#chosen.clear();
    this.#anchor = undefined;
  }
}
