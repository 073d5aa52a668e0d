import type { Participant, RoomKeys } from "../core/protocol.js";
import type { Params, RequestFn } from "../connection/rpc-types.js";
import type { EncryptionStatus } from "./options.js";

/** What a key agreement reads from the room. */
export interface RoomView {
  readonly selfId: string;
  /** In join order. */
  readonly participants: readonly Participant[];
  readonly keys: RoomKeys | undefined;
}

export interface AgreementHandlers {
  room: () => RoomView;
  request: RequestFn;
  status: (status: EncryptionStatus) => void;
}

/** Agrees on frame keys through the room's state. Rooms and calls do that differently. */
export interface KeyAgreement {
  /** The params that each `join` needs. */
  joinParams(user: string): Promise<Pick<Params<"join">, "keyId" | "keyPackage">>;
  /** The room's participants or keys may have changed. */
  roomChanged(): void;
  close(): void;
}
