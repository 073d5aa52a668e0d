import type { HubbubError, Reports, ReportSubject } from "@hubbub/client";

/**
 * Reports a message or a user. If the server does not have the message, or the user in that conversation, it reports
 * the user with less context. Resolves to whether the report has the message.
 */
export async function sendReport(
  reports: Pick<Reports, "send">,
  user: string,
  subject: ReportSubject,
  reason: string,
): Promise<boolean> {
  try {
    await reports.send({ ...subject, user }, reason);
    return subject.seq !== undefined;
  } catch (error) {
    const { seq, conversation } = subject;
    if ((error as HubbubError).reason !== "not_found" || (seq ?? conversation) === undefined) throw error;
    return sendReport(reports, user, seq !== undefined && conversation !== undefined ? { conversation } : {}, reason);
  }
}
