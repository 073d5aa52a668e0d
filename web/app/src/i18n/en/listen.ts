/** The listen page's settings and the health of streams. Loaded with the broadcast dialog. */
export const listen = {
  page: "Link, for browsers and audio players",
  open: "Open the listen page",
  embed: "Embed code, for any website",
  pause: {
    title: "Pause broadcast",
    hint: "The link stays the same, but nobody hears or sees anything through it. The listen page waits until you resume.",
  },
  speakers: {
    title: "Show who is speaking",
    hint: "The listen page shows the names of the people who are speaking. Everyone in the room is notified. Whispers never show.",
  },
  unsaved:
    "The database is unavailable. What you turned off is off, and is saved when the database returns. If the server restarts before then, turn it off again.",
  health: {
    title: "Stream health",
    audio: "Audio",
    video: "Video",
    loss: "Packet loss",
    keyframes: "Keyframe interval",
    muted: "Muted",
    unknown: "Measuring…",
    seconds: (value: string) => `${value} s`,
    noData: "Nothing is arriving from the encoder.",
    lossy: "Packets are being lost. Lower the encoder’s bitrate, or use a wired connection.",
    rareKeyframes: "Viewers may wait long for a picture. Set the encoder’s keyframe interval to 1 or 2 seconds.",
    unsupported: (count: number, codec: string) =>
      `${count} ${count === 1 ? "viewer" : "viewers"} can’t play ${codec} and ${count === 1 ? "gets" : "get"} only audio.`,
    useH264: "Most browsers play H.264, and all play VP8.",
    useVP8: "All browsers play VP8.",
  },
  end: {
    label: "End broadcast",
    title: "End the broadcast?",
    text: "This revokes the listen link and disconnects its listeners.",
  },
};
