/** The voice controller, for the app. The published package does not export it. */
export { VoiceController } from "./controller.js";
export type { KeptMute, MuteMemory } from "./kept-mute.js";
export type { OwnCall } from "./own-call.js";
export type { Seat, SeatRequest } from "./seat.js";
export type { Devices } from "./types.js";
