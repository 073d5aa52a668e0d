const en = {
  lang: "en",
  play: "Play",
  pause: "Pause",
  mute: "Mute",
  unmute: "Unmute",
  volume: "Volume",
  fullscreen: "Full screen",
  video: "Live video",
  speakers: "Speaking",
  phone: "Phone caller",
  phase: {
    loading: "",
    ready: "Live now. Press Play to listen.",
    offAir: "Not live right now. Press Play to start when it begins.",
    waiting: "Waiting for the broadcast to begin or resume…",
    connecting: "Connecting…",
    reconnecting: "Reconnecting…",
    playing: "Live",
    revoked: "The broadcast has ended, or this link no longer works. Ask the host for a working one.",
    suspended: "This broadcast is unavailable right now.",
    full: "The audience is full. Trying again…",
  },
  captions: {
    title: "Captions",
    speaker: (number: number) => `Speaker ${number}`,
    missing: "[Speech not captioned]",
    disconnected: "[Captions were interrupted. Some may be missing.]",
    state: {
      off: "Press Play to start captions.",
      connecting: "Connecting captions…",
      transcribing: "",
      devices: "This broadcast isn’t being transcribed. You’ll see only captions that speakers send.",
      refused: "Captions are unavailable right now.",
    },
  },
  audioOnly: "Audio only on this connection",
  noCodec: (codec: string) => `Audio only: this browser can’t play ${codec} video`,
  videoLate: "Waiting for the video…",
};

export type Words = typeof en;

const zh: Words = {
  lang: "zh-CN",
  play: "播放",
  pause: "暂停",
  mute: "静音",
  unmute: "取消静音",
  volume: "音量",
  fullscreen: "全屏",
  video: "直播视频",
  speakers: "正在发言",
  phone: "电话来电者",
  phase: {
    loading: "",
    ready: "正在直播，点击播放即可收听。",
    offAir: "当前没有直播。点击播放，开播后将自动开始。",
    waiting: "正在等待直播开始或恢复…",
    connecting: "正在连接…",
    reconnecting: "正在重新连接…",
    playing: "直播中",
    revoked: "直播已结束，或此链接已失效，请向主持人索取有效链接。",
    suspended: "此直播暂时无法收听。",
    full: "收听人数已满，正在重试…",
  },
  captions: {
    title: "字幕",
    speaker: (number) => `发言者 ${number}`,
    missing: "[此段发言没有字幕]",
    disconnected: "[字幕曾中断，部分内容可能缺失。]",
    state: {
      off: "点击播放即可显示字幕。",
      connecting: "正在连接字幕…",
      transcribing: "",
      devices: "此直播未被转写，只会显示发言者自己提供的字幕。",
      refused: "字幕暂时不可用。",
    },
  },
  audioOnly: "当前连接仅支持音频",
  noCodec: (codec) => `仅音频：此浏览器无法播放 ${codec} 视频`,
  videoLate: "正在等待视频…",
};

/** Returns the words of the first language that the page has. */
export function wordsFor(languages: readonly string[]): Words {
  return languages
    .find((tag) => /^(?:en|zh)\b/iu.test(tag))
    ?.toLowerCase()
    .startsWith("zh")
    ? zh
    : en;
}
