/** The entry of the chunk with the protocol and media client, which the lobby does not need. */
export { Client } from "@hubbub/client";
