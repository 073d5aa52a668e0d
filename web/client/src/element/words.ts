import { encryptionRefusalOf } from "../core/encryption-refusal.js";
import type { HubbubError } from "../core/errors.js";

const en = {
  name: "Your name",
  join: "Join",
  joining: "Joining…",
  leave: "Leave",
  mute: "Mute",
  unmute: "Unmute",
  listen: "Enable audio",
  people: "Participants",
  you: (name: string) => `${name} (you)`,
  agent: (name: string) => `${name} (listening bot)`,
  muted: "muted",
  speaking: "speaking",
  away: "reconnecting",
  more: (count: number) => `and ${count} more`,
  cameIn: (name: string) => `${name} joined`,
  wentOut: (name: string) => `${name} left`,
  microphone: "Microphone",
  unnamed: (n: number) => `Microphone ${n}`,
  recorded: "This room is being recorded.",
  broadcast: "This room is being broadcast. People outside it can hear you.",
  namedSpeakers: "They see the names of those who speak.",
  outsideListeners: "Listeners: ",
  recordedWithTranscript: "This room is being recorded, with a transcript.",
  captions: {
    title: "Captions",
    own: "Caption my speech",
    missing: "[speech not captioned]",
    disconnected: "[connection interrupted, captions may be missing]",
    transcribing: "This room is being transcribed.",
    fromClients: "You’ll see captions only from people who caption their own speech.",
    slow: "Captions are delayed because the transcription service is busy.",
    failed: "Some captions are missing because the transcription service isn’t working.",
    quota: "Some captions are missing because the transcription quota is used up.",
    notAllowed: "The server’s captions are turned off, or you don’t have permission to start them.",
    unavailable: "This browser can’t recognize your language on this device.",
  },
  joinedMuted: "You joined muted because this room is being recorded.",
  joinedMutedLive: "You joined muted because this room is being broadcast or transcribed.",
  mutedAfterAbsence: "You were muted because you were disconnected for a while.",
  missed: {
    microphone: "Nobody heard you while this page was in the background. Keep it on screen to talk.",
    playback: "Your browser paused this page in the background, so you may have missed something.",
  },
  movedTo: (room: string) => `You were moved to ${room}.`,
  whispers: "Private messages",
  whisperMark: " (private): ",
  whisperWithoutText: "[attachment]",
  restrictions: {
    timedOut: "A moderator has timed you out. You can still listen.",
    until: (time: string) => `It ends at ${time}.`,
    reason: (reason: string) => `Reason: ${reason}`,
    serverMuted: "You’re muted, and only a host can allow you to speak.",
    listener: "You can only listen in this room.",
    lifted: "You can unmute now.",
  },
  encrypted: "End-to-end encrypted",
  notEncrypted: "This call isn’t end-to-end encrypted.",
  encryptionFailed: "Audio is off.",
  encryptionCauses: {
    worker: "Encryption couldn’t load on your device.",
    browser: "Your browser doesn’t support encryption.",
    keys: "The encryption keys couldn’t be verified.",
    peer_unsupported: "The other person’s browser or app didn’t offer encryption.",
    peer_failed: "Encryption isn’t working on the other person’s device.",
    peer_withdrew: "The other person’s app has stopped using encryption.",
    turned_off: "Encryption is turned off.",
  },
  encryptionFallbacks: {
    ask: "If you continue without it, the server can access the call.",
    peer_deciding: "Waiting for the other person to decide whether to continue without it.",
    refused: "Only encrypted calls are allowed.",
    peer_refused: "The other person accepts only encrypted calls.",
  },
  allowUnencrypted: "Continue without encryption",
  reconnecting: "Connection lost. Reconnecting…",
  noSound: "Voice disconnected. Reconnecting…",
  soundBlocked: "Can’t connect to voice. Your network or the server may be blocking it.",
  noFallback: "Can’t connect to voice. WebRTC is blocked, and this browser can’t use HTTPS instead.",
  soundUnsupported: "This browser doesn’t support voice.",
  /** Microphone errors. */
  microphones: {
    denied: "The microphone is blocked, so you’re muted. Allow it in the address bar, then unmute.",
    missing: "No microphone found, so you’re muted. Plug one in, then unmute.",
    busy: "Another app is using your microphone. Close that app, then unmute.",
    insecure: "Browsers only allow microphone access over https://. You can still listen.",
  },
  /** Join errors and disconnects, by reason. */
  problems: {
    unreachable: "Can’t reach the voice server. Try again later.",
    refused: "This page isn’t allowed to use the voice server.",
    unauthorized: "You need an invitation to join this room. Yours is missing or has expired.",
    forbidden: "You don’t have access to this room.",
    locked: "This room is locked.",
    room_full: "This room is full. Try again later.",
    removed: "A host kicked you from this room. You can rejoin.",
    banned: "You’re banned and can’t join this room.",
    server_ban: "You’re banned from this voice server.",
    room_closed: "This room was closed.",
    revoked: "Your access to this room has ended.",
    replaced: "You joined from another tab or device.",
    key_required: "This room is end-to-end encrypted. You need its key to join.",
    key_changed: "A host changed this room’s link. Ask for the new one.",
    encryption_off: "This server doesn’t allow end-to-end encrypted rooms.",
    wrong_key: "Your key doesn’t match this end-to-end encrypted room.",
    not_encrypted: "This room isn’t end-to-end encrypted, so you didn’t join it.",
    unsupported: "This browser doesn’t support end-to-end encryption. Update it and try again.",
    other: "Something went wrong. Try again.",
  },
};

