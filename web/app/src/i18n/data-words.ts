import { dataRequests as en } from "./en/data-requests";
import { dataRequests as zh } from "./zh/data-requests";

export const dataWords = (locale: string): typeof en => (locale === "zh-CN" ? zh : en);

/** Says after how long the server deletes messages (`Home.retentionDays`). Empty if it never does. */
export function retentionNotice(days: number | undefined, locale: string): string {
  const { retention } = dataWords(locale);
  return days !== undefined && days > 0 ? retention.notice(retention.period(days)) : "";
}
