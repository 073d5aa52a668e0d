import type {
  Action,
  Call,
  Ended,
  GroupCall,
  Home,
  MovedEvent,
  PermissionSet,
  Person,
  Post,
  Ring,
  Role,
  User,
  UserState,
  Whisper,
} from "@hubbub/client";
import { BlockFilter } from "./block-filter.svelte";
import { EarlySocket } from "./early-socket";
import { guessPermission } from "./guess-permission";
import { TabMemory } from "./tab-memory";
import type { VoiceClient } from "./voice-client";

/** A private message. Stored ones may have attachments. */
export type PrivateMessage = Whisper & Pick<Post, "files"> & { readonly encrypted?: true };

/** Creates a client. `resume` is the previous page's resume token, and `guest` is a guest token. */
export type Connect = (name: string, resume?: string, guest?: string, socket?: WebSocket) => VoiceClient;

/** The page's connection to the server, which outlives rooms and calls. */
export class Connection {
  client = $state.raw<VoiceClient | null>(null);
  /** The connected user; null until connected. */
  user = $state.raw<User | null>(null);
  /** The server's latest capabilities and the signed-in account. */
  home = $state.raw<Home | undefined>();
  /** The user's status, blocks and timeout; undefined if the server has no database. */
  userState = $state.raw<UserState | undefined>();
  /** The rings from and to the user. */
  rings = $state.raw<readonly Ring[]>([]);
  /** The running calls of the user's group chats, by conversation ID. */
  groupCalls = $state.raw<ReadonlyMap<string, GroupCall>>(new Map());
  readonly blockFilter = new BlockFilter(() => this.userState?.blocked);
  /** Incremented for each new client, to invalidate data loaded by the previous one. */
  generation = $state(0);
  connecting = $state(false);
  /** The number of in-flight requests that keep the connection open. */
  pending = $state(0);
  /** Whether a server ban ended the account's last session. */
  banned = false;
  /** Only for a join from the lobby: after a sign-in, it would lack the cookie. */
  readonly earlySocket = new EarlySocket();

  /** The user's role in a room, for a server that sends no permissions. */
  roleIn: (room: string) => Role | undefined = () => undefined;
  oncall: (call: Call) => void = () => {};
  onwhisper: (whisper: PrivateMessage) => void = () => {};
  onmoved: (move: MovedEvent) => void = () => {};

  readonly #connect: Connect;
  readonly #memory: TabMemory;
  readonly #load: () => Promise<void>;
  #permissions = $state.raw<PermissionSet>();
  #loading: Promise<void> | undefined;
  #name = "";
  #stops: (() => void)[] = [];

  /** `load` downloads what `connect` needs. */
  constructor(connect: Connect, memory = new TabMemory(), load = async () => {}) {
    this.#load = load;
    this.#connect = connect;
    this.#memory = memory;
  }

  /** Whether the server allows an action, if need be in a room, and against a user with a server role. */
  may(action: Action, room?: string, against?: Person["role"]): boolean {
    if (this.#permissions) return this.#permissions.may(action, { room, against });
    const rank = this.home?.account?.role ?? (this.client?.grants?.admin ? "moderator" : "member");
    return guessPermission(action, rank !== "member", room === undefined ? undefined : this.roleIn(room));
  }

  /** Resolves once `open` can be called, to its callers in order. It rejects if the client cannot be downloaded. */
  prepare(): Promise<void> {
    return (this.#loading ??= this.#load());
  }

  /** Returns a client for this name, reusing the current one if possible. The caller awaits `prepare` first, and then `connect`. */
  open(name: string, resume?: string, socket?: WebSocket): VoiceClient {
    const same = this.#name === name || this.home?.account !== undefined;
    if (resume === undefined && this.client && same && this.client.state !== "closed") return this.client;
    this.close();
    const client = this.#connect(name, resume, this.#memory.guest, socket);
    this.#name = name;
    this.#stops = [
      client.on("state", () => this.#syncUser(client)),
      client.on("call", (call) => this.oncall(call)),
      client.rings?.on("ring", () => (this.rings = client.rings?.ringing ?? [])) ?? (() => {}),
      client.groupCalls?.on("changed", () => (this.groupCalls = client.groupCalls?.running ?? new Map())) ?? (() => {}),
      client.on("whisper", (whisper) => this.onwhisper(whisper)),
      client.on("moved", (move) => this.onmoved(move)),
      client.on("home", (home) => (this.home = home)),
      client.on("permissions", (permissions) => (this.#permissions = permissions)),
      client.on("ended", (why) => this.#ended(client, why)),
      client.ownState.on("changed", (state) => (this.userState = state)),
      // Stored private messages arrive as `post` events.
      client.conversations?.on("post", (post, conversation) => {
        if (conversation?.kind === "direct" && post.kind === "text")
          this.onwhisper(asWhisper(post, client.user?.id ?? ""));
      }) ?? (() => {}),
      client.conversations?.on("synced", () => void this.#fetchUnread(client)) ?? (() => {}),
    ];
    this.generation++;
    return (this.client = client);
  }

  /** Connects without joining a room or call. Closes the connection on failure. */
  async connect(name: string): Promise<void> {
    if (name === "" || this.connecting) return;
    this.connecting = true;
    let client: VoiceClient | undefined;
    try {
      await this.prepare();
      client = this.open(name);
      await client.connect();
      this.user = client.user ?? null;
    } catch {
      if (this.client === client) this.close();
    } finally {
      this.connecting = false;
    }
  }

  /** Records a name change made on the open connection. */
  renamed(name: string): void {
    this.#name = name;
  }

  /** Keeps the connection open until the request settles. Never rejects. */
  async finish(request: Promise<unknown> | undefined): Promise<void> {
    this.pending++;
    await request?.catch(() => {});
    this.pending--;
  }

  /** Delivers the unread private messages to a user without an account, who has no view of direct messages. */
  async #fetchUnread(client: VoiceClient): Promise<void> {
    const { conversations, user, home } = client;
    if (home?.account || !user) return;
    for (const { id } of conversations.list.filter(({ kind, unread }) => kind === "direct" && unread > 0)) {
      const posts = await conversations.unread(id).catch(() => []); // retried on the next connection
      if (this.client !== client) return;
      for (const post of posts)
        if (post.kind === "text" && !post.deleted && post.from.id !== user.id) this.onwhisper(asWhisper(post, user.id));
    }
  }

  #syncUser(client: VoiceClient): void {
    this.user = client.user ?? null;
    // Signing in discards the guest token, so signing out yields a new guest.
    if (client.guest !== undefined || client.home?.account) this.#memory.guest = client.guest;
  }

  /** Drops the ended client, so that a user who is still signed in reconnects immediately, without the room. */
  #ended(client: VoiceClient, { reason, cause }: Ended): void {
    if (this.client !== client || !this.home?.account) return;
    this.banned = cause === "server_ban";
    if (reason === "unauthorized") this.home = undefined;
    queueMicrotask(() => this.client === client && this.close());
  }

  close(): void {
    for (const stop of this.#stops.splice(0)) stop();
    const { client } = this;
    this.client = this.user = null;
    this.userState = this.#permissions = undefined;
    this.rings = [];
    this.groupCalls = new Map();
    void client?.close().catch(() => {});
  }
}

function asWhisper({ conversation, seq, from, text, time, room, files }: Post, to: string): PrivateMessage {
  return {
    id: `${conversation}-${seq}`,
    from,
    to,
    text,
    time,
    conversation,
    seq,
    ...(room !== undefined && { room }),
    ...(files && { files }),
  };
}
