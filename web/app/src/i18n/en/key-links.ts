export const keyLinks = {
  send: {
    title: "Send this room’s key?",
    text: "This contains the key of an end-to-end encrypted room, and isn’t end-to-end encrypted itself. With the key, whoever runs the server can read that room’s chat and join it. To invite someone, send the link in another app that you trust.",
    alternative: "Send without key",
    yes: "Send anyway",
  },
  unencrypted: {
    title: (room: string) => `Join ${room} without encryption?`,
    text: "This device knows the room as end-to-end encrypted, but this tab doesn’t have its key. To keep it encrypted, cancel and open the full link, which includes “#k=”. Otherwise the server can access your audio, video and chat.",
    yes: "Join without encryption",
  },
  exposed: "This link was altered, so the server has seen its key. For a private conversation, ask for a new link.",
  incomplete: "This link is incomplete. Ask for the room’s full link.",
  otherServer: (host: string) => `This link is for ${host}. Open it in your browser’s address bar.`,
  noMove: "People can’t be moved to an end-to-end encrypted room. They need its link.",
  notSent: "Not sent, because it contains the key of an encrypted room.",
};
