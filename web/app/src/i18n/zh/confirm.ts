import type * as en from "../en/confirm";

export const confirm: typeof en.confirm = {
  shortenRetention: {
    title: (room) => `删除“${room}”中较早的消息？`,
    text: (days) => `超过 ${days} 天的所有消息、文件和录音将立即对所有人删除，今后也会如此。此操作无法撤销。`,
    yes: "删除并保存",
  },
  disableRetention: {
    title: (room) => `删除“${room}”中的所有消息？`,
    text: "此房间的所有消息、文件和录音将立即对所有人删除，新消息也不再保存。此操作无法撤销。",
    yes: "删除并保存",
  },
  deleteRoom: {
    title: (room) => `删除“${room}”？`,
    text: "其中的消息、文件、录音、音效、角色、封禁和审核日志将对所有人删除。此操作无法撤销。",
    yes: "删除房间",
  },
  removeMember: {
    title: (name) => `将 ${name} 移出此私密房间？`,
    text:
      "在被重新添加或邀请之前，对方将无法访问此房间及其消息、文件和录音，除非其所在群组在此拥有角色。" +
      "之前的邀请链接对其账户不再有效，但任何人仍可用它以访客身份加入。",
    yes: "移出",
  },
  leavePrivateRoom: {
    title: "退出此私密房间？",
    text: "您将无法访问此房间及其消息、文件和录音。您为它创建的邀请和链接将失效。只有主持人能重新添加您。",
    yes: "退出房间",
  },
  leaveOpenRoom: {
    title: "退出此房间？",
    text: "您将放弃自己在此房间的角色，依赖该角色的链接将失效。此房间不是私密房间，因此仍会留在列表中。您可以将它设为免打扰。",
    yes: "退出房间",
  },
  giveUpHost: {
    title: "放弃主持人角色？",
    text: "您将无法再管理此房间。依赖此角色的邀请和链接将失效。只有其他主持人或管理员能恢复您的主持人角色。",
    yes: "放弃角色",
  },
  leaveGroup: {
    title: "退出此群组？",
    text: "您将无法访问其中的消息和文件。一天后，群组成员才能重新添加您。",
    textLast: "您是最后一位成员，退出后群组及其所有消息和文件都将被删除。此操作无法撤销。",
    yes: "退出群组",
  },
  deleteMessage: {
    title: "删除这条消息？",
    text: "它将对所有人删除。此操作无法撤销。",
    textWithFiles: "这条消息及其附件将对所有人删除。此操作无法撤销。",
    yes: "删除",
  },
  deleteRecording: {
    title: "删除这段录音？",
    text: "所有发言者的音频将对所有人删除。此操作无法撤销。",
    yes: "删除",
  },
  removePreview: {
    title: "移除链接预览？",
    text: "预览将对所有人移除，消息和链接会保留。",
    yes: "移除",
  },
  deleteSound: {
    title: (name) => `删除“${name}”？`,
    text: "此音效将从房间的音效板中对所有人删除。此操作无法撤销。",
    yes: "删除",
  },
  resetBotToken: {
    title: (name) => `重置 ${name} 的令牌？`,
    text: "当前令牌将失效，机器人在使用新令牌之前将保持离线。此操作无法撤销。",
    yes: "重置令牌",
  },
  revokeBotToken: {
    title: (name) => `撤销 ${name} 的令牌？`,
    text: "令牌将失效，机器人在您创建新令牌之前将保持离线。此操作无法撤销。",
    yes: "撤销令牌",
  },
  revokeLink: {
    title: "撤销此链接？",
    text: (link) => `此链接（${link}）将对所有持有者失效。此操作无法撤销。`,
    yes: "撤销链接",
  },
  removePasskey: {
    title: (name) => `移除通行密钥“${name}”？`,
    text: "您将无法再用它登录。此操作无法撤销。",
    yes: "移除通行密钥",
  },
  removeIdentity: {
    title: (name) => `解除与 ${name} 的关联？`,
    text: "您将无法再通过它登录此账户。",
    yes: "解除关联",
  },
  signOutDevice: {
    title: (device) => `让 ${device} 退出登录？`,
    text: "该设备将断开所在的房间或通话，在您重新登录之前也不会收到通知。",
    yes: "退出登录",
  },
  removePicture: {
    title: "移除您的头像？",
    text: "头像将从服务器上删除。此操作无法撤销。",
    yes: "移除头像",
  },
  disableAccount: {
    title: (name) => `停用 ${name} 的账户？`,
    text: "对方将在所有设备上退出登录，账户重新启用之前无法登录。对方的消息会保留。",
    yes: "停用账户",
  },
  rejectAccount: {
    title: (name) => `拒绝 ${name}？`,
    text: "对方的账户将被停用，启用之前无法登录。",
    yes: "拒绝",
  },
  deleteAccount: {
    title: "删除您的账户？",
  },
  unknownCommand: {
    title: (command) => `未知命令 ${command}`,
    text: "如果作为消息发送，此聊天中的所有人都能看到。",
    textTo: (name) => `如果作为消息发送，它将原样发给 ${name}。`,
    whisperHint: "如需私聊，请使用 /w。",
    unavailable: (command) => `此处无法使用 ${command}`,
    yes: "作为消息发送",
  },
  moveToNewRoom: {
    title: (room) => `移到新房间“${room}”？`,
    text: "没有找到这个名称的房间。请检查拼写，或继续以创建一个空的临时房间。",
    yes: "创建并移动",
  },
  joinRecorded: {
    title: (room) => `“${room}”正在录制`,
    text: "加入后，您的发言将被录制。",
    yes: "加入",
  },
  leaveRecording: {
    title: "离开前停止录制？",
    text: "房间里的其他人都无法停止录制。如果继续录制，它将持续到所有人离开。",
    alternative: "离开并继续录制",
    yes: "停止并离开",
  },
};
