import type * as en from "../en/cleanup";

export const cleanup: typeof en.cleanup = {
  members: {
    sort: "排序方式",
    orders: { login: "用户名", joined: "加入时间", invite: "邀请" },
    joined: (ago) => `${ago}加入`,
    invite: (code) => `邀请 ${code}`,
    created: (ago, by) => (by ? `${ago}由 ${by} 创建` : `${ago}创建`),
    suspected: "疑似规避封禁",
    noInvite: "无邀请记录",
    select: (name) => `选择 ${name}`,
    selectAll: "全选",
    selected: (count) => `已选择 ${count} 人`,
    clear: "取消选择",
  },
  reset: {
    yes: "重置个人资料",
    title: (name) => `重置 ${name} 的个人资料？`,
    text: "对方的显示名称将改为其用户名，头像和简介将被移除。",
  },
  ban: {
    title: (count) => `在整个服务器封禁 ${count} 位成员？`,
    names: (names, count) => names.join("、") + (count > names.length ? ` 等 ${count} 人` : ""),
    text: "这些账户将被停用，并在所有设备上退出登录。可在“服务器设置”的“封禁”中重新启用。",
    purgeRoom: "对方在此房间的消息和文件，以及其在此房间的所有表情回应，将被永久删除。",
    purgeServer:
      "对方在房间和群组中的消息和文件、其所有表情回应，以及无人回复的对话，将被永久删除。其显示名称、头像和简介将被重置。",
    done: (count) => `已封禁 ${count} 位成员。`,
  },
  reactions: {
    view: "查看表情回应",
    title: "表情回应",
    none: "没有表情回应。",
    others: (count) => `另有 ${count} 人`,
    unknown: "未知用户",
    remove: "移除",
    removeEmoji: (emoji) => `移除所有 ${emoji} 回应`,
    removeOne: (emoji, name) => `移除 ${name} 的 ${emoji}`,
    removeAll: "移除所有表情回应",
  },
  privacy: {
    refuseDirect: "允许任何人给我发私信",
    refuseDirectHint: "关闭后，只有您发过私信的人、管理员和机器人能给您发私信。",
    refuseGroups: "允许任何人将我加入群组",
    refuseGroupsHint: "关闭后，只有管理员和机器人能添加您。您已加入的群组不受影响。",
  },
  lastHost: "您是唯一的主持人。请先将他人设为主持人，或删除此房间。",
};
