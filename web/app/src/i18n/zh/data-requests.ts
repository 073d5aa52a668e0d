import type { dataRequests as en } from "../en/data-requests";

const count = (n: number) => n.toLocaleString("zh-CN");

export const dataRequests: typeof en = {
  password: "您的密码",
  gone: "该账户已不存在。",
  export: {
    action: "导出数据",
    title: (name) => `导出 ${name} 的数据？`,
    text: "您将获得与其本人可下载的相同的 ZIP 文件，其中包含个人资料、设备、IP 地址、文件、举报以及其发送的所有消息（包括私信）。此次导出会记入审核日志。",
    yes: "下载",
    done: "已开始下载。",
  },
  remove: {
    action: "删除账户",
    title: (name) => `删除 ${name} 的账户？`,
    text: "该用户将在所有设备上退出登录，其个人资料、角色、消息、私信、回应、文件和录音将对所有人删除。此操作无法撤销。",
    yes: "删除账户",
    done: (name) => `已删除 ${name} 的账户。`,
  },
  retention: {
    label: "消息保留期限",
    logged: "消息保留期限：",
    hint: "适用于所有房间、私信和群聊，包括其中的文件和录音。房间可以设置更短的期限。",
    never: "永久",
    period: (days) => (days % 365 === 0 ? `${days / 365} 年` : `${days} 天`),
    title: (period) => `删除所有超过 ${period}的消息？`,
    now: (messages, files, size) =>
      files > 0
        ? `将立即删除 ${count(messages)} 条消息和 ${count(files)} 个文件（${size}）。`
        : `将立即删除 ${count(messages)} 条消息。`,
    nothingNow: "目前还没有超过此期限的消息。",
    text: (now) =>
      `${now}此后，消息到期即对所有人删除，包括置顶消息和私信，以及其中的文件、录音和转写文稿。此操作无法撤销。`,
    yes: "删除并保存",
    notice: (period) => `此服务器上的消息会在 ${period}后删除。`,
    serverLimit: (period) => `服务器上限（${period}）`,
  },
  audit: {
    since: "开始日期",
    until: "结束日期",
    backwards: "结束日期早于开始日期。",
    csv: "导出 CSV",
    jsonl: "导出 JSON Lines",
  },
};
