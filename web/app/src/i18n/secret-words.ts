import type { Locale } from "./language.svelte";

const en = {
  title: "Send this secret link?",
  pairing: "This is a push-to-talk pairing link. Anyone who reads it can unmute you. Paste it only into hubbub-ptt.",
  sign_in: "This contains a personal access token. Anyone who reads it can sign in as its owner.",
  yes: "Send anyway",
};

const zh: typeof en = {
  title: "要发送这个私密链接吗？",
  pairing: "这是按键说话的配对链接，任何看到它的人都能解除您的静音。请只把它粘贴到 hubbub-ptt 中。",
  sign_in: "此内容包含个人访问令牌，任何看到它的人都能以其所有者的身份登录。",
  yes: "仍然发送",
};

/** Loaded when a secret is about to be sent. */
export function secretWords(locale: Locale): typeof en {
  return locale === "zh-CN" ? zh : en;
}
