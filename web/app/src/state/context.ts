import { createContext } from "svelte";
import type { Calls } from "./room/calls.svelte";
import type { Connection } from "./app/connection.svelte";
import type { Home } from "./home/home.svelte";
import type { Navigation } from "./room/navigation.svelte";
import type { Notifications } from "./home/notifications.svelte";
import type { Page } from "./app/page.svelte";
import type { RoomParts } from "./room/parts";
import type { People } from "./app/people.svelte";
import type { Rooms } from "./room/rooms.svelte";

// Call `use…` during component initialization.
export const [usePage, providePage] = createContext<Page>();
export const [useConnection, provideConnection] = createContext<Connection>();
export const [useNavigation, provideNavigation] = createContext<Navigation>();
export const [usePeople, providePeople] = createContext<People>();
export const [useHome, provideHome] = createContext<Home>();
export const [useNotifications, provideNotifications] = createContext<Notifications>();
export const [useCalls, provideCalls] = createContext<Calls>();
export const [useRooms, provideRooms] = createContext<Rooms>();

const [useRoomParts, provideRoomParts] = createContext<() => RoomParts | null>();
export { provideRoomParts };

/**
 * Returns a reactive getter for one part of the joined room or call, as in `$derived.by(useRoomPart("voice"))`. It
 * follows a move to another room. After leaving it retains the last part, for handlers that are still pending.
 */
export function useRoomPart<Name extends keyof RoomParts>(name: Name): () => RoomParts[Name] {
  const current = useRoomParts();
  const initial = current();
  if (!initial) throw new Error(`useRoomPart("${name}") needs a joined room or call`);
  let parts = initial;
  return () => (parts = current() ?? parts)[name];
}

/**
 * Like `useRoomPart`, for components that are also shown outside a room or call. There the part is undefined. Code that
 * may run after its component is destroyed calls the getter itself, since a `$derived` is stale by then.
 */
export function useOptionalRoomPart<Name extends keyof RoomParts>(name: Name): () => RoomParts[Name] | undefined {
  const current = useRoomParts();
  return () => current()?.[name];
}