export type Words = typeof en;
export type Problem = keyof Words["problems"];

const zh: Words = {
  name: "您的昵称",
  join: "加入",
  joining: "正在加入…",
  leave: "离开",
  mute: "静音",
  unmute: "取消静音",
  listen: "开启声音",
  people: "成员",
  you: (name) => `${name}（您）`,
  agent: (name) => `${name}（机器人在听）`,
  muted: "已静音",
  speaking: "正在说话",
  away: "正在重新连接",
  more: (count) => `还有 ${count} 人`,
  cameIn: (name) => `${name} 已加入`,
  wentOut: (name) => `${name} 已离开`,
  microphone: "麦克风",
  unnamed: (n) => `麦克风 ${n}`,
  recorded: "此房间正在录制。",
  broadcast: "此房间正在直播。房间外的人可以听到您的声音。",
  namedSpeakers: "他们还能看到发言者的名字。",
  outsideListeners: "收听人数：",
  recordedWithTranscript: "此房间正在录制，录音将被转写为文字。",
  captions: {
    title: "字幕",
    own: "为我生成字幕",
    missing: "[此段发言没有字幕]",
    disconnected: "[连接中断，部分字幕可能缺失]",
    transcribing: "此房间的语音正在被转写为文字。",
    fromClients: "只会显示成员为自己的发言生成的字幕。",
    slow: "转写服务繁忙，字幕有延迟。",
    failed: "转写服务出现故障，部分字幕缺失。",
    quota: "转写额度已用完，部分字幕缺失。",
    notAllowed: "服务器字幕已关闭，或您无权开启。",
    unavailable: "此浏览器无法在设备上识别您的语言。",
  },
  joinedMuted: "此房间正在录制，您已静音加入。",
  joinedMutedLive: "此房间正在对外直播或转写，您已静音加入。",
  mutedAfterAbsence: "连接中断了一段时间，已为您静音。",
  missed: {
    microphone: "页面在后台期间，其他人听不到您的声音。发言时请让页面保持在屏幕上。",
    playback: "浏览器在后台暂停了此页面，您可能错过了一些内容。",
  },
  movedTo: (room) => `您已被移至 ${room}。`,
  whispers: "私聊消息",
  whisperMark: "（私聊）：",
  whisperWithoutText: "[附件]",
  restrictions: {
    timedOut: "管理员已将您暂时禁言，您仍可收听。",
    until: (time) => `结束时间：${time}。`,
    reason: (reason) => `原因：${reason}`,
    serverMuted: "您已被静音，只有主持人能允许您发言。",
    listener: "您在此房间只能收听。",
    lifted: "您现在可以取消静音了。",
  },
  encrypted: "已端到端加密",
  notEncrypted: "此通话未端到端加密。",
  encryptionFailed: "音频已停止。",
  encryptionCauses: {
    worker: "加密功能未能在您的设备上加载。",
    browser: "您的浏览器不支持加密。",
    keys: "无法验证加密密钥。",
    peer_unsupported: "对方的浏览器或应用未提供加密。",
    peer_failed: "加密功能在对方的设备上无法使用。",
    peer_withdrew: "对方的应用已停止使用加密。",
    turned_off: "加密已关闭。",
  },
  encryptionFallbacks: {
    ask: "如果不加密并继续，服务器将可以访问此通话。",
    peer_deciding: "正在等待对方决定是否不加密并继续。",
    refused: "仅允许加密通话。",
    peer_refused: "对方仅接受加密通话。",
  },
  allowUnencrypted: "不加密并继续",
  reconnecting: "连接已断开，正在重新连接…",
  noSound: "语音已断开，正在重新连接…",
  soundBlocked: "无法连接语音，可能被当前网络或服务器阻止。",
  noFallback: "无法连接语音：WebRTC 被阻止，且此浏览器无法改用 HTTPS。",
  soundUnsupported: "此浏览器不支持语音。",
  microphones: {
    denied: "麦克风权限被禁止，您已静音。请在地址栏中允许使用麦克风，然后取消静音。",
    missing: "未检测到麦克风，您已静音。请连接麦克风，然后取消静音。",
    busy: "麦克风正被其他应用占用。请关闭该应用，然后取消静音。",
    insecure: "浏览器只允许通过 https:// 打开的页面使用麦克风。您仍可收听。",
  },
  problems: {
    unreachable: "无法连接语音服务器，请稍后重试。",
    refused: "此页面无权使用该语音服务器。",
    unauthorized: "需要邀请才能加入此房间。您的邀请无效或已过期。",
    forbidden: "您没有此房间的访问权限。",
    locked: "房间已锁定。",
    room_full: "房间已满，请稍后再试。",
    removed: "主持人已将您移出房间，您可以重新加入。",
    banned: "您已被封禁，无法加入此房间。",
    server_ban: "您已被此语音服务器封禁。",
    room_closed: "此房间已关闭。",
    revoked: "您对此房间的访问权限已终止。",
    replaced: "您已在另一个标签页或设备上加入。",
    key_required: "此房间已端到端加密，需要密钥才能加入。",
    key_changed: "主持人更换了此房间的链接，请索取新链接。",
    encryption_off: "此服务器不允许端到端加密房间。",
    wrong_key: "您的密钥与此端到端加密房间不匹配。",
    not_encrypted: "此房间未端到端加密，因此没有为您加入。",
    unsupported: "此浏览器不支持端到端加密，请更新后重试。",
    other: "出错了，请重试。",
  },
};

