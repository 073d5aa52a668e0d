import type * as en from "../en/move-users";

export const moveUsers: typeof en.moveUsers = {
  move: "移至其他房间",
  moveEveryone: "将所有人移至其他房间",
  title: (name) => `将${name}移至…`,
  titleEveryone: "将所有人移至…",
  text: "对方将立即被移动，静音状态保持不变。",
  textEveryone: "除您以外的所有人将立即被移动，静音状态保持不变。",
  other: "其他房间",
  go: "移动",
  gone: (who, room) => `正在将${who}移至“${room}”。`,
  people: (n) => `${n} 人`,
  nobody: "这里没有其他人。",
  stayed: (who, why) => `无法移动${who}：${why}。`,
  notThere: (room, why) => `无法移至“${room}”：${why}。`,
  why: {
    banned: "对方已被该房间封禁",
    locked: "房间已锁定",
    full: "房间已满",
    encrypted: "无法将成员移入或移出加密房间",
    textOnly: "该房间仅限文字",
    old: "对方的应用版本过旧",
    gone: "对方刚刚离开",
    forbidden: "没有该房间的访问权限",
    other: "请重试",
  },
};
