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
    "A hotkey tool can press push to talk, mute and deafen while a game has the focus. Its token can do nothing else.",
  createToken: "Create token",
  replaceToken: "Replace token",
  revokeToken: "Revoke",
  tokenShown: "Copy the token now. It is shown only once.",
  tokenUse: "Have the tool send this on key down, and the same with “release” on key up:",
  remoteTalking: "Talking by remote control",
};
