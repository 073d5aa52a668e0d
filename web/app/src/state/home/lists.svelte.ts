import type { Conversation, HubbubError, RoomSummary } from "@hubbub/client";
import { createContext, untrack } from "svelte";
import { isText, list } from "../../storage/fields";
import { parseJSON } from "../../storage/local";
import { Stored } from "../../storage/stored.svelte";
import { isUnread, type Destination } from "../../text/destinations";
import { othersIn } from "../../text/others";
import { layoutOf, type Layout } from "../../text/room-moves";
import { categoriesOf, compareTitles } from "../../text/room-order";
import { pathOfView, type View } from "../../text/view";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import { signedIn } from "../app/signed-in";
import type { Navigation } from "../room/navigation.svelte";
import type { Home } from "./home.svelte";
import { RoomArranger } from "./room-arranger.svelte";

export const [useLists, provideLists] = createContext<Lists>();

const maxRecent = 20;
const maxClosed = 500;

const storedList = (key: string, max: number) =>
  new Stored<readonly string[]>(key, (saved) => list(isText, max).parse(parseJSON(saved)) ?? [], JSON.stringify);
/** The paths of the last views, latest first. */
const recent = storedList("hubbub.recent-views", maxRecent);
/** Closed conversations: their ID, the user's ID and the `seq` of their last message. */
const closed = storedList("hubbub.closed-conversations", maxClosed);

/** The rooms and conversations in the sidebar's order, which the keyboard and the quick switcher share. */
export class Lists {
  switcherOpen = $state(false);

  readonly #page: Page;
  readonly #connection: Connection;
  readonly #home: Home;
  readonly #navigation: Navigation;
  readonly #arranger = new RoomArranger(
    ({ rooms, categories }) => this.#connection.client!.lastingRooms.arrange(rooms, Object.fromEntries(categories)),
    (error) => this.#reportRefusal(error),
  );

  constructor(page: Page, connection: Connection, home: Home, navigation: Navigation) {
    this.#page = page;
    this.#connection = connection;
    this.#home = home;
    this.#navigation = navigation;
  }

  readonly categories = $derived.by(() => {
    const { keys, titles } = this.#page;
    const { room } = this.#navigation;
    const rooms = [...this.#home.listedRooms.values()];
    // The server does not list an encrypted room while it is empty.
    for (const name of [room, ...keys.rooms]) {
      if (!name || rooms.some((listed) => listed.name === name)) continue;
      rooms.push({
        name,
        participants: name === room ? 1 : 0,
        ...(keys.of(name) !== undefined && { encrypted: true }),
      });
    }
    return categoriesOf(this.#arranger.apply(rooms), (a, b) => compareTitles(titles.of(a), titles.of(b)));
  });

  readonly layout = $derived(layoutOf(this.categories));

  readonly #allConversations = $derived.by(() =>
    this.#home.conversations.filter(({ kind, last }) => kind === "group" || (kind === "direct" && last > 0)),
  );

  /** The direct and group conversations, without the closed ones. */
  readonly conversations = $derived.by(() => {
    return this.#allConversations.filter((one) => isUnread(one) || !closed.value.includes(this.#closedKey(one)));
  });

  /** All rooms and conversations, also those that are closed or in a collapsed category. */
  get destinations(): Destination[] {
    const home = this.#home;
    const at = (view: View) => ({ key: pathOfView(view), view });
    const rooms = this.categories.flatMap(({ rooms }) =>
      rooms.map((room) => ({
        ...at({ kind: "room", room: room.name }),
        title: home.titleOf(room.name),
        aliases: [room.name],
        room,
        conversation: home.ofRoom(room.name),
      })),
    );
    const conversations = this.#allConversations.map((conversation) => {
      const people = othersIn(conversation, home.account?.id ?? "", this.#page.language.t.home.deletedUser);
      const view = at({ kind: "conversation", id: conversation.id });
      return { ...view, title: home.nameOf(conversation), aliases: [], conversation, people };
    });
    return [...rooms, ...conversations];
  }

  /** Whether the sidebar has a row for it. */
  isListed({ room, conversation }: Destination): boolean {
    if (!room) return this.conversations.some(({ id }) => id === conversation?.id);
    const category = this.categories.find(({ rooms }) => rooms.includes(room));
    return !this.isCollapsed(category?.name ?? "") || this.staysVisible(room);
  }

  isCollapsed(category: string): boolean {
    return category !== "" && this.#page.preferences.collapsed.includes(category);
  }

  setCollapsed(names: readonly string[], collapsed: boolean): void {
    const { preferences } = this.#page;
    const exists = (name: string) => this.categories.some((category) => category.name === name);
    const others = preferences.collapsed.filter((name) => !names.includes(name) && exists(name));
    preferences.collapsed = collapsed ? [...others, ...names] : others;
  }

  /** A collapsed category still shows the rooms that are viewed, joined or unread. */
  staysVisible({ name }: RoomSummary): boolean {
    return this.#navigation.room === name || this.#home.viewedRoom === name || isUnread(this.#home.ofRoom(name));
  }

  get mayArrange(): boolean {
    return this.#connection.may("arrange_rooms");
  }

  arrange(to: Layout): void {
    void this.#arranger.change(this.layout, to);
  }

  markRead(conversations: readonly Conversation[]): void {
    for (const { id, unread } of conversations) if (unread > 0) void this.#home.reads.markRead(id);
  }

  /** Hides a direct conversation in this browser until it has a new message or is opened. */
  close(conversation: Conversation): void {
    const { view } = this.#home;
    if (view.kind === "conversation" && view.id === conversation.id) this.#home.back();
    const others = closed.value.filter((key) => !key.startsWith(`${conversation.id} `));
    closed.value = [...others, this.#closedKey(conversation)].slice(-maxClosed);
  }

  get recent(): readonly string[] {
    return recent.value;
  }

  forgetRecent(): void {
    recent.value = [];
  }

  /**
   * Takes a member who has just signed in, and follows no link, to the first text room or else the first room, if
   * `opens`. Call it in an effect, which waits for the room list and for an invitation's page to close.
   */
  greet(opens: boolean): void {
    const { view, account } = this.#home;
    const rooms = this.categories.flatMap(({ rooms }) => rooms.flatMap(({ lasting }) => lasting ?? []));
    if (!this.#connection.client?.roomList.loaded || location.pathname === "/join" || !signedIn.takeFresh()) return;
    const first = rooms.find(({ textOnly }) => textOnly) ?? rooms[0];
    if (opens && first && view.kind === "start" && !this.#navigation.call && account?.role === "member")
      untrack(() => this.#home.show({ kind: "room", room: first.name }));
  }

  /** Records a view for the quick switcher, and reopens its conversation. */
  visit(view: View): void {
    if (view.kind === "start") return;
    const path = pathOfView(view);
    recent.value = [path, ...recent.value.filter((other) => other !== path)].slice(0, maxRecent);
    if (view.kind === "conversation") closed.value = closed.value.filter((key) => !key.startsWith(`${view.id} `));
  }

  #closedKey({ id, last }: Conversation): string {
    return `${id} ${this.#home.account?.id} ${last}`;
  }

  #reportRefusal(error: unknown): void {
    const t = this.#page.language.t.sidebar.notMoved;
    const { reason } = error as Partial<HubbubError>;
    this.#page.toasts.show(reason === "forbidden" || reason === "rate_limited" ? t[reason] : t.failed);
  }
}
