import type { Dictionary } from "../i18n/en";
import { newcomerMessage } from "../text/newcomer";
import type { Entry } from "../text/timeline";

/** The status of a message that was not delivered, with the reason if the server has refused it. */
export function unsentMessage(
  { error = {}, uploads = [] }: Pick<Entry, "error" | "uploads">,
  { chat, account: { problem } }: Pick<Dictionary, "chat" | "account">,
): string {
  const { data = {}, reason, message = "" } = error;
  if (data["encryption"] === "name_mismatch") return chat.wrongName;
  if (uploads.some((upload) => upload.error)) return chat.failed; // each file shows its own reason
  if (data["blocked"]) return `${chat.failed} ${chat.refused}`;
  if (data["timeoutUntil"]) return `${chat.failed} ${problem.timedOut}`;
  if (data["newcomer"]) return `${chat.failed} ${newcomerMessage(error, problem)}`;
  return reason === "forbidden" ? `${chat.failed} ${problem.refused(message)}` : chat.failed;
}
