import { plural } from "./plural";

/** A room's participants: the audience, their tiles and their menu. */
export const hall = {
  audience: "Audience",
  search: "Search people",
  found: (n: number) => (n === 0 ? "No one found" : plural(n, "person found", "people found")),
  hands: (n: number) => plural(n, "raised hand", "raised hands"),
  moreHands: (n: number) => `and ${n} more`,
  bringUp: "Let speak",
  bringUpName: (name: string) => `Let ${name} speak`,
  takeDown: (name: string) => `Move ${name} to audience`,
  cameUp: (name: string) => `${name} is now a speaker`,
  lowerName: (name: string) => `Lower ${name}’s hand`,
  lowered: { spoken: "Your hand was lowered because you spoke.", "by host": "A host lowered your hand." },
  place: (place: number) => `number ${place} in line`,
  ownPlace: (place: number) => (place === 1 ? "You’re next" : `You’re number ${place}`),
  muteEveryone: "Mute everyone",
  muteTitle: "Mute everyone?",
  muteText: "Everyone except hosts will be muted. They can unmute at any time.",
  inLine: (place: number) =>
    place === 1 ? "Your hand is up. You’re next in line." : `Your hand is up. You’re number ${place} in line.`,
};

export const tile = {
  muted: "muted",
  camera: "camera on",
  hand: "hand raised",
  deafened: "deafened",
  host: "host",
  listener: "listener",
  reconnecting: "reconnecting…",
  agent: { listening: "Listening", thinking: "Thinking", speaking: "Speaking" },
  mutedForYou: "muted for you",
  quietened: (percent: number) => `volume ${percent} %`,
  quality: {
    good: "good connection",
    fair: "fair connection",
    poor: "poor connection",
    lost: "connection lost",
    unknown: "",
  },
};

export const person = {
  whisper: "Private message",
  volume: "User volume",
  muteForMe: "Mute for me",
  screenVolume: "Screen volume",
  changeName: "Change name",
  enlarge: "Pin",
  shrink: "Unpin",
  hostTools: "Host controls",
  mute: "Mute",
  role: "Role",
  roleHost: "Host",
  roleSpeaker: "Speaker",
  roleListener: "Listener",
  remove: "Kick",
  ban: "Ban",
  removeTitle: (name: string) => `Kick ${name}?`,
  removeText: "They’ll be removed from the room, but can rejoin.",
  banText: "They’ll be removed from the room and can’t rejoin. New guests on the same network may be kept out too.",
};
