import type { Account, Conversation, HubbubError, RoomSummary, User } from "@hubbub/client";
import { othersIn } from "../../text/others";
import { linkFragment } from "../../text/room-key";
import { roomsToList } from "../../text/room-order";
import { pathOfView, viewFromUrl, type View } from "../../text/view";
import type { Connection } from "../app/connection.svelte";
import { isChatCovered } from "../app/global-dialogs.svelte";
import type { End, GroupCallPlace, Navigation } from "../room/navigation.svelte";
import type { Page } from "../app/page.svelte";
import type { People } from "../app/people.svelte";
import { MessageAlerts } from "./message-alerts";
import { Reads } from "./reads";
import { ReportQueue } from "./report-queue.svelte";
import { Search } from "./search.svelte";
import { lastView, signedIn } from "../app/signed-in";
import type { VoiceClient } from "../app/voice-client";

export type Tab = "rooms" | "messages" | "you";

/** Delay between connection attempts. */
const retryDelayMs = 4_000;
/** If more rooms than this come or go at once, the whole conversation list is reloaded. */
const fewRooms = 5;

/**
 * The signed-in view: room list, conversations and the current selection. Voice is handled independently by
 * `Navigation` and `Rooms`.
 */
export class Home {
  view = $state.raw<View>({ kind: "start" });
  /** The list that a phone shows when nothing is selected. */
  tab = $state<Tab>("rooms");
  /** A previous sign-in is being verified with the server. */
  opening = $state(false);
  /** The server is unreachable and the connection is being retried. */
  unreachable = $state(false);
  #conversations = $state.raw<readonly Conversation[]>([]);
  readonly conversations = $derived.by(() =>
    this.#conversations.map((conversation) => ({
      ...this.#connection.blockFilter.conversation(conversation),
      // A new name arrives with the profile, and does not change the conversation.
      people: conversation.people.map((user) => ({ ...user, name: this.#people?.of(user.id)?.name ?? user.name })),
    })),
  );
  /** All rooms that the server has sent, for looking one up by its name. Lists use `listedRooms`. */
  rooms = $state.raw<ReadonlyMap<string, RoomSummary>>(new Map());
  /** The last viewed room to have been persistent and left the list. It was deleted, or the user has lost access. */
  lostRoom = $state<string>();
  /** The rooms that may be shown to a user who has not named them. */
  readonly listedRooms: ReadonlyMap<string, RoomSummary> = $derived.by(() => {
    const { room } = this.#navigation;
    const isOwn = (name: string) => name === room || this.#page.keys.of(name) !== undefined;
    const viewer = { id: this.account?.id, moderates: this.#connection.may("arrange_rooms"), isOwn };
    return new Map(roomsToList([...this.rooms.values()], viewer).map((listed) => [listed.name, listed]));
  });
  /** On phones, the people drawer covers the view until the selection changes. */
  peopleDrawer = $state(false);
  /** The current call covers the view, until the user selects something else. */
  callShown = $state(false);
  /** Whether the call's chat is open. */
  callChat = $state(false);
  /** The ID of the direct conversation with the other person of the call, if both have accounts, or of its group chat. */
  callConversation = $state<string>();
  readonly search: Search;
  readonly reads: Reads;
  readonly alerts: MessageAlerts;
  readonly reports = new ReportQueue();

  readonly #page: Page;
  readonly #connection: Connection;
  readonly #navigation: Navigation;
  readonly #people: People | undefined;
  #connecting: Promise<void> | undefined;

  constructor(page: Page, connection: Connection, navigation: Navigation, people?: People) {
    this.#page = page;
    this.#connection = connection;
    this.#navigation = navigation;
    this.#people = people;
    this.search = new Search(connection);
    this.reads = new Reads(page, connection);
    this.alerts = new MessageAlerts(page, connection, {
      reading: () => this.reading,
      joinedRoom: () => navigation.room,
      nameOf: (conversation) => this.nameOf(conversation),
      people,
    });
  }

  /** The signed-in account. */
  get account(): Account | undefined {
    return this.#connection.home?.account;
  }

  /** Whether the signed-in view is shown. */
  get open(): boolean {
    return this.account !== undefined;
  }

  get serverName(): string {
    return this.#connection.home?.name || "Hubbub";
  }

  /** The unread count, according to each conversation's notification level, with the joined room's own mentions. */
  readonly unread = $derived.by(() =>
    this.conversations.reduce(
      (sum, { unread, mentions, notify }) =>
        sum + (notify === "nothing" ? 0 : notify === "mentions" ? mentions : unread),
      this.#navigation.session?.chat.unreadMentions ?? 0,
    ),
  );

  /** Whether the viewed room is the one the user has joined. */
  get inVoiceRoom(): boolean {
    return this.view.kind === "room" && this.view.room === this.#navigation.room;
  }

  /** Set if another tab or device has taken the user out of a room that is not in view. */
  get replaced(): End | undefined {
    const [{ place }, { view }] = [this.#navigation, this];
    if (place.kind !== "ended" || place.reason !== "replaced") return undefined;
    return view.kind === "room" && view.room === place.room ? undefined : place;
  }

  /** The conversation being read. */
  get reading(): Conversation | undefined {
    const { view } = this;
    if (isChatCovered()) return undefined;
    if (this.callShown)
      return this.callChat ? this.conversations.find(({ id }) => id === this.callConversation) : undefined;
    // The joined room's chat may be closed.
    if (view.kind === "start" || (this.inVoiceRoom && !this.#navigation.session?.chat.shown)) return undefined;
    return view.kind === "room" ? this.ofRoom(view.room) : this.conversations.find(({ id }) => id === view.id);
  }

  get title(): string {
    const { view } = this;
    if (view.kind === "room") return this.titleOf(view.room);
    const conversation = view.kind === "conversation" ? this.conversations.find(({ id }) => id === view.id) : undefined;
    return conversation ? this.nameOf(conversation) : (this.#connection.home?.name ?? "");
  }

  /** A room's display title, which may differ from its URL name. */
  titleOf(room: string): string {
    return this.#page.titles.of(room);
  }

  /** A conversation's name, or else its members' names. */
  nameOf(conversation: Conversation): string {
    if (conversation.room !== undefined) return this.titleOf(conversation.room);
    const { language } = this.#page;
    return (
      conversation.name ||
      language.list(
        othersIn(conversation, this.account?.id ?? "", language.t.home.deletedUser).map((user) =>
          this.#page.labels.label(user),
        ),
      )
    );
  }

  /** The conversation of a persistent room. */
  ofRoom(room: string): Conversation | undefined {
    return this.conversations.find((conversation) => conversation.room === room);
  }

  /** Whether the room is persistent, and the user may change it. */
  mayManage(room: string): boolean {
    return this.rooms.get(room)?.lasting !== undefined && this.#connection.may("manage_room", room);
  }

  /** The persistent rooms whose reports the user reviews. */
  get reviewedRooms(): string[] {
    const persistent = [...this.rooms.values()].flatMap(({ name, lasting }) => (lasting ? [name] : []));
    return persistent.filter((room) => this.#connection.may("review_room_reports", room));
  }

  /** Whether the user has the rank of an owner or a moderator in a room, and so needs no role there. */
  moderates(room: string): boolean {
    const { enter, excludeModerators } = this.rooms.get(room)?.lasting ?? {};
    const role = this.account?.role;
    return role === "owner" || (role === "moderator" && !(enter === "invited" && excludeModerators));
  }

  /** Whether the user may manage accounts, bans and sign-up links. */
  get mayManageAccounts(): boolean {
    return this.#connection.may("manage_accounts");
  }

  /** The number of accounts that wait for the user's approval. */
  get waitingAccounts(): number {
    return this.mayManageAccounts ? (this.#connection.home?.waitingAccounts ?? 0) : 0;
  }

  /** The number of accounts and reports that wait for the user's decision. */
  get toReview(): number {
    return this.waitingAccounts + this.reports.open;
  }

  get mayCreateRooms(): boolean {
    return this.#connection.may("create_room");
  }

  /** The room in view, if any. */
  get viewedRoom(): string | undefined {
    return this.view.kind === "room" && !this.callShown ? this.view.room : undefined;
  }

  /** Connects if this browser was signed in before. Guests connect when they join. */
  async start(): Promise<void> {
    if (!signedIn.expected) return;
    this.opening = true;
    await this.reconnect();
    this.opening = false;
    if (!this.account) signedIn.remember(false);
  }

  /** Retries until connected, or until the server refuses the sign-in. */
  reconnect(): Promise<void> {
    return (this.#connecting ??= this.#connectWithRetry().finally(() => (this.#connecting = undefined)));
  }

  /** Subscribes to a signed-in client. Returns an unsubscribe function. */
  follow(client: VoiceClient): () => void {
    signedIn.remember(true);
    const { conversations, roomList } = client;
    const read = () => this.#followConversations(conversations.list);
    const list = () => this.#followRooms(client, roomList.rooms);
    const stops = [
      conversations.on("list", read),
      conversations.on("post", (post, conversation) => void this.alerts.receive(post, conversation)),
      conversations.on("revised", (post) => void this.alerts.revise(post)),
      conversations.on("list", () => void this.alerts.closeObsolete()),
      client.notifications.on("told", (conversation, seq) => this.alerts.shownElsewhere(conversation, seq)),
      roomList.on("rooms", list),
      roomList.watch(),
      this.#followGroupCalls(client),
    ];
    read();
    list();
    if (this.view.kind === "start") this.view = viewFromUrl(location);
    return () => stops.forEach((stop) => stop());
  }

  /** Resets the state after sign-out. */
  leave(): void {
    signedIn.remember(false);
    this.#conversations = [];
    this.rooms = new Map();
    this.search.clear();
    void this.alerts.closeAll();
    this.#page.discardToken();
    this.#page.keys.clear();
    this.#page.titles.clear();
    this.#page.leavesDevicesOff = true;
    this.view = { kind: "start" };
  }

  show(view: View): void {
    this.view = view;
    this.peopleDrawer = false;
    this.callShown = view.kind === "conversation" && view.id === this.callConversation;
    this.callChat ||= this.callShown;
    const path = pathOfView(view);
    lastView.keep(path);
    const fragment = linkFragment({ key: view.kind === "room" ? this.#page.keys.of(view.room) : undefined });
    if (location.pathname !== path || location.hash !== fragment)
      history.pushState(null, "", path + location.search + fragment);
  }

  /** Shows a call that has begun, and finds its conversation. `person` is undefined when it has ended. */
  async followCall(person: User | undefined): Promise<void> {
    this.callConversation = undefined;
    this.callChat = false;
    this.callShown = person !== undefined;
    const { client } = this.#connection;
    if (!person || !client) return;
    try {
      const [known] = await client.accounts.people([person.id]);
      const conversation = known?.account ? await client.conversations.open({ user: person.id }) : undefined;
      const isCurrent = this.#navigation.call?.person === person && !this.#navigation.groupCall;
      if (isCurrent) this.callConversation = conversation?.id;
      if (this.callShown) this.showCall();
    } catch {
      // The call has its own chat, which is not stored.
    }
  }

  /** Shows a group call. Unless it is a group chat's, it has a chat of its own, which all its participants can read. */
  followGroupCall(group: GroupCallPlace | undefined): void {
    this.callConversation = group?.conversation;
    this.callChat = false;
    this.showCall();
  }

  showCall(): void {
    const { callChat, callConversation: id } = this;
    if (id !== undefined) this.show({ kind: "conversation", id });
    this.callChat = callChat;
    this.callShown = true;
  }

  /** Navigates to a message, by default the newest. A room's conversation opens in its room. */
  showConversation(id: string, seq?: number): void {
    const conversations = this.#connection.client?.conversations;
    if (!conversations?.loaded) return; // a page opened for it already has the right URL
    const { room, latest } = conversations.get(id) ?? {};
    seq ??= latest?.seq;
    const at = seq === undefined ? {} : { seq };
    this.show(room === undefined ? { kind: "conversation", id, ...at } : { kind: "room", room, ...at });
    const { session } = this.#navigation;
    if (!session || !this.inVoiceRoom) return;
    // The joined room's chat may be closed.
    session.chat.panel.open();
    if (seq !== undefined) void session.chat.find(seq);
  }

  /** Restores the last view when launched as an installed app. */
  showLast(): void {
    history.replaceState(null, "", lastView.path);
  }

  /** On phones, returns from the selection to its list. */
  back(): void {
    if (this.view.kind !== "start") this.tab = this.view.kind === "room" ? "rooms" : "messages";
    this.show({ kind: "start" });
  }

  /** Opens a direct or group conversation with these users. */
  async openConversationWith(users: readonly User[]): Promise<void> {
    const { client } = this.#connection;
    const [first] = users;
    if (!client || !first) return;
    const who = users.length === 1 ? { user: first.id } : { users: users.map(({ id }) => id) };
    await this.#page.attempt(client.conversations.open(who).then(({ id }) => this.show({ kind: "conversation", id })));
  }

  /** Handles the browser's back and forward buttons. */
  syncFromUrl(): void {
    this.view = viewFromUrl(location);
    this.callShown = false;
  }

  async #connectWithRetry(): Promise<void> {
    while (!(await this.#tryConnect())) await new Promise((resolve) => setTimeout(resolve, retryDelayMs));
  }

  async #tryConnect(): Promise<boolean> {
    try {
      await this.#connection.prepare();
      const { client } = this.#connection;
      // After a reload, the client may already be resuming a call or room.
      await (
        client && client.state !== "closed" ? client : this.#connection.open(this.#page.name || "Hubbub")
      ).connect();
      this.unreachable = false;
      return true;
    } catch (error) {
      const { code } = error as Partial<HubbubError>;
      this.unreachable = code !== 401 && code !== 403;
      this.#connection.close();
      if (this.unreachable) return false;
      if (this.#page.claims) {
        this.#page.discardToken(); // the cookie may still be valid
        return this.#tryConnect();
      }
      this.#connection.home = undefined;
      return true;
    }
  }

  /** A call may be running already in a group chat to which the user is added. */
  #followGroupCalls({ conversations, groupCalls }: VoiceClient): () => void {
    if (!groupCalls) return () => {};
    const count = () => conversations.list.filter(({ kind }) => kind === "group").length;
    let known = 0;
    let stopWatching: (() => void) | undefined;
    const follow = () => {
      const before = known;
      known = count();
      if (known === before) return;
      stopWatching?.();
      stopWatching = groupCalls.watch();
    };
    const stop = conversations.on("list", follow);
    follow();
    return () => {
      stop();
      stopWatching?.();
    };
  }

  #followConversations(list: readonly Conversation[]): void {
    const now = new Set(list.map(({ id }) => id));
    this.search.forget(this.#conversations.map(({ id }) => id).filter((id) => !now.has(id)));
    this.#conversations = list;
  }

  /** Updates the conversation list for the rooms that have come into the room list or left it. */
  #followRooms({ conversations }: VoiceClient, rooms: ReadonlyMap<string, RoomSummary>): void {
    const idsOf = (list: typeof rooms) =>
      new Set([...list.values()].flatMap(({ lasting }) => lasting?.conversation ?? []));
    const [before, now] = [idsOf(this.rooms), idsOf(rooms)];
    const viewed = this.viewedRoom;
    if (viewed && this.rooms.get(viewed)?.lasting && !rooms.get(viewed)?.lasting) this.lostRoom = viewed;
    this.rooms = rooms;
    // The account has redeemed the tab's invitation, which the tab's next user must not inherit.
    const invitedTo = this.#page.claims?.room;
    if (invitedTo !== undefined && rooms.has(invitedTo)) this.#page.discardToken();
    if (!conversations.loaded) return;
    const changed = [
      ...[...now].filter((id) => !before.has(id) && !conversations.get(id)),
      ...[...before].filter((id) => !now.has(id) && conversations.get(id)),
    ];
    // After a failure, the next connection reloads the list.
    for (const id of changed.length > fewRooms ? [undefined] : changed) void conversations.refresh(id).catch(() => {});
  }
}
