import type { EncryptionMemory, EncryptionStatus, RoomSettingsEvent } from "@hubbub/client";
import type { VoiceClient, VoiceRoom } from "../app/voice-client";

/** The identity and settings of a joined room. */
export class RoomInfo {
  readonly name: string;
  /** Whether the room belongs to a call. */
  readonly inCall: boolean;
  inGroupCall: boolean;
  /** The key of an end-to-end encrypted room. */
  key: string | undefined;
  encryption: EncryptionStatus;
  /** The name of the other side of a call, once they have joined. In a group, it is one who cannot encrypt, if any. */
  peerName = $state<string>();
  /** New participants cannot join. */
  locked = $state(false);
  /** The lock was gone after a reconnect, as it is in an ephemeral room after a restart of the server. */
  hasLostLock = $state(false);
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
    this.inGroupCall = $state(room.isGroupCall);
    this.key = $state(room.key);
    this.encryption = $state.raw(room.encryption);
    this.locked = room.locked;
    this.#readHostSettings();
    this.#readSettings();
    this.#readPeer();
  }

  /** What the next page needs to resume a call with the same protection. */
  get encryptionMemory(): EncryptionMemory | undefined {
    return this.#room.encryptionMemory;
  }

  /** The user agrees to continue the call without end-to-end encryption. */
  allowUnencrypted(): void {
    this.#room.allowUnencrypted();
  }

  setRefuseUnencrypted(refuses: boolean): void {
    if (this.inCall) this.#room.setRefuseUnencrypted(refuses);
  }

  /** Tracks the room. Returns the functions that stop it. */
  subscribe(): (() => void)[] {
    return [
      this.#client.on("roomSettings", () => this.#readSettings()),
      this.#room.on("participants", () => this.#readHostSettings()),
      this.#room.on("groupCall", () => (this.inGroupCall = true)),
      this.#room.on("key", (key) => (this.key = key)),
      this.#room.on("locked", (locked) => {
        this.locked = locked;
        this.hasLostLock = !locked && this.#client.state !== "connected";
      }),
      this.#room.on("participants", () => this.#readPeer()),
      this.#room.on("encryption", (status) => {
        this.#readPeer(); // their arrival may be the cause
        this.encryption = status;
      }),
    ];
  }

  #readPeer(): void {
    if (!this.inCall) return;
    const { participants, self, encryption } = this.#room;
    const others = [...participants.values()].filter(({ id }) => id !== self.id);
    const peer = others.find(({ id }) => encryption.withoutKey.includes(id)) ?? others[0];
    if (peer) this.peerName = peer.name;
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
