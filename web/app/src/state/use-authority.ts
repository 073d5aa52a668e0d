import type { Account, Action } from "@hubbub/client";
import { useConnection, usePeople } from "./context";

/**
 * Returns what the user may do to others. Call it during component initialization. The server names its reason where
 * the app cannot know the other user's rank, as for a token with `admin`.
 */
export function useAuthority() {
  const connection = useConnection();
  const people = usePeople();
  const may = (action: Action, user: string, room?: string) => connection.may(action, room, people.of(user)?.role);
  return {
    may,
    mayBanFromRoom: (user: string, room: string | undefined) => room !== undefined && may("moderate", user, room),
    /** Without a database there are no timeouts. */
    mayTimeOut: (user: string) => connection.userState !== undefined && may("time_out", user),
    /** Bots are deleted instead. */
    mayBanFromServer: (user: string) => !people.of(user)?.bot && may("manage_accounts", user),
    mayManage: ({ id, role }: Account) =>
      id !== connection.home?.account?.id && connection.may("manage_accounts", undefined, role),
  };
}
