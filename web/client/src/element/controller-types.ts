import type { Client } from "../client.js";
import type { Participant } from "../core/protocol.js";
import type { Missed } from "../media/room-options.js";
import type { Token } from "./credentials.js";
import type { HubbubRoomEvents } from "./events.js";

/** The properties of `<hubbub-room>` that the controller reads. */
export interface ControlledElement extends Element {
  readonly server: string | undefined;
  readonly room: string;
  readonly roomKey: string | undefined;
  readonly name: string;
  readonly token: Token;
  readonly client: Client | undefined;
  readonly exclusive: boolean;
  readonly followMoves: boolean;
  readonly muteAfterAbsence: boolean;
  readonly muted: boolean;
  captions: boolean;
  readonly people: readonly Participant[];
}

export interface ControllerView {
  render: () => void;
  keyChanged: (key: string) => void;
  emit: <K extends keyof HubbubRoomEvents>(type: K, detail: HubbubRoomEvents[K]["detail"]) => void;
  /** Hands a private message to the page, and shows it unless the page does. */
  whispered: (whisper: HubbubRoomEvents["whisper"]["detail"]) => void;
  /** Shows for a while what did not work while the page was hidden. */
  returned?: (missed: Missed) => void;
  /** The element is now another user's. */
  userChanged?: () => void;
  /** Announces to screen readers that a participant joined or left. */
  announce: (event: "joined" | "left", name: string) => void;
  /** Returns the page's own way to start the encryption worker. */
  workerFactory?: () => (() => Worker) | undefined;
}
