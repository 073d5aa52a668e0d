import { plural } from "./plural";

/** Who can read a room, and the ways into it. */
export const access = {
  title: "Access",
  summary: {
    guests: "Anyone with this room’s address can read it and listen, even without an account.",
    accounts: "Everyone with an account can read this room and listen, and so can the guests below.",
    listed: "Only the people below, and anyone with one of these links, can read this room or listen.",
    unlisted:
      "The people below, and anyone with one of these links or an unlisted invite, can read this room or listen.",
  },
  unlisted:
    "Invites from before v0.2.0 or from the command line may still work, and aren’t listed until their next use. To end them, choose “Revoke all guest invites”.",
  tokens: "Whoever runs the server can also let people in with an API key.",
  ways: "Invites and links",
  noWays: "No invites or links.",
  kinds: {
    invitation: "Guest invite",
    sign_up_link: "Server invite",
    listen_link: "Listen link",
    stream_key: "Stream key",
    pin: "Dial-in PIN",
  },
  gives: {
    invitation: "Its guests are disconnected, and can’t come back with it. Members who accepted it stay.",
    sign_up_link: "It will still create accounts, but won’t add them to this room.",
    listen_link: "Everyone who listens with it is disconnected.",
    stream_key: "Its stream ends.",
    pin: "Callers who are in the room stay.",
  },
  named: (kind: string, name: string) => `${kind} “${name}”`,
  inRoom: (kind: string, room: string) => `${kind} · ${room}`,
  by: (name: string) => `by ${name}`,
  uses: (n: number) => (n === 0 ? "not used yet" : plural(n, "use", "uses")),
  lastUse: (when: string) => `last used ${when}`,
  suspended: "Suspended",
  suspendedHint: "Its creator has a new password, was banned, or may no longer create it.",
  ownersOnly: "Only an owner can revoke it",
  revokeTitle: (kind: string) => `Revoke ${kind}?`,
  revokeAll: "Revoke all guest invites",
  allInvites: "all guest invites",
  revokeAllText:
    "All guests are disconnected. This includes invites that aren’t listed because nobody has used them since an upgrade, or because they came from the command line.",
  unsaved: "Revoked. The database is down, so check again after the server’s next restart.",
  readers: (n: number) => `People with access (${n})`,
  reasons: {
    link: "Guest with an invite",
    token: "Signed in through an app with an API key",
    present: "In the room now",
    bot: "Bots can enter rooms that aren’t private",
  },
  inactive: "Once their account is approved or enabled",
  ranks: { moderator: "Server moderator", owner: "Server owner" },
  group: (name: string) => `In the group ${name}`,
  came: (kind: string, by: string) => `${kind} by ${by}`,
  removeName: (name: string) => `Remove ${name}`,
  remove: "Remove",
  exclude: "Keep server moderators out",
  excludeHint: "They’ll need to be added like other members. Owners always have access.",
  keep: "Links to keep",
  all: "Select all",
  narrowTitle: (room: string) => `Limit who can join ${room}?`,
  narrowText:
    "Earlier invites and links stop working, except those that you keep. Guests who came by an invite stay only if you keep it, even those in voice. A dial-in PIN is replaced.",
  excludeText:
    "Server moderators lose their rank in this room, and only those who were added to it stay. Their links, stream keys and PINs stop working. Those that you keep become yours.",
  locksOut: "You will lose access too, because you have no role of your own in this room. To stay, add yourself first.",
  stay: "People who keep access",
  stayHint:
    "Untick anyone you want to remove. Their links stop working, even those that you keep. Those who are only in voice hear it and see new messages until they leave.",
  stayPartial: "There are more, listed under Access.",
  disconnect: (name: string) => ({
    title: `Remove ${name} from voice?`,
    text: "They are disconnected. They can come back if they have a working invite or PIN.",
    yes: "Remove",
  }),
  demote: (name: string, role: string) => ({
    title: `Change the role of ${name}?`,
    text: `Their new role: ${role}. They lose the rights of their present one.`,
    yes: "Change role",
  }),
  roleIssued: "Invites and links that need their role stop working. Those that you keep become yours.",
  earlierLink: "The earlier link still works.",
  passwordHint:
    "A new password turns off these invites and links. Keep only those that you recognize. Invites that aren’t listed here end too.",
  banIssued: "Their invites and links stop working. Those that you keep become yours.",
  alsoRevoke: "Also revoke",
  banKnown: "They could come back with these.",
  privateRoom: "This room is private. Members need an account. A guest link works for anyone who gets it.",
  guestLink: "Create guest link",
  readsHistory: "They can read all earlier messages. Hosts can revoke the link in the room’s settings.",
  tooMany: "This room has too many invites. Revoke some under Access in its settings.",
};
