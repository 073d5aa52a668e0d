/** The entry of the chunk with the protocol and media client, which the lobby does not need. */
import { Client } from "@hubbub/client";
import { VoiceController } from "@hubbub/client/internal/voice";
import type { VoiceRoom } from "./voice-client";

export class AppClient extends Client {
  readonly voice = new VoiceController<VoiceRoom>(this);
}
