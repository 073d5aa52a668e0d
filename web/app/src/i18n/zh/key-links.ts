import type * as en from "../en/key-links";

export const keyLinks: typeof en.keyLinks = {
  send: {
    title: "要发送房间密钥吗？",
    text: "此内容包含端到端加密房间的密钥，但它本身未端到端加密。服务器的运营者得到密钥后，可以阅读该房间的聊天记录并加入房间。如需邀请他人，请通过您信任的其他应用发送链接。",
    alternative: "去掉密钥后发送",
    yes: "仍然发送",
  },
  unencrypted: {
    title: (room) => `要不加密加入“${room}”吗？`,
    text: "此设备记得该房间已端到端加密，但此标签页没有它的密钥。如需保持加密，请取消并打开包含“#k=”的完整链接。否则服务器可以访问您的音频、视频和聊天。",
    yes: "不加密并加入",
  },
  exposed: "此链接被改动过，服务器已看到其中的密钥。如需私密交谈，请索取新链接。",
  incomplete: "此链接不完整。请索取房间的完整链接。",
  otherServer: (host) => `此链接属于 ${host}。请在浏览器的地址栏中打开。`,
  noMove: "无法将成员移动到端到端加密房间。他们需要该房间的链接。",
  notSent: "内容包含加密房间的密钥，未发送。",
};
