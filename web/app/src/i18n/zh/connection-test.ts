import type * as en from "../en/connection-test";

export const test: typeof en.test = {
  title: "网络检测",
  visitor: "访客",
  verdict: {
    running: "正在检测网络…",
    good: "网络正常，可以进行语音通话。",
    detour: "语音可用，但网络状况有待改善。",
    closed: "无法连接语音，请尝试以下方法：",
    away: "无法检测语音，原因如下：",
  },
  steps: {
    name: "服务器连接",
    certificate: "安全连接",
    websocket: "WebSocket 连接",
    clock: "设备时间",
    udp: "UDP 语音（最佳）",
    tcp: "TCP 语音",
    turn: "TURN 中继（受限网络）",
    fallback: "HTTPS 语音（无视频）",
    roundTrip: "延迟",
    loss: "丢包率",
  },
  skipped: "未检测",
  milliseconds: (n) => `${n} 毫秒`,
  seconds: (n) => (n === 0 ? "准确" : `相差 ${n} 秒`),
  sides: { you: "您的设备：", network: "您的网络：", server: "服务器：" },
  advice: {
    offline: "您未连接到互联网。",
    unreachable: "无响应。请联系服务器管理员，或稍后再试。",
    insecure: "没有 https:// 时，浏览器不会打开麦克风。管理员可以用 --domain 启动服务器。",
    uninvited: "请打开邀请链接后再检测，或先登录。",
    busy: "服务器繁忙，请稍后再试。",
    unsupported: "此浏览器不支持语音。请使用最新版 Chrome、Edge、Firefox 或 Safari，并停用屏蔽 WebRTC 的扩展。",
    missing: "未启用 TURN 中继。管理员可以通过 --turn-listen 启用；没有代理时也可使用 --domain。",
    wrong: "请让设备自动校准时间，否则邀请会过早或过晚失效。",
    slow: "延迟较高，语音可能滞后。请尝试关闭 VPN 或更换网络。",
    lossy: "声音可能断断续续。建议使用有线网络代替 Wi-Fi。",
  },
  websocketBlocked:
    "WebSocket 连接被阻止。请关闭 VPN 或过滤软件，或改用移动网络。如果所有人都无法连接，服务器的代理需要转发 WebSocket。",
  turnBlocked: "加密连接受到拦截检查，请更换网络。如果所有人都遇到此问题，则是服务器的代理所致，可使用 --turn-listen。",
  networkBlocks: (protocol, ports) =>
    `其他人可以通过此方式连接，因此是您的网络阻止了它。请网络管理员放行 ${protocol}${ports && `（端口 ${ports}）`}。`,
  serverBlocks: (protocol, ports) =>
    `尚无人通过此方式连接。请服务器管理员在防火墙和路由器中开放 ${protocol}${ports && ` 端口 ${ports}`}，使用隧道时还要设置 --media-ip。如果都已完成，则是您的网络阻止了它。`,
  again: "重新检测",
  copy: "复制结果",
  copied: "结果已复制。",
  copyFailed: "复制失败。",
};
