import type { EncryptionStatus, RoomSettingsEvent } from "@hubbub/client";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";

/** The identity and settings of a joined room. */
export class RoomInfo {
  readonly name: string;
  /** Whether the room belongs to a call. */
  readonly inCall: boolean;
  /** The key of an end-to-end encrypted room. */
  readonly key: string | undefined;
  encryption: EncryptionStatus;
  /** New participants cannot join. */
  locked = $state(false);
  /** Whether everyone may invite, not only hosts. */
  inviting = $state(false);
  /** The per-participant audio bitrate cap in kbit/s. */
  soundQuality = $state(0);
  /** The settings of a persistent room that clients apply. */
  settings = $state.raw<RoomSettingsEvent>();

  readonly #client: VoiceClient;
  readonly #room: VoiceRoom;

  constructor(client: VoiceClient, room: VoiceRoom, inCall: boolean) {
    this.#client = client;
    this.#room = room;
    this.name = room.name;
    this.inCall = inCall;
    this.key = room.key;
    this.encryption = $state.raw(room.encryption);
    this.locked = room.locked;
    this.#readHostSettings();
    this.#readSettings();
  }

  /** Tracks the room. Returns the functions that stop it. */
  subscribe(): (() => void)[] {
    return [
      this.#client.on("roomSettings", () => this.#readSettings()),
      this.#room.on("participants", () => this.#readHostSettings()),
      this.#room.on("locked", (locked) => (this.locked = locked)),
      this.#room.on("encryption", (status) => (this.encryption = status)),
    ];
  }

  #readHostSettings(): void {
    this.inviting = this.#room.inviting;
    this.soundQuality = this.#room.soundQuality;
  }

  #readSettings(): void {
    const settings = this.#client.roomSettings;
    this.settings = settings?.room === this.name ? settings : undefined;
  }
}
