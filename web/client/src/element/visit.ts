import { Client } from "../client.js";
import { HubbubError } from "../core/errors.js";
import { MicrophoneError } from "../media/microphone.js";
import type { JoinOptions } from "../media/room-options.js";
import type { Room } from "../room.js";
import { chosenMicrophone } from "./chosen-microphone.js";
import type { ControlledElement, ControllerView } from "./controller-types.js";
import type { Credentials, Token } from "./credentials.js";

/** One session in one room, from the start of joining until leaving. */
export interface Visit {
  readonly server: string | undefined;
  readonly room: string;
  key: string | undefined;
  readonly credentials: Credentials;
  /** The value of `token` that was last applied. */
  token: Token;
  /** A new `token` is being checked. */
  checking?: boolean;
  /** The page's client, which outlives the visit. */
  readonly borrowed: Client | undefined;
  client?: Client;
  /** Aborted when the visit ends. */
  readonly over: AbortController;
}

/** Creates the element's own client, whose whispers and calls go to the page. */
export function newClient(
  { server, credentials: { token } }: Visit,
  { name, exclusive }: ControlledElement,
  view: ControllerView,
  { guest, resume }: { guest: string | undefined; resume: string | undefined },
): Client {
  const client = new Client({
    ...(server !== undefined && { url: server }),
    ...(name && { name }),
    ...(token !== undefined && { token }),
    ...(guest !== undefined && { guest }),
    ...(resume !== undefined && { resume }),
    exclusive,
    muteAfterAbsence: true,
    client: { name: "hubbub-room", version: "1" },
  });
  client.on("whisper", (whisper) => view.whispered(whisper));
  client.on("call", (call) => view.emit("call", call));
  return client;
}

export function assertCurrent({ over }: Pick<Visit, "over">): void {
  if (over.signal.aborted) throw new HubbubError(0, "closed", "the room was left while joining");
}

/** Joins with a microphone if the user may speak. If there is none, calls `noMicrophone` and joins without. */
export async function joinRoom(
  visit: Pick<Visit, "room" | "over">,
  client: Client,
  { muted, ...given }: JoinOptions & { muted: boolean },
  noMicrophone: (error: MicrophoneError) => void,
): Promise<Room> {
  const options = { ...given, signal: visit.over.signal };
  if (client.grants?.role === "listener") return client.join(visit.room, options);
  try {
    return await client.join(visit.room, { microphoneId: chosenMicrophone(), ...options, microphone: true, muted });
  } catch (error) {
    if (!(error instanceof MicrophoneError)) throw error;
    assertCurrent(visit);
    noMicrophone(error);
    return client.join(visit.room, options);
  }
}
