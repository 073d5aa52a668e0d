export const music = {
  title: "Music mode",
  hint: "Sends your microphone in stereo, without filters or captions. Use headphones to avoid echo.",
  on: "Music mode is on. Your microphone is unfiltered and isn’t captioned.",
  stop: "Turn off",
  thinned: "Your audio exceeds this room’s bitrate limit, so it may cut out.",
  quality: "Bitrate",
  qualities: {
    poor: "Very low (16 kbit/s)",
    thrifty: "Low (32 kbit/s)",
    good: "Medium (64 kbit/s)",
    usual: "Default (128 kbit/s)",
    studio: "High (256 kbit/s)",
  },
  qualityHint: "Maximum audio bitrate per person. 32 kbit/s is enough for voice; music needs more.",
};
