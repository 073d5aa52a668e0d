import {
  canEncrypt,
  HubbubError,
  isRoomKey,
  lookAround,
  lookAt,
  lookInside,
  parseRoomLink,
  type Door,
  type Home,
} from "@hubbub/client";
import type { Page } from "../state/app/page.svelte";
import type { KeyProblem } from "../state/room/navigation.svelte";
import type { Rooms } from "../state/room/rooms.svelte";
import { takeToken } from "../text/access-token";
import { isSameRoom, defaultRoom, toRoomName } from "../text/room-name";

/** Why a room denies entry. */
export type DenialReason = "room_full" | "locked" | "banned" | "forbidden";

/** The pre-join info about the server and its rooms. */
export class PreJoin {
  /** The server's capabilities, once loaded. */
  server: Home | undefined = $state.raw();
  /** The first load finished or timed out. */
  loaded = $state(false);
  /** The user's invitation is no longer valid. */
  invitationExpired = $state(false);
  /** The selected room and its participants, if visible. */
  selected: Door | undefined = $state.raw();
  /** Why the user cannot join the selected room. */
  denial: DenialReason | undefined = $state();
  /** Occupied rooms, busiest first. */
  activeRooms: readonly Door[] = $state.raw([]);
  /** The key that the encryption switch made, for whichever room is named. */
  newKey: string | undefined = $state();
  #refused = $state(false);
  #listed = false;

  readonly #page: Page;
  readonly #rooms: Rooms;

  constructor(page: Page, rooms: Rooms) {
    this.#page = page;
    this.#rooms = rooms;
  }

  /** The server requires an invitation or account, and the user has neither. */
  readonly closed = $derived.by(() => !this.#page.claims && (this.#refused || this.server?.guests === false));

  /** The key with which the selected room would be joined. */
  get key(): string | undefined {
    const typed = this.#rooms.name;
    return parseRoomLink(typed)?.key ?? this.#page.keys.of(toRoomName(typed)) ?? this.newKey;
  }

  /** Why end-to-end encryption keeps the user out of the selected room, as far as is known before joining. */
  get keyProblem(): KeyProblem | undefined {
    const { key } = this;
    const room = toRoomName(this.#rooms.name);
    const selected = this.selected && isSameRoom(this.selected.room, room) ? this.selected : undefined;
    if (key === undefined) return selected?.encrypted ? "key_required" : undefined;
    if (this.server?.noEncryptedRooms) return "encryption_off";
    if (room === defaultRoom) return "not_encrypted";
    if (!isRoomKey(key)) return "wrong_key";
    if (!canEncrypt()) return "cannot_encrypt";
    return selected?.room === room && selected.participants > 0 && !selected.encrypted ? "not_encrypted" : undefined;
  }

  /** Refreshes everything that the lobby shows. */
  async refresh(): Promise<void> {
    const all = this.#loadServer().then(() => Promise.all([this.refreshRoom(), this.#loadActiveRooms()]));
    // On timeout, show the lobby anyway. Joining reports any problem.
    if (!this.loaded) await Promise.race([all, new Promise((resolve) => setTimeout(resolve, timeoutMs))]);
    this.loaded = true;
  }

  /** Refreshes the selected room's participants and whether the user may join. */
  async refreshRoom(): Promise<void> {
    const room = toRoomName(this.#rooms.name);
    if (room === "" || this.closed) return this.#setRoom(undefined);
    try {
      const selected = await lookInside(room, this.#token);
      if (toRoomName(this.#rooms.name) === room) this.#setRoom(selected);
    } catch (error) {
      if (toRoomName(this.#rooms.name) !== room || !(error instanceof HubbubError)) return;
      if (error.reason !== "unauthorized") return this.#setRoom(undefined, refusalOf(error));
      // The token is no longer valid. Retry without it, since the room may be public.
      if (this.#page.claims) this.forgetInvitation();
      else if (this.#page.memory.guest !== undefined) this.#page.memory.guest = undefined;
      else return void (this.#refused = true);
      await this.refreshRoom();
    }
  }

  /** Resolves the typed name to an existing room, ignoring case. A key belongs to one exact name. */
  async resolveRoomName(): Promise<string> {
    const room = toRoomName(this.#rooms.name);
    if (this.key !== undefined) return room;
    const known = () => (this.selected && isSameRoom(this.selected.room, room) ? this.selected.room : undefined);
    if (!known()) await Promise.race([this.refreshRoom(), new Promise((resolve) => setTimeout(resolve, timeoutMs))]);
    return known() ?? room;
  }

  forgetInvitation(): void {
    this.invitationExpired = true;
    this.#page.discardToken();
  }

  /** The user's credential. Returning guests may re-enter a locked room. */
  get #token(): string | undefined {
    return this.#page.claims ? takeToken() : this.#page.memory.guest;
  }

  async #loadServer(): Promise<void> {
    this.server ??= await lookAt().catch(() => undefined);
  }

  async #loadActiveRooms(): Promise<void> {
    // A link to a specific room needs no list.
    if (this.closed || this.#rooms.invited || this.#page.claims?.room) return;
    const token = this.#token;
    const [rooms, shared] = await Promise.all([
      lookAround(token).catch(() => []),
      lookInside(defaultRoom, token).catch(() => undefined),
    ]);
    // The list has only persistent rooms, and the default room may be ephemeral.
    const unlisted =
      shared && shared.participants > 0 && !rooms.some(({ room }) => room === shared.room) ? [shared] : [];
    this.#page.titles.update(rooms);
    this.activeRooms = [...rooms, ...unlisted].sort((a, b) => b.participants - a.participants);
    const [fullest] = this.activeRooms;
    const first = !this.#listed;
    this.#listed = true;
    if (!first || !fullest || this.#rooms.name !== defaultRoom) return; // preselect only once
    this.#rooms.name = fullest.room;
    this.#setRoom(fullest);
  }

  #setRoom(selected: Door | undefined, denial?: DenialReason): void {
    if (selected) this.#page.titles.update([selected]);
    if (selected?.encrypted) this.#page.keys.markEncrypted(selected.room);
    this.selected = selected;
    this.denial = denial;
  }
}

/** How long the lobby waits for pre-join info. */
const timeoutMs = 1_500;

function refusalOf({ reason, data }: HubbubError): DenialReason | undefined {
  if (reason === "room_full") return reason;
  if (reason !== "forbidden") return undefined;
  return data["locked"] === true ? "locked" : data["banned"] === true ? "banned" : "forbidden";
}
