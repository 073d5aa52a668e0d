import { Accounts } from "./account.js";
import { Asides } from "./media/asides.js";
import { Transports } from "./media/transports.js";
import { Admin } from "./admin.js";
import { Bots } from "./bots.js";
import { Calls } from "./calls.js";
import { testConnection, type TestFinding } from "./media/connection-test.js";
import { ConversationSync } from "./messaging/conversation-sync.js";
import { Conversations } from "./messaging/conversations.js";
import { cookiesFor, type Cookies } from "./connection/cookies.js";
import { Emitter } from "./core/emitter.js";
import { onPageGone } from "./connection/environment.js";
import { HubbubError } from "./core/errors.js";
import type { Files } from "./messaging/files.js";
import { filesOf } from "./messaging/session-files.js";
import { ServerEmoji } from "./emoji.js";
import { GroupCalls } from "./group-calls.js";
import { Groups } from "./groups.js";
import { Http } from "./connection/http.js";
import { LastingRooms } from "./lasting-rooms.js";
import { forwardAsChat } from "./room-posts.js";
import { Notifications } from "./messaging/notifications.js";
import type {
  Call,
  CallMedia,
  Grants,
  Home,
  Limits,
  MovedEvent,
  MoveResult,
  OnlineUser,
  RoomSettingsEvent,
  RoomSummary,
  User,
  Whisper,
  WhisperReceipt,
} from "./core/protocol.js";
import type { Link } from "./connection/link.js";
import type { ClientEvents } from "./client-events.js";
import type { ClientOptions, ConnectionState, Ended, StateDetail } from "./core/options.js";
import type { JoinOptions } from "./media/room-options.js";
import { Members } from "./members.js";
import { OwnState } from "./own-state.js";
import { Moderator } from "./moderator.js";
import { Reports } from "./reports.js";
import { Rings } from "./rings.js";
import { RoomList } from "./room-list.js";
import { CurrentRoom } from "./current-room.js";
import type { Room } from "./room.js";
import type { NotifyFn, RequestFn, ServerNotification } from "./connection/rpc-types.js";
import { Session } from "./connection/session.js";
import { Broadcasts } from "./broadcasts.js";
import { PermissionSet } from "./permissions.js";
import { Phone } from "./phone.js";
import { Sounds } from "./sounds.js";
import { Timeouts } from "./timeouts.js";
import { httpOrigin, signalUrl } from "./connection/url.js";
import type { Upload } from "./messaging/upload.js";
import { Whispers } from "./messaging/whispers.js";

/**
 * A user's connection to a Hubbub server. It connects on `connect` or `join`. After a failure it reconnects and
 * restores the session, room and media automatically, unless `ended` is emitted.
 */
export class Client extends Emitter<ClientEvents> {
  /** Stored conversations and their messages. */
  readonly conversations: Conversations;
  /** Live list of rooms and their participants. */
  readonly roomList: RoomList;
  /** Sign-up, sign-in and account management. */
  readonly accounts: Accounts;
  readonly lastingRooms: LastingRooms;
  readonly bots: Bots;
  readonly admin: Admin;
  /** Attachments: images, voice messages and other files. */
  readonly files: Files;
  /** Web Push notifications. */
  readonly notifications: Notifications;
  /** Voice whispers. */
  readonly asides: Asides;
  /** The soundboard. */
  readonly sounds: Sounds;
  /** Status, blocks and remote control. */
  readonly ownState: OwnState;
  readonly groups: Groups;
  readonly members: Members;
  /** The server's custom emoji. */
  readonly emoji: ServerEmoji;
  readonly timeouts: Timeouts;
  readonly moderator: Moderator;
  readonly reports: Reports;
  /** Stream keys and listen links. */
  readonly broadcasts: Broadcasts;
  /** Dial-in, and calls to phones. */
  readonly phone: Phone;
  /** Invitations to join a room now. */
  readonly rings: Rings;
  /** The calls of the user's group chats. */
  readonly groupCalls: GroupCalls;
  readonly #session: Session;
  readonly #whispers: Whispers;
  readonly #calls: Calls;
  readonly #current: CurrentRoom;
  #stopListening: (() => void) | undefined;
  readonly #conversationSync: ConversationSync | undefined;
  #roomSettings: RoomSettingsEvent | undefined;
  #permissions: PermissionSet | undefined;
  /** ID of the last `moved` notification, which may be delivered twice. */
  #lastMove = "";

