import type { Account } from "@hubbub/client";
import type { Connection } from "../state/app/connection.svelte";
import type { Home } from "../state/home/home.svelte";
import type { Navigation } from "../state/room/navigation.svelte";
import type { Page } from "../state/app/page.svelte";
import type { Rooms } from "../state/room/rooms.svelte";
import { signedIn } from "../state/app/signed-in";
import type { VoiceClient } from "../state/app/voice-client";

interface Deps {
  page: Page;
  connection: Connection;
  home: Home;
}

/** The client to authenticate with. It need not be connected. */
export function authClient({ page, connection }: Pick<Deps, "page" | "connection">): VoiceClient {
  return connection.client ?? connection.open(page.name || "Hubbub");
}

/**
 * Signs in with `how`. A connected guest becomes the account without leaving their room; otherwise a connection is
 * opened. Nothing changes if the account is pending approval.
 */
export async function authenticate(
  deps: Deps,
  how: (accounts: VoiceClient["accounts"]) => Promise<Account>,
): Promise<Account> {
  const client = authClient(deps);
  const account = await how(client.accounts);
  const { connection, home, page } = deps;
  if (account.state === "active") {
    signedIn.remember(true); // the cookie is set, whether or not a connection follows
    if (client.state === "idle" || client.state === "closed") {
      // This client has dropped the tab's invitation. A new one presents it with the cookie, which redeems it.
      if (page.claims?.room !== undefined && page.claims.name === undefined) connection.close();
      await home.reconnect();
    } else connection.user = client.user ?? null;
    if (page.preferences.name === "") page.preferences.name = account.name;
  }
  return account;
}

/** Leaves the room, signs out and shows the lobby. */
export async function signOut({
  connection,
  navigation,
  rooms,
}: {
  connection: Connection;
  navigation: Navigation;
  rooms: Rooms;
}): Promise<void> {
  const { client } = connection;
  if (!client) return;
  if (navigation.place.kind === "room") rooms.leave();
  else navigation.session?.close();
  await client.accounts.signOut();
  connection.close();
  rooms.goHome();
}
