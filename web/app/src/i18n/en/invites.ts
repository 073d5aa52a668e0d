/** Invite links, and the cards that show them in a chat. */
export const invites = {
  forMembers: "Server members can use this link. People without an account need a guest link.",
  newLink: "New link",
  open: "Open",
  empty: "No one is in voice",
  textRoom: "Text room",
  inVoice: (names: string, others: number) => `In voice: ${names}${others > 0 ? ` +${others}` : ""}`,
  states: {
    unknown: "Room on this server",
    invalid: "This invite is no longer valid",
    forbidden: "You don’t have access",
    locked: "This room is locked",
    full: "This room is full",
  },
  leave: (room: string) => ({
    title: `Open ${room}?`,
    text: "You’ll leave the room that you’re in.",
    yes: "Leave and open",
  }),
};
