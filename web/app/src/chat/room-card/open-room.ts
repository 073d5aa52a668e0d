import { inviteWords } from "../../i18n/invite-words";
import type { Connection } from "../../state/app/connection.svelte";
import type { Page } from "../../state/app/page.svelte";
import type { Home } from "../../state/home/home.svelte";
import type { Navigation } from "../../state/room/navigation.svelte";
import type { Rooms } from "../../state/room/rooms.svelte";
import type { RoomAddress } from "../../text/room-address";
import { linkFragment } from "../../text/room-key";
import { pathOfRoom } from "../../text/room-name";

export interface Parts {
  readonly page: Page;
  readonly connection: Connection;
  readonly home: Home;
  readonly navigation: Navigation;
  readonly rooms: Rooms;
}

/** Whether this tab can show another room. A guest's call would end, and a token user would become somebody else. */
export function opensInPlace({ page, home, navigation }: Parts): boolean {
  const isOwnPage = window.parent === window && page.claims?.name === undefined;
  return home.open || (isOwnPage && !navigation.call);
}

/** Shows a room in this tab. Rejects if a signed-in user's invitation is refused. */
export async function openRoom(parts: Parts, address: RoomAddress): Promise<void> {
  const { connection, home } = parts;
  if (!home.open) return openAsGuest(parts, address);
  const from = home.view;
  if (address.token !== undefined) await connection.client?.lastingRooms.acceptInvitation(address.token);
  const hasMovedOn = home.view !== from;
  if (!hasMovedOn) home.show({ kind: "room", room: address.room });
}

/** A guest sees one room at a time, so they have to leave theirs. */
async function openAsGuest({ page, navigation, rooms }: Parts, { room, token }: RoomAddress): Promise<void> {
  if (navigation.room === room) return;
  const question = inviteWords(page.language.locale).leave(page.titles.of(room));
  if (!(await page.confirmation.ask(question)) || !(await rooms.confirmLeaving())) return;
  rooms.leave();
  const path = pathOfRoom(room) + linkFragment({ token });
  // A session keeps the invitation that it began with.
  const needsNewSession = token !== undefined || page.claims !== null;
  if (needsNewSession) return location.assign(path);
  history.pushState(null, "", path);
  rooms.syncFromUrl();
}
