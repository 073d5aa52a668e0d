import type * as en from "../en/ends";

export const ended: typeof en.ended = {
  testConnection: "网络检测",
  left: { title: "下次见！", text: (room) => `您已离开“${room}”。` },
  removed: { title: "您已被移出房间", text: (room) => `主持人已将您移出“${room}”。如果仍有访问权限，您可以重新加入。` },
  room_closed: { title: "房间已关闭", text: (room) => `主持人已关闭“${room}”。` },
  revoked: { title: "您的邀请已被撤销", text: (room) => `请索取“${room}”的新邀请；如有账户，也可以登录。` },
  banned: { title: "您已被此房间封禁", text: (room) => `“${room}”的主持人封禁了您或与您同一网络的访客。` },
  replaced: { title: "您已在别处加入", text: (room) => `“${room}”已在另一个标签页或设备上打开。` },
  room_full: { title: "房间已满", text: (room) => `“${room}”已达人数上限，请稍后再试。` },
  forbidden: { title: "您没有访问权限", text: (room) => `需要账户或邀请才能加入“${room}”。` },
  locked: { title: "房间已锁定", text: (room) => `“${room}”暂时无法加入，需由主持人解锁。` },
  expired: { title: "会话已过期", text: () => "请刷新您原先访问的网站，再从那里重新打开房间。" },
  unauthorized: {
    title: "需要邀请",
    text: () => "邀请无效、已过期，或其创建者目前无权邀请他人。请索取新的邀请，或登录已有账户。",
  },
  key_required: {
    title: "需要完整链接",
    text: (room) => `“${room}”已端到端加密。请向房间成员索取完整链接，其中“#k=”之后是密钥。`,
  },
  wrong_key: {
    title: "链接中的密钥不正确",
    text: (room) =>
      `此链接不完整或已过时，或有人正以另一个密钥使用“${room}”这个名称。请索取新的链接，或换个名称创建房间。`,
  },
  key_changed: {
    title: "此房间的链接已更换",
    text: (room) => `主持人更换了“${room}”的链接。请向房间成员索取新链接。`,
  },
  encryption_off: {
    title: "此服务器不允许加密房间",
    text: (room) => `您的“${room}”链接用于端到端加密房间，但服务器的运营者已关闭此功能。`,
  },
  not_encrypted: {
    title: "此房间未加密",
    text: (room) => `您的链接用于端到端加密房间，但名称“${room}”已被未加密的房间占用。请换一个名称。`,
  },
  cannot_encrypt: {
    title: "此浏览器无法加入加密房间",
    text: () => "请通过 https:// 使用最新版的 Chrome、Edge、Firefox 或 Safari。",
  },
  flooding: { title: "操作过于频繁", text: () => "请求过多，连接已断开。" },
  idle: { title: "您还在吗？", text: (room) => `由于长时间未活动，您已离开“${room}”。` },
  unavailable: { title: "无法连接服务器", text: () => "服务器可能正在重启，或您的网络已断开。" },
  error: { title: "出错了", text: () => "重新加入通常可以解决。" },
  rejoin: "重新加入",
  leftForRoom: (room, to) => `您在另一个标签页或设备上加入了“${to}”，已离开“${room}”。`,
  leftForCall: (room) => `您在另一个标签页或设备上加入了通话，已离开“${room}”。`,
  useHere: "切换到此设备",
  tryAgain: "重试",
  otherRoom: "加入其他房间",
};
