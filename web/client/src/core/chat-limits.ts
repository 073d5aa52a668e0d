/** The server's default and maximum for `history`. */
export const PAGE = 200;
/** How many messages, and how many captions of an encrypted room, are remembered to recognize a repeat. */
export const MAX_REMEMBERED = 20_000;
