import type { LastingRoom } from "@hubbub/client";
import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceClient } from "../app/voice-client";
import type { RoomInfo } from "./room-info.svelte";
import type { Roster } from "./roster.svelte";

interface Sources {
  readonly page: Pick<Page, "language" | "describeTimeout">;
  readonly connection: Pick<Connection, "userState" | "isAdmin">;
  readonly client: VoiceClient;
  readonly roomInfo: RoomInfo;
  readonly roster: Pick<Roster, "self" | "listener">;
}

/** What the user may do in a joined room. It selects the controls to show; the server enforces the rules. */
export class Permissions {
  readonly #sources: Sources;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  get mayModerate(): boolean {
    return this.#isHost && !this.#sources.roster.self.timedOut;
  }

  get mayCall(): boolean {
    return this.#sources.client.grants?.call !== false && !this.#sources.roster.self.timedOut;
  }

  get mayWhisper(): boolean {
    return this.#sources.client.grants?.whisper !== "none" && !this.#sources.roster.self.timedOut;
  }

  /** False if the access token fixes the name. */
  get mayRename(): boolean {
    return this.#sources.client.grants?.rename !== false;
  }

  /** Whether the user can create a working invite link. */
  get mayInvite(): boolean {
    return this.#isOpen || this.mayModerate || this.#sources.roomInfo.inviting;
  }

  /** Whether the user controls who may invite. If guests are allowed, everyone may. */
  get controlsInvites(): boolean {
    const { client, roomInfo } = this.#sources;
    return this.mayModerate && client.guests === false && !roomInfo.inCall;
  }

  /** Whether the user may record and the server supports it. */
  get mayRecord(): boolean {
    const { client, roomInfo, roster } = this.#sources;
    const room = this.#persistentRoom;
    if (!room || room.keep === 0 || room.textOnly || roomInfo.inCall || !client.home?.files?.recording) return false;
    if (this.#isHost) return true; // in a timeout, to stop it
    return !roster.listener && (room.record === "all" || (room.record === "members" && client.guest === undefined));
  }

  /** Whether the server's settings let the user send audio to its speech service. */
  get mayTranscribe(): boolean {
    const { client } = this.#sources;
    const who = client.home?.transcription ?? "all";
    if (who === "all" || who === "off") return who === "all";
    return (client.home?.account !== undefined || client.guest === undefined) && (who === "members" || this.#isHost);
  }

  /** Why the user is muted and cannot undo it; empty if that is not so. */
  get whySilenced(): string {
    const { page, connection, roomInfo, roster } = this.#sources;
    const { t } = page.language;
    if (!roster.self.serverMuted) return "";
    if (roster.self.timedOut) return page.describeTimeout(connection.userState);
    return roomInfo.settings?.textOnly ? t.organize.isTextOnly : t.safety.youAreServerMuted;
  }

  get #isHost(): boolean {
    const { connection, roster } = this.#sources;
    return roster.self.role === "host" || connection.isAdmin;
  }

  /** Whether anyone with the URL can join. */
  get #isOpen(): boolean {
    const room = this.#persistentRoom;
    return this.#sources.client.guests !== false && (room === undefined || room.enter === "link");
  }

  get #persistentRoom(): LastingRoom | undefined {
    const { client, roomInfo } = this.#sources;
    return client.roomList?.rooms.get(roomInfo.name)?.lasting;
  }
}
