"use client";
// Next.js needs the directive above, and refuses `export *` in a file that has it.

export { HubbubProvider, useClient, useConnection, useWhispers, type HubbubProviderProps } from "./provider.js";
export { useChat, useCurrentRoom, useRoom, useRoomValue } from "./room.js";
export { useIsSpeaking, useLocalParticipant, useParticipants, useSpeakingParticipants } from "./room.js";
export { useCamera, useMicrophone, useScreenShare, useVideo } from "./media.js";
export { useCalls } from "./calls.js";
export { HubbubRoom, type HubbubRoomProps } from "./element.js";
