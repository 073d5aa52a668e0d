const { env } = process;

/** The roles that can be played in Firefox. */
export type Role = "viewer" | "sender";

function role(value: string | undefined): Role | undefined {
  if (!value) return undefined;
  if (value === "viewer" || value === "sender") return value;
  throw new Error(`IN_FIREFOX must be "viewer" or "sender", not "${value}"`);
}

function seconds(value: string | undefined): number {
  const parsed = Number(value || 20);
  if (!(parsed >= 5)) throw new Error(`DURATION must be at least 5 seconds, not "${value}"`);
  return parsed;
}

function address(value: string | undefined): string {
  if (!value) throw new Error("run this with `make measure WHAT=call-conditions`: it needs a network namespace");
  return value;
}

/** The options of a run, from the environment. `../README.md` describes them. */
export const settings = {
  direct: env.DIRECT !== "no",
  encrypted: env.ENCRYPTED === "yes",
  binary: env.BINARY || undefined,
  inFirefox: role(env.IN_FIREFOX),
  seconds: seconds(env.DURATION),
  /** A directory for a screenshot of each participant at the end of each case. */
  screenshots: env.SCREENSHOTS || undefined,
  /** The directory with the passage of `voice-quality`, which also gets its recordings. */
  recordings: env.RECORDINGS ?? "",
  /** The address of the namespace's interface, which carries all media. */
  mediaIP: address(env.HUBBUB_TEST_MEDIA_IP),
};
