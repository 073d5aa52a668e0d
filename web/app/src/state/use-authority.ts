import { Authority } from "./authority";
import { useConnection, useHome, useOptionalRoomPart, usePeople } from "./context";

/** Returns what the user may do to others. Call it during component initialization. */
export function useAuthority(): Authority {
  const connection = useConnection();
  const home = useHome();
  const people = usePeople();
  const roomInfo = useOptionalRoomPart("roomInfo");
  const permissions = useOptionalRoomPart("permissions");
  const hostsJoined = (room: string) => roomInfo()?.name === room && !roomInfo()?.inCall && permissions()?.mayModerate;
  return new Authority({
    role: () => home.account?.role,
    admin: () => connection.isAdmin,
    timedOut: () => connection.userState?.timeoutUntil !== undefined,
    hosts: (room) => home.mayManage(room) || hostsJoined(room) === true,
    excludesModerators: (room) => home.excludesModerators(room),
    profileOf: (user) => people.of(user),
  });
}
