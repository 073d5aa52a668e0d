import type { RequestFn } from "./connection/rpc-types.js";
import { HubbubError } from "./core/errors.js";
import type { Interior, Invitation, Moderation, Role } from "./core/protocol.js";
import type { ChangeKeyOptions, KeyChanger, KeyRecipient } from "./encryption/key-change.js";
import { RoomMedia } from "./room-media.js";

/** The part of `Room` that hosts use: moderation, room settings, recording and invitations. */
export abstract class RoomHosting extends RoomMedia {
  /** @internal Throws once the room has been left. */
  protected abstract readonly request: RequestFn;
  /** @internal Set in an encrypted room. */
  protected abstract get keyChanger(): KeyChanger | undefined;

  /** Host only. `role` applies to the `role` action. */
  async moderate(participantId: string, action: Moderation, role?: Role): Promise<void> {
    const params =
      role === undefined ? { participant: participantId, action } : { participant: participantId, action, role };
    await this.request("moderate", params, { repeat: false });
  }

  /** The other participants of an end-to-end encrypted room, and whether `changeKey` can give each the new key. */
  async keyRecipients(): Promise<KeyRecipient[]> {
    return (await this.keyChanger?.recipients()) ?? [];
  }

  /**
   * Host only. Replaces the key of an end-to-end encrypted room, and resolves to the new one. The recipients go on with
   * it, and everyone else is removed. Rejects with `data.keyChanged` if another host was first.
   */
  async changeKey(options: ChangeKeyOptions = {}): Promise<string> {
    this.assertJoined();
    if (this.keyChanger) return this.keyChanger.change(options);
    throw new HubbubError(409, "conflict", "this room is not end-to-end encrypted", { encryption: "not_encrypted" });
  }

  /** Host only. Mutes everyone except the hosts and the caller. They may unmute themselves. */
  async muteEveryone(): Promise<void> {
    await this.request("mute_everyone", {}, { repeat: false });
  }

  /** Host only. While the room is locked, a new participant's `join` rejects with `forbidden` and `data.locked`. */
  async lock(locked: boolean): Promise<void> {
    await this.request("lock", { locked }, { repeat: true });
  }

  /**
   * Host only. Sets the audio bitrate cap per participant, in kbit/s: 16 suits poor connections, 256 music, and 0
   * selects the default of 128.
   */
  async setSoundQuality(quality: number): Promise<void> {
    await this.request("set_quality", { quality }, { repeat: true });
  }

  /** Host only. Removes all other participants. */
  async sendAllOut(): Promise<void> {
    await this.request("close_room", {}, { repeat: true });
  }

  /** Host only. Returns the participants and their connection statistics. */
  async inspect(): Promise<Interior> {
    return this.request("inspect_room", {}, { repeat: true });
  }

  /**
   * Host only, in persistent rooms. Starts or stops recording and notifies all participants. The finished recording is
   * posted to the room's conversation. `transcript` also has it transcribed, if `captions.hasEngine`.
   */
  async record(recording: boolean, { transcript = false }: { transcript?: boolean } = {}): Promise<void> {
    await this.request("record", { recording, ...(transcript && { transcript }) }, { repeat: false });
  }

  /** Host only. Sets whether non-hosts may invite. */
  async allowInviting(allowed: boolean): Promise<void> {
    await this.request("allow_inviting", { allowed }, { repeat: true });
  }

  /**
   * Creates an invitation that admits any holder for `ttl` milliseconds (default one day, at most 366 days). Host only,
   * unless `inviting` is set.
   */
  async invite(ttl?: number): Promise<Invitation> {
    return this.request("invite", ttl === undefined ? {} : { ttl }, { repeat: true });
  }
}
