/** What one reads before joining a room: the door, the microphone, and what to do without one. */
export const lobby = {
  title: "Ready to join?",
  joinTitle: (room: string) => `Ready to join ${room}?`,
  name: "Your name",
  comeInAs: (name: string) => `Joining as ${name}.`,
  namePlaceholder: "What’s your name?",
  room: "Room",
  roomPlaceholder: "Enter a room name",
  /** At the plain address: those with people in them. */
  rooms: "Choose a room",
  anotherRoom: "Another room",
  signInOrOpen: "Sign in or open your invite link.",
  uninvited: "To join without an account, ask a room’s host or a moderator for an invite link.",
  ranOutTitle: "This invite isn’t valid",
  ranOut:
    "It has expired, or its creator can’t invite people right now. Ask for a new invite, or sign in if you have an account.",
  ranOutOpen: "Your invite isn’t valid, but you can join without one.",
  recorded: "This room is being recorded.",
  keepsLooking: "This page will update automatically.",
  roomHint: "Anyone with the link can join.",
  suggest: "Suggest another name",
  copy: "Copy link",
  copied: "Link copied",
  copyFailed: "Couldn’t copy the link. Select it and copy it manually.",
  joinAs: "Join with",
  talk: "Mic on",
  muted: "Muted",
  listen: "Listen only",
  textOnly: "This is a text room. You don’t need a microphone.",
  listenHint: "No microphone needed. You can turn it on later.",
  join: "Join",
  joining: "Joining…",
  elsewhere: "You’re already in this room in another tab.",
  takeOver: "Switch here",
  nameMissing: "Enter your name first.",
  roomMissing: "Enter a room name.",
};

export const microphone = {
  label: "Microphone",
  speaker: "Speaker",
  systemDefault: "System default",
  unnamed: (n: number) => `Device ${n}`,
  check: "Test microphone",
  checkHint: "Optional. Your browser will ask for permission.",
  quiet: "Say something…",
  heard: "Your microphone is working.",
  silent: "No audio detected. Is this the right microphone?",
  level: "Input level",
  echo: "Hear yourself",
  echoRecording: "Speak now…",
  echoPlaying: "Playing back…",
};

/** What is missing is a microphone or a camera, by its name in `device`. */
export const help = {
  device: { microphone: "microphone", camera: "camera" },
  insecureTitle: (device: string) => `Your ${device} needs a secure connection`,
  insecure: (device: string) =>
    `Browsers only allow ${device} access over https:// or on localhost. Ask the server admin for the https address.`,
  unsupportedTitle: (device: string) => `This browser can’t use a ${device}`,
  unsupported: "Use the latest Chrome, Edge, Firefox or Safari. You can still listen and chat.",
  deniedTitle: (device: string) => `Your ${device} is blocked`,
  deniedChromium: (device: string) =>
    `Click the icon on the left of the address bar, allow the ${device}, then try again.`,
  deniedFirefox: (device: string) =>
    `Click the crossed-out ${device} in the address bar, clear the block, then try again.`,
  deniedSafari: (device: string) => `Open Safari › Settings for this website, allow the ${device}, then try again.`,
  deniedIos: (device: string) => `Open Settings › Apps › Safari, allow the ${device}, then come back and try again.`,
  deniedAndroid: (device: string) =>
    `Tap the icon on the left of the address bar, then Permissions, allow the ${device}, then try again.`,
  deniedOther: (device: string) => `Allow the ${device} for this site in the browser’s settings, then try again.`,
  inApp: "This page is open inside another app. Choose “Open in browser” in that app’s menu.",
  deniedSystem: "If it’s already allowed, your computer’s privacy settings may be blocking the browser.",
  noneTitle: (device: string) => `No ${device} found`,
  none: "Plug one in or turn it on. It will be detected automatically.",
  busyTitle: (device: string) => `Your ${device} is in use`,
  busy: "Another app may be using it. Close that app, then try again.",
  failedTitle: (device: string) => `Couldn’t start your ${device}`,
  failed: "Unplug it and plug it back in, or choose another one.",
  without: "Or join without it. You’ll be muted.",
};
