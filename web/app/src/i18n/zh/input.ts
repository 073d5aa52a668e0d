import type * as en from "../en/input";

export const input: typeof en.input = {
  volume: "输入音量",
  sensitivity: "输入灵敏度",
  gates: {
    off: "始终传输",
    auto: "自动",
    manual: "手动",
  },
  threshold: "阈值",
  sensitivityHint: "只有超过标记的声音才会被传输。",
  level: "输入电平",
  failed: "输入灵敏度和音量调节不可用，正在直接使用麦克风。",
  stereo: "立体声定位人声（适合耳机）",
  leveling: "自动均衡他人音量",
  blur: "背景虚化",
  preview: "您的屏幕",
  hidePreview: "隐藏预览",
  showPreview: "显示预览",
  screenMode: "优化方式",
  screenModes: {
    text: "文字清晰",
    motion: "画面流畅",
  },
  remote: "在其他应用中按键说话",
  remoteHint:
    "hubbub-ptt 是适用于 Windows 和 Linux 的小工具，让按键说话、静音和耳机静音的快捷键在游戏处于前台时也能使用。请将输入模式设为按键说话，启动它并粘贴配对链接。",
  download: (system: string) => `下载 ${system} 版`,
  noDownload: "此服务器未提供 hubbub-ptt，运营者可以运行“make ptt”来添加。",
  createToken: "创建配对链接",
  replaceToken: "更换配对链接",
  revokeToken: "撤销",
  tokenShown: "请立即复制链接，它只显示一次。此链接可以取消你的静音，请勿分享。",
  tokenUse:
    "其他快捷键工具使用“ptt=”之后的部分作为令牌。让工具在按下按键时发送以下请求，松开时将“press”改为“release”：",
  remoteTalking: "正在通过遥控说话",
};
