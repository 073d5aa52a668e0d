import { Emitter } from "./core/emitter.js";
import type { UserState } from "./core/protocol.js";
import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";

export type Status = UserState["status"];

export type OwnStateEvents = {
  /** `current` has changed, on any of the user's devices. */
  changed: (state: UserState | undefined) => void;
  /** The remote control holds or releases push-to-talk. A release is emitted even if the server's is lost. */
  pushToTalk: (held: boolean) => void;
  /** The user has pressed the remote control while deafened, or while they may not speak. It repeats during a press. */
  refused: () => void;
  /** The remote control toggles mute or deafen. With `on`, it wants that state, and repeats this until it has it. */
  toggle: (what: "mute" | "deafen", on?: boolean) => void;
  /**
   * The remote control's key for voice whispers, if the participant has the attribute `inputMode`. After `lost`, the user
   * may still be whispering, so mute them.
   */
  whisperKey: (change: "pressed" | "released" | "lost") => void;
};

const repeatable = { repeat: true };

/** The user's status, blocks, timeout and remote control. The server needs a database. Methods reject with a `HubbubError`. */
export class OwnState extends Emitter<OwnStateEvents> {
  readonly #request: RequestFn;
  #current: UserState | undefined;
  #idle = false;
  /** Set while the remote control holds push-to-talk. */
  #lease: ReturnType<typeof setTimeout> | undefined;
  /** The same for the whisper key. */
  #whisperLease: ReturnType<typeof setTimeout> | undefined;

  /** @internal Use `Client.ownState`. */
  constructor(request: RequestFn) {
    super();
    this.#request = request;
  }

  /** Undefined until connected, and on a server without a database. */
  get current(): UserState | undefined {
    return this.#current;
  }

  /** Stops a user's calls, private messages, voice whispers, notifications and audio. */
  async block(user: string): Promise<void> {
    await this.#request("block", { user }, repeatable);
  }

  async unblock(user: string): Promise<void> {
    await this.#request("unblock", { user }, repeatable);
  }

  /** `dnd` (do not disturb) refuses calls and stops push notifications. `invisible` appears offline in lists. */
  async setStatus(status: Status | "invisible"): Promise<void> {
    await this.#request("set_status", { status }, repeatable);
  }

  /** Refuses direct messages from users to whom the user has never written, or being added to group chats. */
  async setPrivacy(change: { refuseDirect?: boolean; refuseGroups?: boolean }): Promise<void> {
    await this.#request("set_privacy", change, repeatable);
  }

  /**
   * Reports whether the user is away from this client, and again after a reconnect. Others see them as idle while all of
   * their clients say so, unless they have chosen a status. It never fails: older servers do without it.
   */
  setIdle(idle: boolean): void {
    if (idle === this.#idle) return;
    this.#idle = idle;
    this.#reportIdle();
  }

  /** Creates the remote-control token, and revokes any earlier one. See `ClientOptions.remote`. */
  async makeRemoteToken(): Promise<string> {
    return (await this.#request("make_remote_token", {}, repeatable)).token;
  }

  async revokeRemoteToken(): Promise<void> {
    await this.#request("revoke_remote_token", {}, repeatable);
  }

  /** @internal */
  restore(state: UserState | undefined): void {
    this.emit("changed", (this.#current = state));
  }

  /** @internal A new connection counts as active. */
  connected(): void {
    if (this.#idle) this.#reportIdle();
  }

  /** @internal Returns false for unrelated notifications. */
  receive(...[method, params]: ServerNotification): boolean {
    if (method === "user_state") this.restore(params);
    else if (method === "remote_refused") this.emit("refused");
    else if (method !== "remote_control") return false;
    else if (params.action === "press") this.#press(params.hold ?? 0);
    else if (params.action === "release") this.#endPress();
    else if (params.action === "whisper") this.#whisper(params.hold ?? 0);
    else if (params.action === "end_whisper") this.#endWhisper("released");
    else if (params.on === undefined) this.emit("toggle", params.action);
    else this.emit("toggle", params.action, params.on);
    return true;
  }

  /** @internal Ends what the remote control holds. */
  release(): void {
    this.#endWhisper("lost");
    this.#endPress();
  }

  #whisper(hold: number): void {
    const renewal = this.#whisperLease !== undefined;
    clearTimeout(this.#whisperLease);
    this.#whisperLease = setTimeout(() => this.#endWhisper("lost"), hold);
    if (!renewal) this.emit("whisperKey", "pressed");
  }

  #endWhisper(how: "released" | "lost"): void {
    if (this.#whisperLease === undefined) return;
    clearTimeout(this.#whisperLease);
    this.#whisperLease = undefined;
    this.emit("whisperKey", how);
  }

  #endPress(): void {
    if (this.#lease === undefined) return;
    clearTimeout(this.#lease);
    this.#lease = undefined;
    this.emit("pushToTalk", false);
  }

  #reportIdle(): void {
    this.#request("set_idle", { idle: this.#idle }, { repeat: false }).catch(() => {});
  }

  /** A renewal emits nothing, so it does not undo a mute during the press. */
  #press(hold: number): void {
    const renewal = this.#lease !== undefined;
    clearTimeout(this.#lease);
    this.#lease = setTimeout(() => this.#endPress(), hold);
    if (!renewal) this.emit("pushToTalk", true);
  }
}
