import type { ChangeKeyOptions, HubbubError, KeyRecipient, Moderation, Role } from "@hubbub/client";
import type { Page } from "../app/page.svelte";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";
import { LinkChanges } from "./link-changes.svelte";
import { moveUsers } from "./move-users";
import type { Roster } from "./roster.svelte";

/** Changes a joined room or its participants. Failures are shown as toasts. */
export class HostActions {
  readonly link: LinkChanges;
  readonly #page: Page;
  readonly #client: VoiceClient;
  readonly #room: VoiceRoom;
  readonly #roster: Pick<Roster, "people">;

  constructor(page: Page, client: VoiceClient, room: VoiceRoom, roster: Pick<Roster, "people">) {
    this.#page = page;
    this.#client = client;
    this.#room = room;
    this.#roster = roster;
    this.link = new LinkChanges(page, room);
  }

  setSoundQuality(quality: number): Promise<void> {
    return this.#page.attempt(this.#room.setSoundQuality(quality));
  }

  allowInviting(allowed: boolean): Promise<void> {
    return this.#page.attempt(this.#room.allowInviting(allowed));
  }

  lock(locked: boolean): Promise<void> {
    return this.#page.attempt(this.#room.lock(locked));
  }

  /** Starts or stops recording. */
  record(...args: Parameters<VoiceRoom["record"]>): Promise<void> {
    return this.#page.attempt(
      this.#room.record(...args).catch((error: HubbubError) => {
        if (!args[1]?.transcript || error.reason !== "rate_limited") throw error;
        this.#page.toasts.show(this.#page.language.t.captions.transcript.quota);
      }),
    );
  }

  /** Participants can unmute themselves afterwards. */
  muteEveryone(): Promise<void> {
    return this.#page.attempt(this.#room.muteEveryone());
  }

  moderate(id: string, action: Moderation, role?: Role): Promise<void> {
    return this.#page.attempt(this.#room.moderate(id, action, role));
  }

  keyRecipients(): Promise<KeyRecipient[]> {
    return this.#room.keyRecipients();
  }

  /** Rejects on failure, which its dialog shows. */
  changeKey(options: ChangeKeyOptions): Promise<string> {
    return this.#room.changeKey(options);
  }

  unmuteStream(user: string): Promise<void> {
    return this.#page.attempt(this.#client.broadcasts.unmuteStream(this.#room.name, user));
  }

  /** Moves `users`, or by default everyone else, to another room. */
  move(room: string, users?: readonly string[]): Promise<void> {
    return moveUsers(this.#page, this.#client, this.#roster.people, room, users);
  }
}
