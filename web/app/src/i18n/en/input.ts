/** Voice controls, screen sharing modes and remote control. */
export const input = {
  volume: "Input volume",
  sensitivity: "Input sensitivity",
  gates: {
    off: "Always on",
    auto: "Automatic",
    manual: "Manual",
  },
  threshold: "Threshold",
  sensitivityHint: "Only sound above the marker is transmitted.",
  level: "Input level",
  failed: "Input sensitivity and volume are unavailable. Your microphone is used without them.",
  stereo: "Stereo placement of voices (for headphones)",
  leveling: "Even out loud and quiet voices",
  blur: "Blur background",
  preview: "Your screen",
  hidePreview: "Hide preview",
  showPreview: "Show preview",
  screenMode: "Optimize for",
  screenModes: {
    text: "Sharp text",
    motion: "Smooth motion",
  },
  remote: "Push to talk from other apps",
  remoteHint:
    "hubbub-ptt is a small program for Windows and Linux. It gives you keys for push to talk, mute and deafen that work while a game has the focus. Set the input mode to push to talk, start it, and paste your pairing link.",
  download: (system: string) => `Download for ${system}`,
  noDownload: "This server does not offer hubbub-ptt. Its operator can add it with “make ptt”.",
  createToken: "Create pairing link",
  replaceToken: "Replace pairing link",
  revokeToken: "Revoke",
  tokenShown: "Copy the link now, and keep it to yourself: it can unmute you. It is shown only once.",
  tokenUse:
    "Other hotkey tools use the part after “ptt=” as a token. Have them send this on key down, and the same with “release” on key up:",
  remoteTalking: "Talking by remote control",
};
