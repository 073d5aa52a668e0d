import type { Action, LastingRoom } from "@hubbub/client";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceClient } from "../app/voice-client";
import type { RoomInfo } from "./room-info.svelte";
import type { Roster } from "./roster.svelte";

interface Sources {
  readonly page: Pick<Page, "language" | "describeTimeout">;
  readonly connection: Pick<Connection, "userState" | "may">;
  readonly client: VoiceClient;
  readonly roomInfo: RoomInfo;
  readonly roster: Pick<Roster, "self">;
}

/** What the server allows the user in a joined room, and what the room supports. It selects the controls to show. */
export class Permissions {
  readonly #sources: Sources;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  may(action: Action): boolean {
    return this.#sources.connection.may(action, this.#sources.roomInfo.name);
  }

  /** A call has no hosts, not even a server moderator. */
  get mayModerate(): boolean {
    return !this.#sources.roomInfo.inCall && this.may("moderate");
  }

  /** Whether the user can create a working invite link. */
  get mayInvite(): boolean {
    const isOpen = this.#sources.client.guests !== false && (this.#persistentRoom?.enter ?? "link") === "link";
    return isOpen || this.may("invite");
  }

  /** Whether the user may start a recording, and the room can store one. */
  get mayRecord(): boolean {
    const room = this.#persistentRoom;
    return Boolean(room && room.keep !== 0 && this.#sources.client.home?.files?.recording) && this.may("record");
  }

  /** Why the user is muted and cannot undo it; empty if that is not so. */
  get whySilenced(): string {
    const { page, connection, roomInfo, roster } = this.#sources;
    const { t } = page.language;
    if (!roster.self.serverMuted) return "";
    if (roster.self.timedOut) return page.describeTimeout(connection.userState);
    return roomInfo.settings?.textOnly ? t.organize.isTextOnly : t.safety.youAreServerMuted;
  }

  get #persistentRoom(): LastingRoom | undefined {
    const { client, roomInfo } = this.#sources;
    return client.roomList?.rooms.get(roomInfo.name)?.lasting;
  }
}
