import type * as en from "../en/moves";

export const moves: typeof en.moves = {
  refused: (room) => `无法移至“${room}”，您仍在当前房间。`,
  brought: (by, from) => (by ? `${by}已将您从“${from}”移至此房间。` : `由于长时间未活动，您已从“${from}”移至此房间。`),
  movedTo: (by, room) => (by ? `${by}已将您移至“${room}”。` : `由于长时间未活动，您已被移至“${room}”。`),
  typingDropped: "输入时页面已切换，部分输入已被忽略。请点击或按 Esc 继续。",
  back: "返回",
  screenStopped: "您的屏幕共享已停止。",
};
