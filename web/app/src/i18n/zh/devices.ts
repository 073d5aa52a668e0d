import type * as en from "../en/devices";

export const devices: typeof en.devices = {
  microphone: (name) => `麦克风已切换为 ${name}。`,
  microphoneMuted: (name) => `麦克风已切换为 ${name}，您已静音。`,
  speaker: (name) => `扬声器已切换为 ${name}。`,
  speakerFailed: "无法切换到该扬声器。",
  unlisted: (test) => `点击“${test}”后才能看到您的设备，在此之前浏览器会隐藏它们。`,
  offer: (name) => `检测到新的音频设备：${name}`,
  accept: "切换",
  decline: "不切换",
  ringer: "同时响铃的设备",
  noRinger: "无",
  stateSounds: "静音、耳机静音或连接中断时播放提示音",
  talkSounds: "播放按键说话提示音",
  earpiece: "在 Android 上，选择麦克风的同时也会切换听筒和扬声器。",
  missedMicrophone: "Hubbub 在后台期间，其他人听不到您的声音。发言时请让它保持在屏幕上。",
  missedPlayback: "浏览器在后台暂停了 Hubbub，您可能错过了一些内容。",
  talkKeyMuted: "您已静音，说话键暂时无效。",
  openWithoutKey: "不按说话键，您的麦克风也是开着的。请将输入模式设为按键说话。",
  holdEitherKey: (key) => `按住 ${key} 或 hubbub-ptt 的按键说话`,
  typing: "在输入框中，说话键会输入文字。请按 Esc 或点击输入框以外的位置后再说话。",
};
