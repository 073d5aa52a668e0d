import type * as en from "../en/interruptions";

export const banner: typeof en.banner = {
  reconnecting: "连接已断开，正在重新连接…",
  retryIn: (s) => `连接已断开，${s} 秒后重试。`,
  back: "已重新连接。",
  media: "语音已断开，正在重新连接。聊天仍可使用。",
  mediaBlocked: "无法连接语音，可能被当前网络或服务器阻止。聊天仍可使用，我们会继续尝试。",
  mediaUnsupported: "此浏览器不支持语音，您仍可使用文字聊天。",
  playback: "浏览器阻止了音频自动播放。",
  resume: "开启声音",
  microphone: "浏览器或设备暂停了您的麦克风。",
  camera: "浏览器或设备暂停了您的摄像头。",
  reopen: "重新开启",
  absence: "您离开期间，麦克风和视频已关闭。",
  absenceShort: "离开期间已静音",
  gotIt: "知道了",
};

export const idle: typeof en.idle = {
  title: "您还在吗？",
  text: (room) => (room ? `一分钟后您将被移至“${room}”。` : "一分钟后您将断开语音。"),
  stay: "我还在",
};
