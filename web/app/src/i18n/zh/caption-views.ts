import type * as en from "../en/caption-views";

export const captionViews: typeof en.captionViews = {
  missing: {
    slow: "字幕缺失：转写超时",
    failed: "字幕缺失：转写失败",
    quota: "字幕缺失：额度已用完",
    unrecognized: "未能识别此段发言",
    interrupted: "字幕中断",
    not_captioned: "此段发言没有字幕",
    disconnected: "您的连接曾中断，部分字幕可能缺失。",
  },
  notTranscribed: "此段发言未能转写",
  call: {
    waiting: "通话中的字幕由发言者自己的设备生成。",
    asked: (name) => `正在等待 ${name} 允许为其发言生成字幕。`,
    installing: (name) => `${name} 的设备正在准备字幕…`,
    unsupported: (name) => `没有字幕：${name} 的浏览器无法生成字幕。您可以使用文字聊天。`,
    off: (name) => `没有字幕：${name} 未为自己的发言生成字幕。您可以在聊天中提醒对方。`,
    wanted: (name) => `${name} 开启了字幕。您的设备可以为您的发言生成字幕，音频不会发送到语音识别服务。`,
    cannot: (name) => `${name} 开启了字幕，但此浏览器无法为您的发言生成字幕。请使用文字聊天，或改用电脑版 Chrome。`,
  },
  settings: {
    open: "字幕设置",
    spoken: "您的发言语言",
    spokenHint: "用于为您的发言生成字幕和转写文稿。字幕不会被翻译。",
    sameAsRoom: "与房间相同",
    device: "在此设备上为我的发言生成字幕",
    deviceHint: "适用于通话和服务器不转写的房间，仅在有人开启字幕且您未静音时运行。音频不会发送到语音识别服务。",
    noDevice: "此浏览器无法在通话和加密房间中为您的发言生成字幕。电脑版 Chrome 支持此功能。",
    room: "适用于此房间的所有人",
    roomLanguage: "房间字幕语言",
    roomLanguageHint: "适用于未选择发言语言的成员。",
    serverDefault: "自动",
    vocabulary: "字幕词汇",
    vocabularyHint: "希望字幕正确拼写的名称和术语，用逗号分隔。",
    saved: "字幕设置已保存。",
  },
};
