import { plural } from "./plural";

/** Confirmation dialogs. Each text states the consequence, or what will be lost. */
export const confirm = {
  shortenRetention: {
    title: (room: string) => `Delete older messages in ${room}?`,
    text: (days: number) =>
      `All messages, files and recordings older than ${plural(days, "day", "days")} will be deleted for everyone, now and from then on. This can’t be undone.`,
    yes: "Delete and save",
  },
  disableRetention: {
    title: (room: string) => `Delete all messages in ${room}?`,
    text: "All messages, files and recordings in this room will be deleted for everyone now, and new messages won’t be stored. This can’t be undone.",
    yes: "Delete and save",
  },
  deleteRoom: {
    title: (room: string) => `Delete ${room}?`,
    text: "Its messages, files, recordings, sounds, roles, bans and audit log will be deleted for everyone. This can’t be undone.",
    yes: "Delete room",
  },
  removeMember: {
    title: (name: string) => `Remove ${name} from this private room?`,
    text:
      "They will lose access to the room and its messages, files and recordings until they are added or invited " +
      "again, unless a group gives them a role here. Earlier invite links no longer admit their account, but still admit anyone as a guest.",
    yes: "Remove",
  },
  leavePrivateRoom: {
    title: "Leave this private room?",
    text: "You will lose access to the room and its messages, files and recordings. Your invites and links to it stop working. Only a host can add you again.",
    yes: "Leave room",
  },
  leaveOpenRoom: {
    title: "Leave this room?",
    text: "You give up your own role here, and the links that need it stop working. The room isn’t private, so it stays in your list. You can mute it.",
    yes: "Leave room",
  },
  giveUpHost: {
    title: "Give up your host role?",
    text: "You will no longer be able to manage this room. Your invites and links that need the role stop working. Only another host or a moderator can make you a host again.",
    yes: "Give up role",
  },
  leaveGroup: {
    title: "Leave this group?",
    text: "You will lose access to its messages and files. After a day, a member can add you again.",
    textLast:
      "You are its last member, so the group will be deleted with all its messages and files. This can’t be undone.",
    yes: "Leave group",
  },
  deleteMessage: {
    title: "Delete this message?",
    text: "It will be deleted for everyone. This can’t be undone.",
    textWithFiles: "The message and its attachments will be deleted for everyone. This can’t be undone.",
    yes: "Delete",
  },
  deleteRecording: {
    title: "Delete this recording?",
    text: "The audio of all speakers will be deleted for everyone. This can’t be undone.",
    yes: "Delete",
  },
  removePreview: {
    title: "Remove the link preview?",
    text: "The preview will be removed for everyone. The message and its link stay.",
    yes: "Remove",
  },
  deleteSound: {
    title: (name: string) => `Delete “${name}”?`,
    text: "The sound will be deleted from this room’s soundboard for everyone. This can’t be undone.",
    yes: "Delete",
  },
  resetBotToken: {
    title: (name: string) => `Reset ${name}’s token?`,
    text: "The current token will stop working, and the bot will be offline until you give it the new one. This can’t be undone.",
    yes: "Reset token",
  },
  revokeBotToken: {
    title: (name: string) => `Revoke ${name}’s token?`,
    text: "The token will stop working, and the bot will be offline until you create a new one. This can’t be undone.",
    yes: "Revoke token",
  },
  revokeLink: {
    title: "Revoke this link?",
    text: (link: string) => `The link (${link}) will stop working for everyone who has it. This can’t be undone.`,
    yes: "Revoke link",
  },
  removePasskey: {
    title: (name: string) => `Remove the passkey “${name}”?`,
    text: "You will no longer be able to sign in with it. This can’t be undone.",
    yes: "Remove passkey",
  },
  removeIdentity: {
    title: (name: string) => `Disconnect ${name}?`,
    text: "You will no longer be able to sign in to this account with it.",
    yes: "Disconnect",
  },
  signOutDevice: {
    title: (device: string) => `Sign out ${device}?`,
    text: "That device will be disconnected from any room or call, and will get no notifications until you sign in on it again.",
    yes: "Sign out",
  },
  removePicture: {
    title: "Remove your avatar?",
    text: "Your avatar will be deleted from the server. This can’t be undone.",
    yes: "Remove avatar",
  },
  disableAccount: {
    title: (name: string) => `Disable ${name}’s account?`,
    text: "They will be signed out on all devices and can’t sign in until the account is enabled again. Their messages stay.",
    yes: "Disable account",
  },
  rejectAccount: {
    title: (name: string) => `Reject ${name}?`,
    text: "Their account will be disabled, and they can’t sign in until it is enabled.",
    yes: "Reject",
  },
  deleteAccount: {
    title: "Delete your account?",
  },
  unknownCommand: {
    title: (command: string) => `Unknown command ${command}`,
    text: "If you send it as a message, everyone in this chat can read it.",
    textTo: (name: string) => `If you send it as a message, it goes to ${name} as you typed it.`,
    whisperHint: " To message one person privately, use /w.",
    unavailable: (command: string) => `${command} isn’t available here`,
    yes: "Send as message",
  },
  moveToNewRoom: {
    title: (room: string) => `Move to a new room, “${room}”?`,
    text: "No room with this name was found. Check the spelling, or continue to create an empty temporary room.",
    yes: "Create and move",
  },
  joinRecorded: {
    title: (room: string) => `${room} is being recorded`,
    text: "If you join, what you say will be in the recording.",
    yes: "Join",
  },
  leaveRecording: {
    title: "Stop recording before you leave?",
    text: "No one else in the room can stop the recording. If you keep it running, it continues until everyone has left.",
    alternative: "Leave and keep recording",
    yes: "Stop and leave",
  },
};
