import type * as en from "../en/music";

export const music: typeof en.music = {
  title: "音乐模式",
  hint: "以立体声传输未经处理的麦克风原声，不生成字幕。请佩戴耳机以避免回声。",
  on: "音乐模式已开启，正在传输麦克风原声，不生成字幕。",
  stop: "关闭",
  thinned: "您的音频超出此房间的比特率上限，声音可能会断断续续。",
  quality: "比特率",
  qualities: {
    poor: "极低（16 kbit/s）",
    thrifty: "低（32 kbit/s）",
    good: "中（64 kbit/s）",
    usual: "默认（128 kbit/s）",
    studio: "高（256 kbit/s）",
  },
  qualityHint: "每人的音频比特率上限。语音 32 kbit/s 即可，音乐需要更高。",
};
