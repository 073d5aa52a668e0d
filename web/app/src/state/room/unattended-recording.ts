import type { LastingRoom, Participant } from "@hubbub/client";

type Present = Pick<Participant, "role" | "user">;

/** Whether `others` remain in a recorded room and none of them is known to be allowed to stop the recording. */
export function isUnattended(
  others: readonly Present[],
  mayRecord: LastingRoom["record"] | undefined,
  hasAccount: (user: string) => boolean,
): boolean {
  const mayStop = ({ role, user }: Present) =>
    role === "host" || (role === "speaker" && (mayRecord === "all" || (mayRecord === "members" && hasAccount(user))));
  return others.length > 0 && !others.some(mayStop);
}
