import type * as en from "../en/broadcast";

export const broadcast: typeof en.broadcast = {
  open: "直播…",
  title: "直播",
  live: "直播中",
  listening: (count) => `${count} 人收听`,
  notice: "此房间正在直播。",
  begins: "此房间正在直播。房间外的人可以听到您的声音、看到您的视频。",
  over: "此房间的直播已结束。",
  join: {
    title: (room) => `“${room}”正在直播`,
    text: "加入后，房间外的人可以听到您的发言。",
    yes: "加入",
  },
  link: {
    title: "公开收听链接",
    hint: "任何获得链接的人无需加入即可收听和观看。房间内所有人都会收到提示。关闭后链接即失效。",
    audio: "音频，适用于浏览器和 VLC",
    whep: "音频和视频，适用于 WHEP 播放器",
  },
  keys: {
    title: "推流密钥",
    hint: "用 OBS 或其他 WHIP 编码器向此房间推流。推流会显示为一名成员。",
    name: "推流名称",
    defaultName: "推流",
    create: "创建密钥",
    streaming: "推流中",
    revoke: "撤销",
    revokeOf: (name) => `撤销“${name}”的密钥`,
    tooMany: "此房间的推流密钥已达上限，请先撤销一个。",
  },
  obs: {
    steps: "在 OBS 中打开“设置 → 直播”，服务选择 WHIP，然后粘贴以下内容。令牌只显示一次。",
    server: "服务器",
    token: "Bearer 令牌",
  },
  copy: (what) => `复制：${what}`,
  ephemeral: "所有人离开此房间后，链接和密钥即失效。",
};
