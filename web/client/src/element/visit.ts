import { Client } from "../client.js";
import { HubbubError } from "../core/errors.js";
import type { ClientOptions } from "../core/options.js";
import type { Room } from "../room.js";
import { VoiceController, type Stay } from "../voice/controller.js";
import type { ControlledElement, ControllerView } from "./controller-types.js";
import type { Credentials, Token } from "./credentials.js";

/** One session, from the start of joining until leaving. */
export interface Visit {
  readonly server: string | undefined;
  /** The element's room. A host may have moved the user to another. */
  readonly room: string;
  key: string | undefined;
  readonly credentials: Credentials;
  /** The value of `token` that was last applied. */
  token: Token;
  /** A new `token` is being checked. */
  checking?: boolean;
  /** The page's client, which outlives the visit. */
  readonly borrowed: Client | undefined;
  /** The page has joined the room with a hook, and the element only shows it. */
  isMirror?: boolean;
  client?: Client;
  /** Those of the element's own client. */
  options?: ClientOptions;
  stay?: Stay<Room>;
  /** Aborted when the visit ends. */
  readonly over: AbortController;
}

function attributeOptions({ exclusive, followMoves, muteAfterAbsence }: ControlledElement) {
  return { exclusive, moves: followMoves, muteAfterAbsence };
}

/** Creates the element's own client, whose whispers and calls go to the page. */
export function newClient(
  visit: Visit,
  element: ControlledElement,
  view: ControllerView,
  { guest, resume }: { guest: string | undefined; resume: string | undefined },
): Client {
  const { server, credentials } = visit;
  visit.options = {
    ...(server !== undefined && { url: server }),
    ...(element.name && { name: element.name }),
    ...(credentials.token !== undefined && { token: credentials.token }),
    ...(guest !== undefined && { guest }),
    ...(resume !== undefined && { resume }),
    ...attributeOptions(element),
    client: { name: "hubbub-room", version: "1" },
  };
  const client = new Client(visit.options);
  client.on("whisper", (whisper) => view.whispered(whisper));
  client.on("call", (call) => view.emit("call", call));
  return client;
}

/** Applies changed attributes to the element's own client. */
export function updateOptions({ client, options }: Visit, element: ControlledElement): void {
  const wanted = attributeOptions(element);
  const hasChanged = Object.entries(wanted).some(([name, value]) => options && Reflect.get(options, name) !== value);
  if (!options || !hasChanged) return;
  Object.assign(options, wanted);
  client?.optionsChanged();
}

/** The controller that a React provider's client shares with its hooks. Another copy of the library may have another. */
export function sharedVoiceOf(client: Client | undefined): VoiceController<Room> | undefined {
  const voice = client && "voice" in client ? client.voice : undefined;
  return voice instanceof VoiceController ? (voice as VoiceController<Room>) : undefined;
}

export function assertCurrent({ over }: Visit): void {
  if (over.signal.aborted) throw new HubbubError(0, "closed", "the room was left while joining");
}
