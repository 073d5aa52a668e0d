/** Rooms that one is out of. */
export const ended = {
  testConnection: "Connection test",
  left: { title: "See you soon!", text: (room: string) => `You’ve left ${room}.` },
  removed: {
    title: "You were removed",
    text: (room: string) => `A host removed you from ${room}. You can rejoin if you still have access.`,
  },
  room_closed: { title: "This room was closed", text: (room: string) => `A host closed ${room}.` },
  revoked: {
    title: "Your invite was revoked",
    text: (room: string) => `Ask for a new invite to ${room}, or sign in if you have an account.`,
  },
  banned: {
    title: "You’re banned from this room",
    text: (room: string) => `A host banned you, or a guest on your network, from ${room}.`,
  },
  replaced: {
    title: "You joined from somewhere else",
    text: (room: string) => `${room} was opened in another tab or on another device.`,
  },
  room_full: {
    title: "This room is full",
    text: (room: string) => `${room} has reached its user limit. Try again later.`,
  },
  forbidden: {
    title: "You don’t have access",
    text: (room: string) => `You need an account or an invite to join ${room}.`,
  },
  locked: {
    title: "This room is locked",
    text: (room: string) => `No one can join ${room} until a host unlocks it.`,
  },
  expired: {
    title: "Your session has expired",
    text: () => "Reload the site that brought you here, and open the room from there again.",
  },
  unauthorized: {
    title: "You need an invite",
    text: () =>
      "This invite is missing or has expired, or its creator can’t invite people right now. Ask for a new one, or sign in if you have an account.",
  },
  key_required: {
    title: "You need the full link",
    text: (room: string) =>
      `${room} is end-to-end encrypted. Ask someone in the room for its link, which includes the key after “#k=”.`,
  },
  wrong_key: {
    title: "This link has the wrong key",
    text: (room: string) =>
      `This link is incomplete or outdated, or somebody else is using the name ${room} with another key. Ask for a new link, or start a room with another name.`,
  },
  key_changed: {
    title: "This room’s link was changed",
    text: (room: string) => `A host changed the link to ${room}. Ask someone in the room for the new one.`,
  },
  encryption_off: {
    title: "This server doesn’t allow encrypted rooms",
    text: (room: string) =>
      `Your link to ${room} is for an end-to-end encrypted room, and the server’s operator has turned those off.`,
  },
  not_encrypted: {
    title: "This room isn’t encrypted",
    text: (room: string) =>
      `Your link is for an end-to-end encrypted room, but an unencrypted one is using the name ${room}. Choose another name.`,
  },
  cannot_encrypt: {
    title: "This browser can’t join encrypted rooms",
    text: () => "Use the latest Chrome, Edge, Firefox or Safari, over https://.",
  },
  flooding: { title: "You’re being rate limited", text: () => "You were disconnected for sending too many requests." },
  idle: { title: "Still there?", text: (room: string) => `You were disconnected from ${room} due to inactivity.` },
  unavailable: { title: "Can’t reach the server", text: () => "The server may be restarting, or you may be offline." },
  error: { title: "Something went wrong", text: () => "Rejoining usually fixes it." },
  rejoin: "Rejoin",
  leftForRoom: (room: string, to: string) =>
    `You joined ${to} in another tab or on another device, so you left ${room}.`,
  leftForCall: (room: string) => `You joined a call in another tab or on another device, so you left ${room}.`,
  useHere: "Switch to this device",
  tryAgain: "Try again",
  otherRoom: "Join another room",
};
