import type { CallMedia, EncryptionRefusal, User } from "@hubbub/client";
import { requestClosePage } from "../app/global-dialogs.svelte";
import type { Dialog } from "../app/page.svelte";
import type { Session } from "./session.svelte";

/** Why end-to-end encryption keeps the user out of a room. */
export type KeyProblem = EncryptionRefusal | "cannot_encrypt";

/** Why the user is no longer in a room. */
export type EndReason =
  | KeyProblem
  | "left"
  | "removed"
  | "room_closed"
  | "revoked"
  | "banned"
  | "replaced"
  | "room_full"
  | "locked"
  | "forbidden"
  | "unauthorized"
  | "flooding"
  | "idle"
  | "unavailable"
  | "error";

export interface End {
  readonly reason: EndReason;
  readonly room: string;
  /** With `replaced`: the other room or call that the user has entered in another tab or on another device. */
  readonly to?: string | undefined;
}

export interface GroupCallPlace {
  readonly room: string;
  /** The group chat that it belongs to. */
  readonly conversation?: string | undefined;
}

export interface CurrentCall {
  /** The call's id, or the room of a group call that the user has joined. */
  id: string;
  /** The other party, or whoever has led the user into a group call. */
  person: User;
  /** Set if it was a group call from the user's start. A call can also grow into one: see `RoomInfo.inGroupCall`. */
  group?: GroupCallPlace;
  /** The initial media. Either side can toggle the camera later. */
  media: CallMedia;
  /** Start time in Unix milliseconds. */
  since: number;
  /** The room that the user left for the call. */
  back: string;
}

/** The top-level screen. It determines what is rendered and which resources are held. */
export type Route =
  | { readonly kind: "lobby" }
  /** Resuming after a reload. `room` is empty for a call. */
  | { readonly kind: "returning"; readonly room: string }
  /** `background`: the user was moved there, or reloaded, while viewing something else, which stays in view. */
  | { readonly kind: "room"; readonly session: Session; readonly background?: boolean }
  /** `session` is set once the call's room is joined. */
  | { readonly kind: "call"; readonly call: CurrentCall; readonly session: Session | null }
  | ({ readonly kind: "ended" } & End);

export class Navigation {
  /** Loads the code for rooms and calls, or resolves to undefined if that fails. The app adds their views. */
  loadSession: () => Promise<typeof Session | undefined> = async () => (await import("./session.svelte")).Session;

  /** Gets the request to leave a room, which needs the connection until it settles. */
  onleaving: (left: Promise<void>) => void = () => {};

  #route = $state.raw<Route>({ kind: "lobby" });
  #pressedEarly: "mute" | "deafen" | undefined;
  readonly #dialog: { open: Dialog | null };

  constructor(dialog: { open: Dialog | null }) {
    this.#dialog = dialog;
  }

  get place(): Route {
    return this.#route;
  }

  /** Mutes or deafens the session that is being joined, as soon as it exists. */
  pressEarly(action: "mute" | "deafen"): void {
    this.#pressedEarly = action;
  }

  /** Switches screens and closes any open dialog. The user is never in a room that is not on screen: it is left here. */
  go(route: Route): void {
    const before = this.session;
    this.#route = route;
    if (before && before !== this.session) this.onleaving(before.leave());
    this.#dialog.open = null;
    if (this.session || route.kind === "lobby" || route.kind === "ended") this.#applyPressedEarly();
    // A page must not hide that a call begins, or that the user was put out of a room.
    const begins = route.kind === "call" && route.session === null;
    if (begins || (route.kind === "ended" && !["left", "unauthorized"].includes(route.reason))) requestClosePage();
  }

  /** The current room or call session. */
  get session(): Session | null {
    return "session" in this.place ? this.place.session : null;
  }

  get call(): CurrentCall | null {
    return this.place.kind === "call" ? this.place.call : null;
  }

  /** The group call that the user is in, or is joining. */
  get groupCall(): GroupCallPlace | undefined {
    const roomInfo = this.session?.roomInfo;
    return this.call?.group ?? (roomInfo?.inGroupCall ? { room: roomInfo.name } : undefined);
  }

  /** The joined room's name; empty in a call or outside a room. */
  get room(): string {
    return this.place.kind === "room" ? this.place.session.roomInfo.name : "";
  }

  #applyPressedEarly(): void {
    const voice = this.session?.voice;
    if (this.#pressedEarly === "deafen" && !voice?.deafened) voice?.toggleDeafened();
    if (this.#pressedEarly === "mute") voice?.silence();
    this.#pressedEarly = undefined;
  }
}
