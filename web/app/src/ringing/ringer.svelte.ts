import type { HubbubError, Ring, User } from "@hubbub/client";
import { ringWords } from "../i18n/ring-words";
import { useConnection, useHome, useNavigation, usePage } from "../state/context";
import { describeRingProblem } from "./ring-problem";
import { announceReaders } from "../grants/announce";

/** Rings others into the user's room or call. Create it during component initialization. */
export class Ringer {
  readonly #page = usePage();
  readonly #connection = useConnection();
  readonly #navigation = useNavigation();
  readonly #home = useHome();

  /** A ring cannot pass on the key of an encrypted room. */
  get isAvailable(): boolean {
    const roomInfo = this.#navigation.session?.roomInfo;
    const isRingable = roomInfo !== undefined && roomInfo.key === undefined && !roomInfo.settings?.textOnly;
    return isRingable && this.#connection.client?.rings !== undefined && this.#connection.may("call");
  }

  /** The user's rings and proposals for their room. */
  get outgoing(): readonly Ring[] {
    const { rings, user } = this.#connection;
    return rings.filter(({ from, room }) => from.id === user?.id && room === this.#navigation.session?.roomInfo.name);
  }

  /** The IDs of the users who are in the room or are being rung. */
  get excluded(): string[] {
    const present = this.#navigation.session?.roster.people.map(({ user }) => user) ?? [];
    return [...present, ...this.outgoing.map(({ to, adds }) => (adds ?? to).id)];
  }

  /** Reports a failure in a toast. A host is offered to add somebody who cannot join. */
  async ring(person: User): Promise<void> {
    const { labels, language, toasts } = this.#page;
    const { room } = this.#navigation;
    const send = () => this.#connection.client?.rings?.send(person.id);
    try {
      await send()?.catch(async (error: HubbubError) => {
        if (!error.data["noAccess"] || !(await this.#mayAdd(person, room))) throw error;
        if (await this.#confirmAdding(person)) await this.#add(person, room).then(send);
      });
    } catch (error) {
      const words = ringWords(language.locale);
      const problem = describeRingProblem(error as HubbubError, labels.label(person), words, language.t.call);
      if (problem) toasts.show(problem);
    }
  }

  stop({ id }: Ring): void {
    const stopped = this.#connection.client?.rings?.stop(id);
    if (stopped) void this.#page.attempt(stopped);
  }

  /** A role would replace a ban, or any other earlier decision about the user. */
  async #mayAdd(person: User, room: string): Promise<boolean> {
    const isPrivate = this.#home.rooms.get(room)?.lasting?.enter === "invited";
    if (!isPrivate || !this.#home.mayManage(room)) return false;
    const decided = await this.#connection.client?.lastingRooms.people(room);
    return decided?.every(({ user }) => user.id !== person.id) === true;
  }

  #confirmAdding(person: User): Promise<boolean> {
    const { confirmation, labels, language } = this.#page;
    const words = ringWords(language.locale).noAccess;
    return confirmation.ask({ ...words, title: words.title(labels.label(person)), testid: "add-and-ring" });
  }

  async #add(person: User, room: string): Promise<void> {
    const { client } = this.#connection;
    if (!client) return;
    await announceReaders(client, room);
    await client.lastingRooms.setRole(room, person.id, "speaker");
  }
}
