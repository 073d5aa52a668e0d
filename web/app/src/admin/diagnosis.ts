import type { LiveParticipant } from "@hubbub/client";

export type Cause = "lost" | "upload" | "download" | "delay";

/** The thresholds at which the server rates a connection as fair. */
const fairLoss = 0.03;
const fairRoundTrip = 250;

/** What is wrong with a connection. Upload loss comes first, because everyone else hears it. */
export function causesOf({ quality, lossUp, lossDown, roundTrip = 0 }: LiveParticipant): Cause[] {
  if (quality === "lost") return ["lost"];
  const found: [Cause, boolean][] = [
    ["upload", lossUp > fairLoss],
    ["download", lossDown > fairLoss],
    ["delay", roundTrip > fairRoundTrip],
  ];
  return found.filter(([, applies]) => applies).map(([cause]) => cause);
}
