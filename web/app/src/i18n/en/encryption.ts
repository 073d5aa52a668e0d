export const encryption = {
  switch: "End-to-end encryption",
  switchHint:
    "The room’s link contains a key, and only people who have it can listen or read. No recording, files or bots.",
  defaultRoom: {
    title: "This room can’t be encrypted",
    text: (room: string) =>
      `${room} is the room that every visitor sees first. For end-to-end encryption, choose another room.`,
    drop: "Continue without encryption",
  },
  temporary: "The room and its chat disappear when everyone has left.",
  state: {
    on: "End-to-end encrypted",
    pending: "Encrypting…",
    off: "Not end-to-end encrypted",
    failed: "Encryption failed",
  },
  short: { on: "Encrypted", pending: "Encrypting…", off: "Not encrypted", failed: "Encryption failed" },
  room: "Only people with this room’s full link can hear, see or read what’s shared here. The server can’t.",
  roomUnavailable:
    "Recording, broadcasting, files, link previews, server translation, bots and moving people aren’t available. Whispers reach only people in this room.",
  roomRemoved: "People who were kicked or banned still know the link. To lock them out for good, start a new room.",
  roomOff:
    "Audio, video and chat are encrypted between you and the server, which can access them. To keep them from the server, create a new room with end-to-end encryption.",
  call: "Only the two of you can hear and see this call. Text messages aren’t end-to-end encrypted.",
  callOff:
    "One of you is using a browser or app that doesn’t support it. The call is encrypted only between each of you and the server.",
  code: "Verification code",
  codeHint: "Read it to each other. If the codes differ, someone may be listening.",
  codeIs: (digits: string) => `Verification code: ${digits}`,
  codeChanged: "The verification code has changed. Compare it again.",
  pending: "Nothing is sent until the keys are ready.",
  failed: "Encryption failed, so audio and video are off. Leave and try again.",
  withoutKey: (names: string) => `No valid key, so they can’t hear you: ${names}`,
  limitsTitle: "Limits",
  limits: [
    "Participants can record what they hear.",
    "The server sees names, who speaks when, and soundboard use.",
    "The server provides this app, so its operator could modify it.",
    "The design hasn’t had an independent audit.",
  ],
  invite: "The link contains the room’s key. Share it privately.",
  chatHint: "Messages are end-to-end encrypted. Files, link previews and bots aren’t available.",
  outsideWhisper: (name: string, text: string) => `Not encrypted, from ${name}: ${text}`,
};
