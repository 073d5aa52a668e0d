import type { invites as en } from "../en/invites";

export const invites: typeof en = {
  forMembers: "服务器成员可以使用此链接。没有账户的人需要访客链接。",
  newLink: "新建链接",
  open: "打开",
  empty: "语音中暂无人",
  textRoom: "文字房间",
  inVoice: (names, others) => `语音中：${names}${others > 0 ? ` +${others}` : ""}`,
  states: {
    unknown: "此服务器上的房间",
    invalid: "此邀请已失效",
    forbidden: "您没有访问权限",
    locked: "此房间已锁定",
    full: "此房间已满",
  },
  leave: (room) => ({
    title: `打开 ${room}？`,
    text: "您将离开当前所在的房间。",
    yes: "离开并打开",
  }),
};
