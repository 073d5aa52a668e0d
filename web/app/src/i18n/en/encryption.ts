import type { EncryptionCause, EncryptionStatus } from "@hubbub/client";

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
  roomRemoved: "People who were kicked or banned still know the link. To lock them out, a host can change the link.",
  roomOff:
    "Audio, video and chat are encrypted between you and the server, which can access them. To keep them from the server, create a new room with end-to-end encryption.",
  call: "Only the two of you can hear and see this call. Text messages aren’t end-to-end encrypted.",
  callOff: "The server can access its audio and video.",
  callIsOff: "This call isn’t end-to-end encrypted.",
  callIsOn: "The call is now end-to-end encrypted. Compare the verification code.",
  sentences: (...sentences: string[]) => sentences.join(" "),
  otherPerson: "the other person",
  cause: {
    worker: () => "Encryption couldn’t load on your device.",
    browser: () => "Your browser doesn’t support end-to-end encryption.",
    keys: () => "The encryption keys couldn’t be verified.",
    peer_unsupported: (name) => `${name}’s browser or app didn’t offer encryption.`,
    peer_failed: (name) => `Encryption isn’t working on ${name}’s device.`,
    peer_withdrew: (name) => `${name}’s app has stopped using encryption.`,
    turned_off: () => "Encryption is turned off.",
  } as Record<EncryptionCause, (name: string) => string>,
  silent: "Audio and video are off.",
  fallback: {
    ask: () => "If you continue without encryption, the server can access the call.",
    peer_deciding: (name: string) =>
      `Waiting for ${name} to decide whether to continue without encryption. You can also hang up and call again.`,
    refused: () => "Your settings allow only encrypted calls.",
    peer_refused: (name: string) => `${name} accepts only encrypted calls.`,
  } as Record<NonNullable<EncryptionStatus["fallback"]>, (name: string) => string>,
  retrying: "Retrying…",
  rejoin: "Leave and try again.",
  allow: "Continue without encryption",
  privacy: "Privacy",
  refuse: "Allow only end-to-end encrypted calls",
  refuseHint: "If a call can’t be encrypted, its audio and video stay off. Applies to calls in this browser.",
  code: "Verification code",
  codeHint: "Read it to each other. If the codes differ, someone may be listening.",
  codeIs: (digits: string) => `Verification code: ${digits}`,
  codeChanged: "The verification code has changed. Compare it again.",
  pending: "Nothing is sent until the keys are ready.",
  roomCodeHint:
    "Compare it with the others. If everyone has the same code, you all see the same people. It changes when someone joins, leaves or is renamed.",
  codePending: "The code appears when everyone has the new keys.",
  hasWarning: "There are warnings.",
  older: (names: string) =>
    `On an older app: ${names}. Their names aren’t verified, and they can’t follow a change of the link.`,
  unverified: (names: string) => `Name check failed: ${names}. Whispers to them are blocked.`,
  renamedTo: (name: string) => `The server changed your name to “${name}”. Others see you as unverified.`,
  keepName: "Use this name",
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
  callChat: "Messages aren’t end-to-end encrypted.",
  outsideWhisper: "Not encrypted: a private message from outside this room",
};
