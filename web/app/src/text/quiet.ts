import type { QuietHours } from "@hubbub/client";

const day = 24 * 60;

/** Whether a time is within the quiet hours. */
export function isQuiet({ from, to, zone }: QuietHours, at: Date): boolean {
  const minute = minuteIn(zone, at);
  return from < to ? minute >= from && minute < to : minute >= from || minute < to;
}

function minuteIn(timeZone: string, at: Date): number {
  const parts = new Intl.DateTimeFormat("en", {
    timeZone,
    hour: "numeric",
    minute: "numeric",
    hourCycle: "h23",
  }).formatToParts(at);
  const number = (type: string) => Number(parts.find((part) => part.type === type)?.value ?? 0);
  return number("hour") * 60 + number("minute");
}

/** Formats minutes after midnight as `HH:MM`. `minuteOf` is the inverse. */
export function clockOf(minute: number): string {
  return `${String(Math.floor(minute / 60)).padStart(2, "0")}:${String(minute % 60).padStart(2, "0")}`;
}

export function minuteOf(clock: string): number | undefined {
  const [, hours, minutes] = /^(\d{2}):(\d{2})/u.exec(clock) ?? [];
  const minute = Number(hours) * 60 + Number(minutes);
  return minute < day ? minute : undefined;
}