  constructor(options: ClientOptions = {}) {
    super();
    const url = signalUrl(options.url);
    this.#session = new Session(url, options, {
      state: (state, detail) => this.#stateChanged(state, detail),
      welcomed: (welcome) => {
        this.#calls.restore(welcome.calls, welcome.resumed);
        this.rings.restore(welcome.rings);
        this.asides.connectionChanged();
        this.ownState.restore(welcome.userState);
        this.#permit(
          welcome.permissions && PermissionSet.resumed(welcome.permissions, this.#permissions, this.room?.name),
        );
        this.emit("home", welcome.home);
      },
      notification: (link, ...notification) => this.#dispatch(link, ...notification),
      rejoin: (link, how) => this.#current.rejoin(link, how),
      hint: (hint) => this.room?.hint(hint),
      renewed: (error) => this.emit("renewal", error),
      ended: (why) => this.#ended(why),
    });
    const request: RequestFn = (method, params, how) => this.#session.request(method, params, how);
    const notify: NotifyFn = (method, params) => this.#session.notify(method, params);
    const isPost = ({ seq }: Whisper) => options.conversations === true && seq !== undefined;
    this.#whispers = new Whispers({
      request,
      lifetime: () => this.#session.lifetime,
      isTaken: (whisper) => isPost(whisper) || this.hasListener("whisper"),
      received: (whisper) => isPost(whisper) || this.emit("whisper", whisper),
    });
    this.#calls = new Calls(request, (call) => {
      this.emit("call", call);
      this.#current.followCall();
    });
    this.rings = new Rings(request, () => this.room);
    this.groupCalls = new GroupCalls(request, () => this.state === "connected");
    const transports = Transports.of(this.#session);
    this.#current = new CurrentRoom({
      session: this.#session,
      transports,
      options,
      calls: this.#calls,
      rings: this.rings,
      connect: () => this.connect(),
      entered: (room) => this.#entered(room),
    });
    this.asides = new Asides({
      request,
      notify,
      configuration: () => transports.configuration(),
      transports,
      holdBack: () => this.room?.holdBack(),
      room: () => this.room,
      changed: () => this.room?.publishingChanged(),
      incoming: (aside) => this.emit("aside", aside),
    });
    this.roomList = new RoomList(request);
    this.conversations = new Conversations({
      request,
      notify,
      self: () => this.user,
      blocked: () => this.ownState.current?.blocked ?? [],
      hasWhisper: (id) => this.#whispers.wasEmitted(id),
    });
    if (options.conversations) this.#conversationSync = new ConversationSync(this.conversations, this.#session);
    this.lastingRooms = new LastingRooms(request);
    this.bots = new Bots(request);
    this.admin = new Admin(request, () => this.#conversationSync?.run());
    this.sounds = new Sounds(request);
    this.ownState = new OwnState(request);
    this.ownState.on("changed", () => this.conversations.followBlocks());
    this.groups = new Groups(request);
    this.members = new Members(request);
    this.emoji = new ServerEmoji(request);
    this.timeouts = new Timeouts(request);
    this.moderator = new Moderator(request);
    this.reports = new Reports(request);
    this.broadcasts = new Broadcasts(request, httpOrigin(url));
    this.phone = new Phone(request, () => this.#session.known?.phone === true);
    this.notifications = new Notifications({ request, notify });
    const cookies = cookiesFor(httpOrigin(url));
    this.accounts = this.#makeAccounts(httpOrigin(url), cookies, request);
    this.files = filesOf(this.#session, httpOrigin(url), cookies, () => this.room?.quality());
  }

  get state(): ConnectionState {
    return this.#session.state;
  }

  /** The local user, once connected. A guest gets a new identity after more than a day offline. */
  get user(): User | undefined {
    return this.#session.known?.user;
  }

  /**
   * The guest token. Pass it as `ClientOptions.guest` to keep the identity in a later client. It changes with each
   * connection (see the `state` event) and is undefined for non-guests.
   */
  get guest(): string | undefined {
    return this.#session.guest;
  }

  get limits(): Limits | undefined {
    return this.#session.known?.limits;
  }

  /** What the user may do; see `ClientOptions.permissions`. Undefined until connected, and on a server before v0.2.0. */
  get permissions(): PermissionSet | undefined {
    return this.#permissions;
  }

  /** The grants of the user's token, once connected. */
  get grants(): Grants | undefined {
    return this.#session.known?.grants;
  }

  /** Whether the server admits users without an access token, so that room links need none. Known once connected. */
  get guests(): boolean | undefined {
    return this.#session.known?.guests;
  }

  /** Server info and the signed-in account. Undefined if the server has no database. */
  get home(): Home | undefined {
    return this.#session.known?.home;
  }

  /** The current room. */
  get room(): Room | undefined {
    return this.#current.room;
  }

  /** Client-side settings of the last persistent room joined, such as its idle policy. The application enforces them. */
  get roomSettings(): RoomSettingsEvent | undefined {
    return this.#roomSettings;
  }

  /** Incoming and outgoing calls that are ringing or accepted, oldest first. The array is replaced on each change. */
  get calls(): readonly Call[] {
    return this.#calls.open;
  }

  /** WebSocket round-trip time in milliseconds. */
  get roundTrip(): number | undefined {
    return this.#session.link?.roundTrip;
  }

  override on<K extends keyof ClientEvents>(event: K, listener: ClientEvents[K]): () => void {
    if (event === "whisper") queueMicrotask(() => this.#whispers.flush());
    return super.on(event, listener);
  }

  /**
   * Rejects if the server is unreachable or refuses the connection, and does not keep retrying in that case. `media`
   * also connects media, which sends nothing, for an unencrypted `join` within 20 s. That saves up to three round trips.
   */
  async connect({ media = false } = {}): Promise<User> {
    this.#stopListening ??= onPageGone(() => this.#shutdown());
    const connected = this.#session.connect();
    if (media) this.#current.prepareMedia();
    return (await connected).user;
  }

  /**
   * Continues the session with a newer access token of the same user, without interruption. To switch
   * users, `close` this client and create another. For another room's token, see `JoinOptions.token`.
   */
  setToken(token: NonNullable<ClientOptions["token"]>): void {
    this.#session.setToken(token);
  }

  /** @internal Applies changes of the options that the client was created with. Audio is not interrupted. */
  optionsChanged(): void {
    this.#session.replaceLink();
  }

  /**
   * Joins a room, first connecting and leaving any other room. Resolves once the server has admitted the user; media
   * connects shortly after (`Room.mediaState`). Rejects with a `MicrophoneError` or a `HubbubError`. `name` may be the link
   * of an encrypted room.
   */
  join(name: string, options: JoinOptions = {}): Promise<Room> {
    return this.#current.join(name, options);
  }

  /**
   * Sends a private message. Resolves when one of the recipient's devices has it (`delivered`) or the server has stored
   * it (`stored`). It is resent after a reconnect and deduplicated. Pending uploads are awaited. Guests cannot send
   * files to other guests.
   *
   * In an end-to-end encrypted room it is encrypted for the recipient, who must be connected to that room. It has no
   * files, and resolves when the server has sent it to them. Pass the recipient with the name that the user picked:
   * it then rejects with `data.encryption: "name_mismatch"` if the server has given their ID to somebody else.
   */
  whisper(recipient: string | User, text: string, files: readonly Upload[] = []): Promise<WhisperReceipt> {
    const [to, name] = typeof recipient === "string" ? [recipient] : [recipient.id, recipient.name];
    if (this.room?.key === undefined) return this.#whispers.send(to, text, files);
    // The server cannot distinguish an encrypted whisper from chat, so it cannot check the grant.
    if (this.grants?.whisper === "none")
      return Promise.reject(new HubbubError(403, "forbidden", "the token does not allow you to send whispers"));
    if (this.#hasBlocked(to))
      return Promise.reject(new HubbubError(403, "forbidden", "you have blocked this user", { blocked: true }));
    if (files.length === 0) return this.room.whisper(to, text, name);
    return Promise.reject(
      new HubbubError(409, "conflict", "files are not available in an end-to-end encrypted room", {
        encryption: "plaintext_refused",
      }),
    );
  }

  /**
   * Rings all of a user's devices. Once the `call` event reports `accepted`, the two clients for which it is not
   * `elsewhere` `join` the call's room. Rejects with `offline` (480), `busy` (486) or `forbidden`.
   */
  call(to: string, media: CallMedia = "audio"): Promise<Call> {
    return this.#calls.call(to, media);
  }

  /**
   * Rejects with `conflict` if the call was answered elsewhere or has ended. Not retried after a connection loss; check
   * `calls` for the outcome.
   */
  answer(call: string, accept: boolean): Promise<Call> {
    return this.#calls.answer(call, accept);
  }

  /** Cancels a ringing call or ends an accepted one. When a call ends in any way, its room emits `left`. */
  hangup(call: string): Promise<Call | undefined> {
    return this.#calls.hangup(call);
  }

  /** Lists online users, optionally only those in a room. */
  async users(room?: string): Promise<OnlineUser[]> {
    const params = room === undefined ? {} : { room };
    return [...(await this.#session.request("users", params, { repeat: true })).users];
  }

  async rooms(): Promise<RoomSummary[]> {
    return [...(await this.#session.request("rooms", {}, { repeat: true })).rooms];
  }

  /**
   * Moves `users` (IDs), or everyone else, to another room. They must be in the current room or in `from`, a persistent
   * room that we moderate. Each client performs its own move; `stayed` lists those that cannot.
   */
  move(room: string, { users, from }: { users?: readonly string[]; from?: string } = {}): Promise<MoveResult> {
    return this.#session.request(
      "move",
      { room, ...(users && { users }), ...(from !== undefined && { from }) },
      { repeat: false },
    );
  }

  /**
   * Translates text into a language such as `zh`. Requires `home.translates`. `from` is the source language, or empty
   * if unknown.
   */
  translate(text: string, to: string): Promise<{ readonly text: string; readonly from: string }> {
    if (this.room?.key !== undefined) {
      return Promise.reject(
        new HubbubError(409, "conflict", "translation is not available in an end-to-end encrypted room", {
          encryption: "plaintext_refused",
        }),
      );
    }
    return this.#session.request("translate", { text, to }, { repeat: true });
  }

  /**
   * Runs a connectivity test and reports each finding as it is made. It takes about 12 s if a transport is blocked. It
   * connects if necessary and does not disturb the current room. Call it from a user gesture, because it sends a tone.
   */
  testConnection(found: (finding: TestFinding) => void): Promise<void> {
    const session = this.#session;
    const { lifetime } = session;
    const check = () => lifetime.throwIfAborted();
    return testConnection(
      {
        url: session.url,
        connect: () => {
          check();
          this.#stopListening ??= onPageGone(() => this.#shutdown());
          return session.connect();
        },
        request: (method, params) => session.request(method, params, { repeat: false, check }),
      },
      found,
    );
  }

  /**
   * Leaves the room, disconnects immediately and releases all resources. Every earlier `connect`, `join` and request
   * rejects with `closed`, and a device that it was opening is released. The client can connect again.
   */
  async close(): Promise<void> {
    this.#shutdown();
  }

  /**
   * Like `close`, but keeps the session on the server. Call it in `pagehide` before a reload, or to hand over to
   * another tab. Returns the resume token for the next page's `ClientOptions.resume`, or undefined if not connected.
   * The token is valid for a sixth of the server's grace period (5 s), or half of it in a call (15 s). An exclusive
   * client also hands over `Room.claim`.
   */
  suspend(): string | undefined {
    const resume = this.#session.suspend();
    this.#release("closed");
    return resume;
  }

  #entered(room: Room): void {
    if (this.asides.takePressed()) room.setMuted(true).catch(() => undefined); // it is muted locally at once
    room.on("left", () => this.#permit(this.#permissions?.without(room.name)));
    room.onhearing = () => this.asides.apply();
    room.whisperAudience = () => this.asides.audience;
    // The server cannot tell whom an encrypted whisper is for, so blocks are enforced here.
    room.onwhisper = (whisper) => this.#hasBlocked(whisper.from.id) || this.#whispers.receiveDecrypted(whisper);
    if (room.key !== undefined) this.asides.connectionChanged(); // those from before are not encrypted
    this.asides.apply();
    this.files.giveWay();
  }

  #permit(permissions: PermissionSet | undefined): void {
    if (permissions !== this.#permissions) this.emit("permissions", (this.#permissions = permissions));
  }

  #hasBlocked(user: string): boolean {
    return this.ownState.current?.blocked.some(({ id }) => id === user) === true;
  }

  #makeAccounts(origin: string, cookies: Cookies, request: RequestFn): Accounts {
    const hasCookie = cookies !== "none";
    const token = async () => (hasCookie ? undefined : this.#session.accessToken());
    // An invited guest has a token too: the invitation.
    const isGuest = () => !this.home?.account && (this.#session.token === undefined || this.guest !== undefined);
    return new Accounts({
      http: new Http(origin, token, cookies, this.#session.guard),
      request,
      guest: () => (isGuest() ? this.#session.resume : undefined),
      signedIn: (token) => this.#session.continueAs(hasCookie ? undefined : token),
      leave: () => this.#shutdown(),
      adopting: (name) => void (this.#session.accountName = name),
      renaming: (name) => this.#session.rename(name),
      signedOut: () => void this.#session.continueAs(undefined),
      changed: (home) => {
        const role = this.home?.account?.role;
        const retention = this.home?.retentionDays;
        this.#session.updateHome(home);
        const days = this.home?.retentionDays ?? 0;
        if (days > 0 && days !== retention) this.conversations.expire(days);
        this.emit("home", this.home);
        if (role !== this.home?.account?.role && role && this.state === "connected") this.#loadLists();
      },
    });
  }

  #stateChanged(state: ConnectionState, detail: StateDetail): void {
    if (state === "connected") this.#current.connected();
    if (state === "connected") this.#loadLists();
    if (state === "connected") this.ownState.connected();
    else this.ownState.release();
    if (state !== "connected") this.asides.connectionChanged();
    this.emit("state", state, detail);
  }

  #loadLists(): void {
    this.roomList.connected();
    this.groupCalls.refresh();
    if (this.home) this.#conversationSync?.run();
  }

  #dispatch(link: Link, ...notification: ServerNotification): void {
    const [method, params] = notification;
    if (method === "whisper") return this.#whispers.receive(link, params);
    if (method === "call") return this.#calls.notified(params.call);
    if (method === "aside") return this.asides.receive(params.aside);
    if (method === "rooms") return this.roomList.receive(params);
    if (method === "moved") return this.#moved(params);
    if (method === "permissions") return this.#permit(new PermissionSet(params, this.#permissions));
    if (method === "room_settings") {
      this.#roomSettings = params;
      return this.emit("roomSettings", params);
    }
    if (method === "person") return this.emit("person", params.person);
    const parts = [this.ownState, this.groups, this.phone, this.reports, this.notifications, this.sounds];
    const moreParts = [this.emoji, this.members, this.accounts, this.rings, this.groupCalls];
    if ([...parts, ...moreParts].some((part) => part.receive(...notification))) return;
    if (method === "post" && this.room) forwardAsChat(params.post, this.conversations, this.room, link);
    if (!this.conversations.notification(...notification)) this.room?.notification(link, ...notification);
  }

  #moved(move: MovedEvent): void {
    if (move.id === this.#lastMove) return;
    this.#lastMove = move.id;
    if (move.resume !== undefined) this.#session.setResumeToken(move.resume);
    this.#current.checkAbsence(); // the next room is joined with this one's mute state
    // The server must not be able to take an open microphone out of an encrypted room.
    if (this.room?.name === move.from && this.room.key === undefined) this.emit("moved", move);
  }

  #ended(why: Ended): void {
    const ended: Ended = why.reason === "removed" && this.room?.banned ? { ...why, reason: "banned" } : why;
    this.#release(ended.reason, ended);
    if (why.cause === "user_changed") this.conversations.forget();
    this.emit("ended", ended);
  }

  #shutdown(): void {
    this.#release("closed");
    this.#session.close();
    this.conversations.clearList();
  }

  #release(reason: Ended["reason"] | "closed", why?: Ended): void {
    this.#stopListening?.();
    this.#stopListening = undefined;
    this.#whispers.forget();
    this.groupCalls.close();
    this.rings.restore();
    this.room?.close(reason, why);
  }
}