/** Returns the strings for a BCP 47 tag: Chinese, or English by default. */
export function wordsOf(language: string): Words {
  return /^zh\b/iu.test(language) ? zh : en;
}

/** Maps an error or disconnect reason to a message key. Undefined if the user initiated it. */
export function problemOf(reason: string): Problem | undefined {
  switch (reason) {
    case "left":
    case "closed":
    case "user_changed":
      return undefined;
    case "unreachable":
    case "unauthorized":
    case "forbidden":
    case "room_full":
    case "removed":
    case "banned":
    case "server_ban":
    case "room_closed":
    case "revoked":
    case "replaced":
    case "key_required":
    case "wrong_key":
    case "key_changed":
    case "encryption_off":
    case "not_encrypted":
    case "unsupported":
      return reason;
    case "timeout":
    case "disconnected":
    case "unavailable":
      return "unreachable";
    default:
      return "other";
  }
}

/** Maps the error of a failed join to a message key. */
export function problemOfError(error: HubbubError): Problem | undefined {
  if (error.data["locked"] === true) return "locked";
  if (typeof error.data["elsewhere"] === "string") return "replaced";
  return error.data["banned"] === true ? "banned" : problemOf(encryptionRefusalOf(error) ?? error.reason);
}

/** Returns the `lang` of the element or its nearest ancestor, crossing shadow roots. */
export function languageOf(element: Element): string {
  for (let at: Element | undefined = element; at;) {
    const near: HTMLElement | null = at.closest<HTMLElement>("[lang]");
    if (near?.lang) return near.lang;
    const root = at.getRootNode();
    at = root instanceof ShadowRoot ? root.host : undefined;
  }
  return navigator.language;
}
