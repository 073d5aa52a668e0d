/** Streaming into a room, and listening to it from outside. */
export const broadcast = {
  open: "Broadcast…",
  title: "Broadcast",
  live: "Live",
  listening: (count: number) => `${count} listening`,
  notice: "This room is being broadcast.",
  begins: "This room is being broadcast. People outside it can hear you and see your video.",
  over: "This room is no longer being broadcast.",
  join: {
    title: (room: string) => `${room} is being broadcast`,
    text: "If you join, people outside the room can hear what you say.",
    yes: "Join",
  },
  link: {
    title: "Public listen link",
    hint: "Anyone with the link can listen and watch without joining. Everyone in the room is notified. Turning it off revokes the link.",
    audio: "Audio, for browsers and VLC",
    whep: "Audio and video, for WHEP players",
  },
  keys: {
    title: "Stream keys",
    hint: "Stream into this room from OBS or another WHIP encoder. The stream appears as a participant.",
    name: "Stream name",
    defaultName: "Stream",
    create: "Create key",
    streaming: "Streaming",
    revoke: "Revoke",
    revokeOf: (name: string) => `Revoke the key of ${name}`,
    tooMany: "This room has the maximum number of stream keys. Revoke one first.",
  },
  suspended: "Suspended",
  keySuspended:
    "Its stream is banned, or its creator can’t broadcast here right now or has changed their password. Create a new key instead.",
  linkSuspended:
    "This link is suspended because its creator can’t broadcast here right now, or has changed their password.",
  replaceLink: "Replace link",
  listeners: {
    title: "Listening with their own token",
    hint: "They can connect again after you remove them, unless you ban them.",
    remove: "Remove",
    removeName: (name: string) => `Remove ${name}`,
    banName: (name: string) => `Ban ${name}`,
  },
  unmuteStream: "Unmute stream",
  obs: {
    steps: "In OBS, open Settings → Stream, choose the service WHIP, and paste these. The token is shown only once.",
    server: "Server",
    token: "Bearer Token",
  },
  copy: (what: string) => `Copy: ${what}`,
  ephemeral: "The link and the keys stop working when everyone has left this room.",
};
