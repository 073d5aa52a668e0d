import type * as en from "../en/listen";

export const listen: typeof en.listen = {
  page: "链接，适用于浏览器和音频播放器",
  open: "打开收听页面",
  embed: "嵌入代码，适用于任何网站",
  pause: {
    title: "暂停直播",
    hint: "链接保持不变，但无法通过它收听或观看。收听页面会等待，直到您恢复直播。",
  },
  speakers: {
    title: "显示正在发言的人",
    hint: "收听页面会显示发言者的名字。房间内所有人都会收到提示。悄悄话不会显示。",
  },
  unsaved: "数据库暂时不可用。您关闭的项目已经关闭，并会在数据库恢复后保存。如果服务器在此之前重启，请再关闭一次。",
  health: {
    title: "推流状况",
    audio: "音频",
    video: "视频",
    loss: "丢包率",
    keyframes: "关键帧间隔",
    muted: "已静音",
    unknown: "测量中…",
    seconds: (value) => `${value} 秒`,
    noData: "没有收到编码器的数据。",
    lossy: "正在丢包。请降低编码器的码率，或改用有线网络。",
    rareKeyframes: "观众可能要等很久才能看到画面。请将编码器的关键帧间隔设为 1 或 2 秒。",
    unsupported: (count, codec) => `${count} 位观众无法播放 ${codec}，只能收到音频。`,
    useH264: "大多数浏览器支持 H.264，所有浏览器都支持 VP8。",
    useVP8: "所有浏览器都支持 VP8。",
  },
  end: {
    label: "结束直播",
    title: "要结束直播吗？",
    text: "收听链接将失效，通过它收听的人会被断开。",
  },
};
