import type { readers as en } from "../en/readers";

const admits = {
  link: "服务器上的所有人以及持有链接的人都可以查看。",
  members: "所有服务器成员都可以查看。",
  invited: "只有被添加或受邀的人可以查看。",
};

function keeps(days: number): string {
  if (days === 0) return "消息不会保留。";
  return days < 0 ? "消息将永久保留。" : `消息保留 ${days} 天。`;
}

export const readers: typeof en = {
  added: (by, name) => `${by} 添加了 ${name}，对方可以查看这里的所有消息。`,
  removed: (by, name) => `${by} 移除了 ${name}。`,
  joined: (by) => `${by} 通过邀请加入，可以查看这里的所有消息。`,
  left: (by) => `${by} 退出了房间。`,
  group_added: (by, name) => `${by} 添加了用户组 ${name}，其成员可以查看这里的所有消息。`,
  group_removed: (by, name) => `${by} 移除了用户组 ${name}。`,
  enter: (by, _, { enter = "link" }) => `${by} 更改了此房间的加入范围。${admits[enter]}`,
  moderators_excluded: (by) => `${by} 已将此房间设为不对管理员开放。`,
  moderators_admitted: (by) => `${by} 已将此房间向管理员开放。`,
  promoted: (by, _, { enter = "link", keep = 0, keptChat }) =>
    `${by} 已将此房间设为永久房间，此前的消息${keptChat ? "已" : "未"}保留。${admits[enter]}${keeps(keep)}`,
};
