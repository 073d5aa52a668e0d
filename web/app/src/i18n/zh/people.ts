import type * as en from "../en/people";

export const people: typeof en.people = {
  marks: { guest: "访客", bot: "机器人", phone: "电话", stream: "推流" },
  marked: (name, note) => `${name}（${note}）`,
  guestHint: "没有账户，任何人都可以使用这个名字。",
  mention: "提及",
  moderation: "管理",
  hints: {
    role: "主持人可管理房间，听众不能发言。",
    mute: "对方可以自行取消静音。",
    serverMute: "只有主持人可以解除。",
    serverUnmute: "允许对方再次在此发言。",
    move: "将对方带到另一个房间。",
    remove: "对方会离开，但可以重新加入。",
    changeLink: "旧链接将失效。",
    timeout: "一段时间内不能发言或发消息。",
    ban: "对方无法再回来。",
    block: "仅对您隐藏对方。",
  },
  search: "搜索成员",
  roles: { owner: "所有者", moderator: "管理员" },
  found: (count) => `找到 ${count} 人`,
  invisible: "隐身",
  invisibleHint: "除了在语音房间中，您会显示为离线。",
  locked: "由更高级别的成员设置，您无法撤销。",
  noMatch: "未找到成员。",
  failed: "无法加载成员列表。",
};
