"use client";
// Next.js needs the directive above, and refuses `export *` in a file that has it.

export { HubbubProvider, useClient, useConnection, type HubbubProviderProps } from "./provider.js";
export { useChat, useCurrentRoom, useRoom, useRoomValue } from "./room.js";
export { useIsSpeaking, useLocalParticipant, useParticipants, useSpeakingParticipants } from "./room.js";
export { useCamera, useMicrophone, useScreenShare, useVideo } from "./media.js";
export { useAudioLevel, useCameraPreview, useMediaDevices, useMicrophonePreview } from "./devices.js";
export { useHand, useRole } from "./stage.js";
export { useSendWhisper, useVoiceWhispers, useWhispers } from "./whispers.js";
export { useCalls } from "./calls.js";
export { useGroupCalls, useRings } from "./rings.js";
export { HubbubRoom, type HubbubRoomProps } from "./element.js";
