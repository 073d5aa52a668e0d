import type {
  Accounts,
  Aside,
  Asides,
  Bots,
  Broadcasts,
  Client,
  Files,
  LastingRooms,
  Notifications,
  Room,
  Sounds,
} from "@hubbub/client";
import type { VoiceController } from "@hubbub/client/internal/voice";

/** Members that are public only for use within the SDK. */
type Internal =
  | "close"
  | "hasLeft"
  | "banned"
  | "notification"
  | "hint"
  | "rejoin"
  | "holdBack"
  | "onhearing"
  | "volumeOfUser"
  | "onwhisper"
  | "onmute"
  | "microphoneDevice"
  | "whisper"
  | "gate"
  | "firstSeq"
  | "whisperKeys"
  | "whisperAudience"
  | "publishingChanged"
  | "stopAfterAbsence"
  | "leaveForAnother"
  | "grow"
  | "displace";

/** The subset of the SDK that the app uses and the development fixture fakes. */
export type VoiceRoom = Pick<Room, Exclude<keyof Room, Internal | "inspect" | "sendAllOut" | "acquireMicrophone">> & // the app does these itself, or not at all
  Partial<Pick<Room, "microphoneDevice">>;
export type VoiceAside = Pick<
  Aside,
  Exclude<keyof Aside, "connect" | "join" | "useKey" | "receive" | "apply" | "close">
>;
export interface VoiceAsides extends Pick<Asides, "listens" | "setDeafened" | "setSpeaker" | "setVolumes"> {
  begin(to: readonly string[]): Promise<VoiceAside>;
  nobody(): VoiceAside;
}
export type VoiceClient = Pick<
  Client,
  Exclude<
    keyof Client,
    | "join"
    | "setToken"
    | "optionsChanged"
    | "room"
    | "asides"
    | "accounts"
    | "admin"
    | "bots"
    | "broadcasts"
    | "files"
    | "lastingRooms"
    | "notifications"
    | "phone"
    | "rings"
    | "groupCalls"
    | "sounds"
  >
> & {
  readonly voice: VoiceController<VoiceRoom>;
  readonly asides: VoiceAsides;
  readonly accounts: Omit<Accounts, "receive">;
  /** The fixture has none. */
  readonly admin?: Client["admin"];
  /** The fixture has none. */
  readonly phone?: Client["phone"];
  /** The fixture has none. */
  readonly rings?: Client["rings"];
  /** The fixture has none. */
  readonly groupCalls?: Client["groupCalls"];
  /** The fixture has none. */
  readonly setToken?: Client["setToken"];
  readonly bots: Pick<Bots, keyof Bots>;
  readonly broadcasts: Pick<Broadcasts, keyof Broadcasts>;
  readonly files: Pick<Files, Exclude<keyof Files, "giveWay">>;
  readonly lastingRooms: Pick<LastingRooms, keyof LastingRooms>;
  readonly notifications: Pick<Notifications, Exclude<keyof Notifications, "receive">>;
  readonly sounds: Pick<Sounds, Exclude<keyof Sounds, "receive">>;
  join(...args: Parameters<Client["join"]>): Promise<VoiceRoom>;
};
