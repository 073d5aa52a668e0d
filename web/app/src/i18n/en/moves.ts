/** The user is taken to another room. */
export const moves = {
  refused: (room: string) => `Couldn’t move you to ${room}, so you’re still here.`,
  /** `by` is empty for people who were quiet for long. */
  brought: (by: string, from: string) =>
    by ? `${by} moved you here from ${from}.` : `You were moved here from ${from} due to inactivity.`,
  movedTo: (by: string, room: string) =>
    by ? `${by} moved you to ${room}.` : `You were moved to ${room} due to inactivity.`,
  typingDropped: "The view changed while you were typing, so some keys were ignored. Click or press Esc to continue.",
  back: "Go back",
  screenStopped: "Your screen share has stopped.",
};

/** People who have not been there for long leave a room, if its hosts want that. */
